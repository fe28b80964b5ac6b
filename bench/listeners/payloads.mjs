// The CPU time of a plain send and a plain delivery in a Nest application, compared with another build, for payloads of several shapes.
// Usage: node bench/listeners/payloads.mjs --other <built clone> [--sizes 1,64] [--rounds 20] [--warm-up 4] [--quick] [--save <name>]
import 'reflect-metadata';
import { NestFactory } from '@nestjs/core';
import { RocketMQModule } from 'nest-rocketmq';
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { choosePorts, contestants, requireBuilds, root, titles } from '../kit/contestants.mjs';
import { perItem, serverTable } from '../kit/figures.mjs';
import { commanded } from '../kit/load.mjs';
import { inRotation, methodFlags, methodOf, V8_FLAGS, warmUpAll } from '../kit/method.mjs';
import { createTopic } from '../kit/nest-topic.mjs';
import { launch } from '../kit/processes.mjs';
import { hardware } from '../kit/report.mjs';
import { save } from '../results/save.mjs';

const { values } = parseArgs({ options: { ...methodFlags, sizes: { type: 'string', default: '1,64' }, save: { type: 'string' } } });
assert(values.other !== undefined, '--other must name a built clone');
const method = methodOf(values, { rounds: 20, warmUpTurns: 4 });
const SHAPES = { text: 'one string', records: 'records', gaps: 'records with null, {} and long digits' };
const GOAL = { other: { most: 1.05 } };
const countOf = (sizeKib) => (sizeKib < 16 ? 3000 : 150);

async function start(name, clone) {
  const imports = [RocketMQModule.forRoot({ namesrvAddr: broker.nameServer })];
  const admin = await NestFactory.createApplicationContext({ module: class App {}, imports }, { logger: false });
  await createTopic(admin, name, 4).finally(() => admin.close());
  const args = [...V8_FLAGS, join(root, 'bench/listeners/payloads-app.mjs'), broker.nameServer, resolve(clone), name];
  return { name, load: await commanded(launch(name, process.execPath, args)) };
}

requireBuilds(['embedded']);
const folder = mkdtempSync(join(tmpdir(), 'bench-payloads-'));
const broker = contestants.embedded.start({ nodeArgs: [] }, { folder, flush: 'ASYNC_FLUSH', ports: await choosePorts() });
try {
  const sides = [await start('ours', root), await start('other', values.other)];
  const rows = [];
  for (const sizeKib of values.sizes.split(',').map(Number))
    for (const [shape, title] of Object.entries(SHAPES)) {
      const turn = ({ load }) => load.run(shape, sizeKib, countOf(sizeKib));
      await warmUpAll(sides, method, turn);
      const turns = await inRotation(sides, method.rounds, turn);
      for (const step of ['send', 'delivery']) rows.push([`${step}, ${sizeKib} KiB, ${title}`, turns, perItem(step), GOAL]);
    }
  const about = `${hardware('ASYNC_FLUSH')}. Microseconds of CPU time in the application for each message; ${method.rounds} rounds.`;
  const text = ['# Plain sends and deliveries', about, serverTable(titles, rows)].join('\n\n');
  console.log(text);
  if (values.save !== undefined) save(values.save, text);
} finally {
  await Promise.all(broker.processes.map((one) => one.kill()));
  rmSync(folder, { recursive: true, force: true });
}
// Ends the applications.
process.exit();
