// The longest pause of sends while a set of three is restarted one process after the other, as a StatefulSet does it: SIGTERM, start, wait for
// /readyz. The client has its defaults. Half of the senders use a sharding key. `kill` does the same with SIGKILL, for comparison.
// Usage: node bench/replication/rolling-restart.mjs [--rounds n] [--senders n] [--only stop,kill] [--save]
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { freeListenPort } from '../../libs/rocketmq-core/testing/free-ports.ts';
import { root } from '../kit/contestants.mjs';
import { launch } from '../kit/processes.mjs';
import { hardware, median, table, whole } from '../kit/report.mjs';
import { save } from '../results/save.mjs';
import { labelled } from '../kit/labels.mjs';

const { values: flags } = parseArgs({
  options: {
    rounds: { type: 'string', default: '5' },
    senders: { type: 'string', default: '8' },
    only: { type: 'string', default: 'stop,kill' },
    save: { type: 'boolean', default: false },
  },
});
const { ClientInstance } = await import(join(root, 'libs/rocketmq-core/dist/src/client/index.js'));
const topic = 'probe';
const signals = { stop: 'SIGTERM', kill: 'SIGKILL' };
const GOAL_MS = 500;
const SEND_PAUSE_MS = 5;
const PATIENCE_MS = 60_000;

async function planSet(folder) {
  const first = await freeListenPort(24);
  const bases = [first, first + 8, first + 16];
  const [namesrvAddr, controllerAddr] = [0, 1].map((step) => bases.map((base) => `127.0.0.1:${base + step}`).join(';'));
  const machines = bases.map((base, index) => ({
    readyUrl: `http://127.0.0.1:${base + 6}/readyz`,
    env: {
      ROCKETMQ_BROKER_NAME: 'broker-a',
      ROCKETMQ_LISTEN_PORT: base + 4,
      ROCKETMQ_MANAGEMENT_PORT: base + 6,
      ROCKETMQ_GRPC_SERVER_PORT: base + 7,
      ROCKETMQ_STORE_PATH_ROOT_DIR: join(folder, `store-${index}`),
      ROCKETMQ_NAMESRV_ADDR: namesrvAddr,
      ROCKETMQ_ENABLE_CONTROLLER_MODE: true,
      ROCKETMQ_CONTROLLER_ADDR: controllerAddr,
      ROCKETMQ_ENABLE_INNER_NAMESRV: true,
      ROCKETMQ_INNER_NAMESRV_LISTEN_PORT: base,
      ROCKETMQ_INNER_NAMESRV_ENABLE_CONTROLLER_IN_NAMESRV: true,
      ROCKETMQ_INNER_NAMESRV_CONTROLLER_DLEGER_PEERS: bases.map((one, id) => `n${id}-127.0.0.1:${one + 1}`).join(';'),
      ROCKETMQ_INNER_NAMESRV_CONTROLLER_DLEGER_SELF_ID: `n${index}`,
      ROCKETMQ_INNER_NAMESRV_CONTROLLER_STORE_PATH: join(folder, `controller-${index}`),
    },
  }));
  return { namesrvAddr, machines };
}

const readiness = ({ readyUrl }) =>
  fetch(readyUrl).then(
    (answer) => answer.json(),
    () => ({}),
  );

async function start(machine) {
  const args = ['--initial-old-space-size=128', join(root, 'apps/broker/dist/main.js')];
  machine.process = launch('broker', process.execPath, args, { env: machine.env });
  for (const endMs = Date.now() + PATIENCE_MS; (await readiness(machine)).status !== 'up'; await pause(100)) {
    if (Date.now() > endMs) throw new Error(`a replica does not become ready:\n${machine.process.output()}`);
  }
}

/** `take` returns the figures since its last call. A pause is the time between two acknowledgements of one sender. */
async function startLoad(client) {
  const producer = client.producer({ group: 'probe' });
  await producer.start();
  let figures = { sent: 0, failed: 0, pauseMs: 0 };
  let isSending = true;
  const keepSending = async (options) => {
    for (let lastMs = performance.now(); isSending; await pause(SEND_PAUSE_MS)) {
      const { status } = await producer.send(labelled(topic, Buffer.alloc(1024)), options).catch((error) => ({ status: error.message }));
      figures.sent += 1;
      figures.pauseMs = Math.max(figures.pauseMs, performance.now() - lastMs);
      if (status === 'SEND_OK') lastMs = performance.now();
      else if (figures.failed++ === 0) console.error(status);
    }
  };
  const senders = Array.from({ length: Number(flags.senders) }, (_, at) => keepSending(at % 2 === 0 ? {} : { shardingKey: String(at) }));
  return {
    take() {
      const taken = figures;
      figures = { sent: 0, failed: 0, pauseMs: 0 };
      return taken;
    },
    stop() {
      isSending = false;
      return Promise.all(senders);
    },
  };
}

function rowOf(kind, role, restarts) {
  const pausesMs = restarts.map(({ pauseMs }) => pauseMs);
  const [sent, failed] = ['sent', 'failed'].map((field) => restarts.reduce((sum, one) => sum + one[field], 0));
  const isMet = failed === 0 && Math.max(...pausesMs) <= GOAL_MS;
  if (kind === 'stop' && !isMet) process.exitCode = 1;
  const cells = [restarts.length, sent, failed, median(pausesMs), Math.max(...pausesMs)].map(whole);
  return [signals[kind], role, ...cells, kind === 'stop' ? `≤ ${GOAL_MS}: ${isMet ? 'met' : 'missed'}` : ''];
}

async function measure(kind) {
  const folder = mkdtempSync(join(tmpdir(), 'rocketmq-bench-'));
  const { namesrvAddr, machines } = await planSet(folder);
  await Promise.all(machines.map(start));
  const client = new ClientInstance({ namesrvAddr });
  await client.start();
  await client.admin().topics.createOrUpdate({ topic });
  const load = await startLoad(client);
  await pause(2000);
  load.take();
  const restarts = { master: [], slave: [] };
  for (const machine of Array.from({ length: Number(flags.rounds) }, () => machines).flat()) {
    const { role } = (await readiness(machine)).replication;
    machine.process.child.kill(signals[kind]);
    await machine.process.exited;
    await start(machine);
    // Lets the senders that still wait count for this restart.
    await pause(500);
    restarts[role].push(load.take());
    console.error(kind, role, restarts[role].at(-1));
  }
  await load.stop();
  await client.shutdown(0);
  await Promise.all(machines.map((machine) => machine.process.kill()));
  rmSync(folder, { recursive: true });
  return Object.entries(restarts).flatMap(([role, ofRole]) => (ofRole.length === 0 ? [] : [rowOf(kind, role, ofRole)]));
}

const rows = [];
for (const kind of flags.only.split(',')) rows.push(...(await measure(kind)));
const heads = ['Signal', 'Replica', 'Restarts', 'Sends', 'Failed', 'Median pause, ms', 'Longest pause, ms', 'Goal'];
const intro =
  `${hardware('SYNC_FLUSH')}. ${flags.senders} senders with the client's defaults, half of them with a sharding key, send 1 KiB every ${SEND_PAUSE_MS} ms to a set of three. ` +
  'Each process in turn gets the signal, starts again and becomes ready. A pause is the time between two acknowledgements of one sender.';
const report = ['# Rolling restart', intro, table(heads, rows).join('\n')].join('\n\n');
console.log(report);
if (flags.save) save('Rolling restart', report);
