// Checks for each module form that the entry points of the full package share their classes, and with them the injection tokens.
// Usage: node one-copy.mjs <address of a name server>      in a project that has installed the package
import 'reflect-metadata';
import assert from 'node:assert/strict';
import { createRequire } from 'node:module';
import { NestFactory } from '@nestjs/core';

for (const load of [(name) => import(name), createRequire(import.meta.url)]) {
  const { RocketMQConnection, RocketMQTemplate } = await load('nest-rocketmq');
  const { RocketMQTestingModule } = await load('nest-rocketmq/testing');
  const { InvalidInput } = await load('nest-rocketmq/core/client');
  assert.equal(typeof (await load('nest-rocketmq/console/nest')).RocketMQConsoleModule, 'function');

  const app = await NestFactory.createApplicationContext(RocketMQTestingModule.forRoot(), { logger: false, abortOnError: false });
  assert.ok(app.get(RocketMQTemplate) instanceof RocketMQTemplate);
  await app.close();

  const connection = new RocketMQConnection('dev', { namesrvAddr: process.argv[2] });
  const template = new RocketMQTemplate(connection);
  assert.ok((await template.send('orders', 1)).messageId);
  const error = await template.send('no topic has this name', 1).catch((cause) => cause);
  await connection.close();
  assert.equal(error.constructor, InvalidInput);
  assert.match(error.stack, /at (async )?(RocketMQTemplate|\w+)\.\w+ \(.*(nest-rocketmq|rocketmq-core).*\.js:\d+:\d+\)/);
}
