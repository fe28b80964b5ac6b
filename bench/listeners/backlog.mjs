// The peak memory of a Nest application with default settings that drains a backlog of large messages.
// Usage: node bench/listeners/backlog.mjs [--save <name>]
import 'reflect-metadata';
import { NestFactory } from '@nestjs/core';
import { RocketMQConnection, RocketMQModule } from 'nest-rocketmq';
import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs, promisify } from 'node:util';
import { choosePorts, contestants, requireBuilds } from '../kit/contestants.mjs';
import { createTopic } from '../kit/nest-topic.mjs';
import { hardware, table, whole } from '../kit/report.mjs';
import { save } from '../results/save.mjs';

const [COUNT, QUEUES, BYTES, HANDLER_MS] = [128, 64, 3_900_000, 300];
const { values } = parseArgs({ options: { save: { type: 'string' } } });
// Node sizes its heap by the memory of the container. These are the sizes that Node 20 chooses for 256 MiB.
const heaps = { 'Heap of a 256 MiB container': ['--max-old-space-size=256', '--max-semi-space-size=1'], 'No limit': [] };
const topics = {
  plain: { text: randomBytes(BYTES / 2).toString('hex'), compressMsgBodyOverHowmuch: BYTES + 100 },
  compressed: { text: 'x'.repeat(BYTES) },
};
const scenes = {
  uncompressed: { topic: 'plain' },
  compressed: { topic: 'compressed' },
  '`message` mode': { topic: 'plain', loadBalancing: 'message' },
  'three groups': { topic: 'plain', groups: 3 },
};

async function fill(app) {
  const client = await app.get(RocketMQConnection).start();
  for (const [topic, { text, ...options }] of Object.entries(topics)) {
    await createTopic(app, topic, QUEUES);
    const producer = client.producer({ group: topic, sendMsgTimeoutMs: 30_000, ...options });
    await producer.start();
    const body = Buffer.from(JSON.stringify({ text }));
    for (let sent = 0; sent < COUNT; sent++) await producer.send({ topic, body });
  }
}

async function peakMib(nodeArgs, scene) {
  const argument = JSON.stringify({ count: COUNT, handlerMs: HANDLER_MS, ...scene });
  const { stdout } = await promisify(execFile)(process.execPath, [
    ...nodeArgs,
    join(import.meta.dirname, 'backlog-listener.mjs'),
    argument,
  ]);
  return whole(Number(stdout));
}

requireBuilds(['embedded']);
const folder = mkdtempSync(join(tmpdir(), 'bench-backlog-'));
const server = contestants.embedded.start({ nodeArgs: [] }, { folder, flush: 'ASYNC_FLUSH', ports: await choosePorts() });
try {
  const namesrvAddr = server.nameServer;
  const app = await NestFactory.createApplicationContext(RocketMQModule.forRoot({ namesrvAddr }), { logger: ['error'] });
  await fill(app).finally(() => app.close());
  const rows = [];
  for (const [name, scene] of Object.entries(scenes))
    rows.push([name, ...(await Promise.all(Object.values(heaps).map((nodeArgs) => peakMib(nodeArgs, { namesrvAddr, ...scene }))))]);
  const report = [
    '# Memory of a backlog\n',
    `${hardware('ASYNC_FLUSH')}. Peak resident MiB for ${COUNT} JSON messages of ${BYTES / 1e6} MB in ${QUEUES} queues, with handlers of ${HANDLER_MS} ms; one run.\n`,
    ...table(['Backlog', ...Object.keys(heaps)], rows),
  ].join('\n');
  console.log(report);
  if (values.save !== undefined) save(values.save, report);
} finally {
  await Promise.all(server.processes.map((one) => one.kill()));
  rmSync(folder, { recursive: true, force: true });
}
