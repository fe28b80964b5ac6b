// Runs the installed console against a broker, in a project without Nest.
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { run, whileRunning } from './projects.mjs';

export async function fetchPage(url) {
  const script = /<script[^>]* src="([^"]+)"/.exec(await (await fetch(url)).text())?.[1];
  assert.ok(script, `${url} is not the page of the console`);
  const answer = await fetch(new URL(script, url));
  assert.match(answer.headers.get('content-type'), /javascript/);
  await answer.arrayBuffer();
}

async function fetchPageAndStop(child, output) {
  await fetchPage(/http:\S+/.exec(output)[0]);
  child.kill('SIGTERM');
}

async function runPrograms(path, namesrvAddr) {
  const options = { cwd: path, env: { ...process.env, NAMESRV_ADDR: namesrvAddr } };
  const rocketmq = join(path, 'node_modules/.bin/rocketmq');
  assert.ok(!existsSync(join(path, 'node_modules/@nestjs/core')), 'the console installs Nest');
  assert.equal(JSON.parse(await run(rocketmq, ['clusterList', '--json'], options))[0].brokerName, 'packed');
  const watch = [rocketmq, 'clusterList', '-i', '1'];
  assert.deepEqual(await whileRunning(watch, options, (child) => child.kill('SIGINT')), { end: 'SIGINT', stderr: '' });
  assert.deepEqual(await whileRunning(watch, options, (child) => child.stdout.destroy()), { end: 0, stderr: '' });
  assert.match(await run(`${rocketmq}-console`, ['--help'], options), /--namesrvAddr/);
  assert.equal((await whileRunning([rocketmq, 'console', '--port', '0'], options, fetchPageAndStop)).end, 0);
  await assert.rejects(run(rocketmq, ['dev', '--temporary'], options), /rocketmq dev: the rocketmq-server package is not installed/);
  await assert.rejects(run(rocketmq, ['serve', '--help'], options), /rocketmq serve: the rocketmq-server package is not installed/);
}

/** @param path a project with rocketmq-console @returns a line for the log */
export async function runConsole(path) {
  const installed = createRequire(join(path, 'package.json'));
  const { NameServer } = installed('rocketmq-core/namesrv');
  const { Broker } = installed('rocketmq-core/broker');
  const nameServer = new NameServer({ config: { listenPort: 0 } });
  await nameServer.start();
  const config = { brokerName: 'packed', listenPort: 0, namesrvAddr: nameServer.address, mappedFileSizeCommitLog: 16 * 1024 * 1024 };
  const broker = new Broker({ config: { ...config, storePathRootDir: join(path, 'store') } });
  try {
    await broker.start();
    await runPrograms(path, nameServer.address);
  } finally {
    await broker.stop(1000);
    await nameServer.stop(0);
  }
  return 'rocketmq and the console run without Nest';
}
