// Measures how long sends wait while a broker copies pending dead letters forward, beside the same sends just before. The flush mode is SYNC_FLUSH.
// Usage: node bench/servers/dead-letters.mjs [--letters 100000] [--size 1024] [--rounds 3] [--save]
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import * as protocol from 'rocketmq-core/internal/protocol';
import { inParallel } from '../growth/clients.mjs';
import { Wire } from '../growth/wire.mjs';
import { argsOf, choosePorts, requireBuilds, root, usual, writeConf } from '../kit/contestants.mjs';
import { launch, printed } from '../kit/processes.mjs';
import { hardware, inRounds, table, whole } from '../kit/report.mjs';
import { save } from '../results/save.mjs';

const text = (value) => ({ type: 'string', default: value });
const { values: flags } = parseArgs({
  options: { letters: text('100000'), size: text('1024'), rounds: text('3'), save: { type: 'boolean' } },
});
const QUIET_MS = 3000;
const settings = { updateBrokerConfigEnable: true, mappedFileSizeCommitLog: 8 * 2 ** 20, maxMessageSize: 2 ** 21, deleteWhen: '' };
const message = { producerGroup: 'P', defaultTopic: 'TBW102', defaultTopicQueueNums: 1, queueId: 0, sysFlag: 0, flag: 0, bornTimestamp: 0 };
const send = (wire, header, size) => wire.done(protocol.SendMessage, { ...message, ...header }, Buffer.alloc(size));
const sendLetter = (wire) => send(wire, { topic: '%RETRY%billing', maxReconsumeTimes: 16, reconsumeTimes: 17 }, Number(flags.size));

/** The longest time of one send after the other, until `work` has ended. */
async function longestDuring(work, sendOne) {
  const state = { isOver: false, longestMs: 0 };
  const ended = work.finally(() => (state.isOver = true));
  while (!state.isOver) {
    const startMs = performance.now();
    await sendOne();
    state.longestMs = Math.max(state.longestMs, performance.now() - startMs);
  }
  await ended;
  return state.longestMs;
}

async function measure(broker, wire) {
  await wire.createGroup('billing');
  await inParallel(Number(flags.letters), () => sendLetter(wire));
  for (let i = 0; i < 10; i++) await send(wire, { topic: 'orders' }, 2 ** 20);
  const longest = (work) =>
    Promise.all([() => send(wire, { topic: 'orders' }, 1024), () => sendLetter(wire)].map((one) => longestDuring(work, one)));
  await longest(sleep(QUIET_MS));
  const [quietMs, quietLetterMs] = await longest(sleep(QUIET_MS));
  const startMs = performance.now();
  const copied = printed(broker, /copied pending messages/);
  await wire.done(protocol.UpdateBrokerConfig, {}, Buffer.from('fileReservedTime=0'));
  await wire.done(protocol.DeleteExpiredCommitlog, {});
  const [copyingMs, copyingLetterMs] = await longest(copied);
  return { quietMs, quietLetterMs, copyingMs, copyingLetterMs, totalMs: performance.now() - startMs };
}

async function round() {
  const folder = mkdtempSync(join(tmpdir(), 'bench-letters-'));
  const ports = await choosePorts();
  const confs = writeConf({ folder, flush: 'SYNC_FLUSH', ports, settings });
  const start = (server) =>
    launch(server, process.execPath, argsOf(usual[server].replace('<conf>', confs[server])).slice(1), { cwd: root });
  const servers = [start('namesrv'), start('broker')];
  try {
    await printed(servers[1], /"ready"/);
    return await measure(servers[1], await Wire.connect(ports.broker));
  } finally {
    await Promise.all(servers.map((server) => server.kill()));
    rmSync(folder, { recursive: true, force: true });
  }
}

requireBuilds(['ours']);
const result = await inRounds(flags.rounds, round);
const row = (title, before, during) => [title, before.toFixed(1), during.toFixed(1), (during / before).toFixed(1)];
const rows = [
  row('A send', result.quietMs, result.copyingMs),
  row('A new dead letter of the same group', result.quietLetterMs, result.copyingLetterMs),
];
const report = [
  '# Copying dead letters forward',
  `${hardware()}. With SYNC_FLUSH, copying ${whole(Number(flags.letters))} letters of ${whole(Number(flags.size))} bytes took ${whole(result.totalMs)} ms; medians of ${flags.rounds} rounds.`,
  table(['Longest time in ms', 'before', 'during the copy', 'ratio'], rows).join('\n'),
].join('\n\n');
console.log(report);
if (flags.save) save('Copying dead letters forward', report);
