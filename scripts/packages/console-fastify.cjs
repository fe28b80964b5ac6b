// Checks the console in a CommonJS application on Fastify, whose adapter Jest cannot load on Node 20.
require('reflect-metadata');
const assert = require('node:assert/strict');
const { NestFactory } = require('@nestjs/core');
const { FastifyAdapter } = require('@nestjs/platform-fastify');
const { LoopbackGuard, RocketMQConsoleModule } = require('rocketmq-console/nest');

async function check(url) {
  const statusOf = async (path, init) => {
    const response = await fetch(url + path, { redirect: 'manual', ...init });
    await response.arrayBuffer();
    return response.status;
  };
  assert.equal(await statusOf(''), 302);
  for (const path of ['/', '/index.html', '/api/overview', '/api/group/lag?group=g']) {
    assert.equal(await statusOf(path), 200, path);
    assert.equal(await statusOf(path, { headers: { Via: 'proxy' } }), 403, path);
  }
  const headers = { 'X-RocketMQ-Console': '1' };
  const body = JSON.stringify({ topic: 'fastify', readQueueNums: 1, writeQueueNums: 1 });
  assert.equal(await statusOf('/api/topic', { method: 'POST', headers: { ...headers, 'Content-Type': 'application/json' }, body }), 204);
  assert.equal(await statusOf('/api/topic?topic=fastify', { method: 'DELETE', headers }), 204);
}

async function main() {
  const imports = [RocketMQConsoleModule.forRoot({ connection: { namesrvAddr: process.env.NAMESRV_ADDR }, guard: LoopbackGuard })];
  const app = await NestFactory.create({ module: class AppModule {}, imports }, new FastifyAdapter(), { logger: ['error', 'warn'] });
  await app.setGlobalPrefix('admin').listen(0, '127.0.0.1');
  await check(`${await app.getUrl()}/admin/rocketmq`);
  await app.close();
}

void main();
