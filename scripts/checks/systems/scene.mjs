// What a developer does on a laptop, on whatever system runs this file. It needs a build, and on Linux python3.
import 'reflect-metadata';
import { Test } from '@nestjs/testing';
import { RocketMQListener, RocketMQModule, RocketMQTemplate } from 'nest-rocketmq';
import { RocketMQTesting, RocketMQTestingModule } from 'nest-rocketmq/testing';
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ClientInstance } from 'rocketmq-core/client';
import { startProgram, until } from './program.mjs';

const TOPICS = ['orders', 'Orders', 'eu|orders', 'aux'];
const COMPRESSIONS = ['zlib', 'lz4', 'zstd'];
const scratch = mkdtempSync(join(tmpdir(), '数据 folder-'));
const dataDir = join(scratch, 'data');
const rocketmq = [process.execPath, 'apps/console/dist/cli/main.js'];
const ports = ['namesrv', 'broker', 'console', 'management'].map((name) => `--${name}Port=0`);
const dev = [...rocketmq, 'dev', '--json', '--dataDir', dataDir, '--grpcPort', '-1', ...ports];

function start(command, options) {
  const program = startProgram(scratch, command, options);
  process.once('exit', () => program.child.kill());
  return program;
}

const addressOf = async (program) => (await program.printed(/"namesrvAddr":"(.*?)"/))[1];

async function send(namesrvAddr) {
  const client = new ClientInstance({ namesrvAddr, mqClientApiTimeoutMs: 60_000 });
  await client.start();
  for (const topic of TOPICS) await client.admin().topics.createOrUpdate({ topic, readQueueNums: 1, writeQueueNums: 1 });
  for (const compressType of COMPRESSIONS) {
    const producer = client.producer({ group: compressType, compressType, sendMsgTimeoutMs: 60_000 });
    await producer.start();
    for (const topic of TOPICS)
      await producer.send({ topic, body: JSON.stringify({ name: `${topic} ${compressType}`, filling: 'x'.repeat(5000) }) });
  }
  await client.shutdown();
}

async function checkLock() {
  const second = start(dev);
  assert.equal(await second.exited, 1);
  assert.match(second.output(), /another process/);
  if (process.platform !== 'linux') return;
  // The lock that Apache's broker takes: fcntl on byte 0.
  const lock = 'import fcntl, sys; fcntl.lockf(open(sys.argv[1], "r+"), fcntl.LOCK_EX | fcntl.LOCK_NB, 1)';
  assert.match(String(spawnSync('python3', ['-c', lock, join(dataDir, 'store/lock')]).stderr), /BlockingIOError/);
}

async function receive(namesrvAddr) {
  const received = new Set();
  class Listener {
    handle({ name }) {
      received.add(name);
    }
  }
  const listen = RocketMQListener({ topic: TOPICS, group: 'laptop', consumeFrom: 'first' });
  const method = Object.getOwnPropertyDescriptor(Listener.prototype, 'handle');
  Object.defineProperty(Listener.prototype, 'handle', Reflect.decorate([listen], Listener.prototype, 'handle', method));
  const app = await Test.createTestingModule({ imports: [RocketMQModule.forRoot({ namesrvAddr })], providers: [Listener] }).compile();
  await app.init();
  await until('all messages', () => TOPICS.every((topic) => COMPRESSIONS.every((type) => received.has(`${topic} ${type}`))));
  await app.close();
}

async function checkTestingModule() {
  const app = await Test.createTestingModule({ imports: [RocketMQTestingModule.forRoot({ topics: ['orders'] })] }).compile();
  await app.init();
  await app.get(RocketMQTemplate).send('orders', { id: 1 });
  assert.deepEqual((await app.get(RocketMQTesting).waitFor('orders')).payload, { id: 1 });
  await app.close();
}

const first = start(dev);
await send(await addressOf(first));
await checkLock();
first.child.kill('SIGKILL');
await first.exited;
console.log('rocketmq dev stores messages, and locks its store');

// As npx starts it: below a shell that does not pass signals on.
const shell = start([`${dev.map((word) => `"${word}"`).join(' ')} && exit`], {
  shell: true,
  env: { ...process.env, npm_lifecycle_script: 'rocketmq' },
});
await receive(await addressOf(shell));
console.log('after a kill, a Nest listener gets all of them');
shell.child.kill();
await until('a clean stop', () => !existsSync(join(dataDir, 'store/abort')));
console.log('it stops cleanly when its shell has ended');

await checkTestingModule();
console.log(`the testing module works: Node ${process.versions.node} on ${process.platform} has passed`);
rmSync(scratch, { recursive: true, maxRetries: 10 });
