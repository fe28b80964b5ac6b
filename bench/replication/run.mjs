// Measures what each mode of replication costs, ours and Apache's, under the same Java load: see ../README.md.
// Usage: npm run bench:replication -- [--only apache,ours] [--parts async,sync,controller] [--quick] [--rounds n] [--flush SYNC_FLUSH] [--save name]
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { decodeHARuntimeInfo, GetBrokerClusterInfo, GetBrokerHaStatus } from 'rocketmq-core/internal/protocol';
import { freeListenPort } from '../../libs/rocketmq-core/testing/free-ports.ts';
import { usual } from '../kit/contestants.mjs';
import { Wire } from '../growth/wire.mjs';
import { startLoad } from '../kit/load.mjs';
import { cpuSeconds, warmUp } from '../kit/processes.mjs';
import { save } from '../results/save.mjs';
import { report } from './report.mjs';
import { modes, portCount, startSet } from './sets.mjs';

const { values: flags } = parseArgs({
  options: {
    only: { type: 'string', default: 'apache,ours' },
    parts: { type: 'string', default: 'async,sync,controller' },
    quick: { type: 'boolean', default: false },
    rounds: { type: 'string', default: '7' },
    seconds: { type: 'string' },
    warmup: { type: 'string' },
    senders: { type: 'string', default: '64' },
    size: { type: 'string', default: '1024' },
    flush: { type: 'string', default: 'ASYNC_FLUSH' },
    data: { type: 'string', default: tmpdir() },
    save: { type: 'string' },
  },
});
const options = {
  ...usual,
  names: flags.only.split(','),
  modes: [...new Set(['single', ...flags.parts.split(',')])],
  rounds: Number(flags.rounds),
  seconds: Number(flags.seconds ?? (flags.quick ? 2 : 4)),
  warmup: Number(flags.warmup ?? (flags.quick ? 3 : 10)),
  senders: Number(flags.senders),
  size: Number(flags.size),
  flush: flags.flush,
};
const unknown = [
  ...options.modes.filter((mode) => !(mode in modes)),
  ...options.names.filter((name) => !['apache', 'ours'].includes(name)),
];
if (unknown.length > 0) throw new Error(`unknown in --parts or --only: ${unknown.join(', ')}`);

const waitSeconds = 120;
/** The last sync of a turn counts for its own set. */
const flushIntervalMs = 500;

/** @returns the body of the answer; undefined when none comes in time */
async function ask(port, command) {
  const wire = await Wire.connect(port);
  const answer = await Promise.race([wire.ask(command, {}), sleep(3000, undefined, { ref: false })]);
  wire.close();
  return answer?.body;
}

async function until(what, holds) {
  const endMs = performance.now() + waitSeconds * 1000;
  while (!(await holds().catch(() => false))) {
    if (performance.now() > endMs) throw new Error(`not within ${waitSeconds} s: ${what}`);
    await sleep(50);
  }
}

/** A slave that is absent or behind would make its mode look cheap. */
function replicated([master, ...slaves]) {
  return until('the slave has the whole log', async () => {
    const { haConnectionInfo } = decodeHARuntimeInfo(await ask(master, GetBrokerHaStatus));
    return haConnectionInfo.filter(({ diff }) => diff === 0).length === slaves.length;
  });
}

const data = mkdtempSync(join(flags.data, 'rocketmq-bench-'));
const load = await startLoad(join(data, 'load'), '');

/** Starts a set and warms it up. */
async function prepare(name, mode) {
  const place = { folder: join(data, `${name}-${mode}`), firstPort: await freeListenPort(portCount) };
  const { nameServer, brokerPorts, startBroker } = startSet(name, mode, place, options);
  const brokers = [];
  const connect = () => load.run('connect', `127.0.0.1:${place.firstPort}`);
  const measure = async (seconds) => {
    await connect();
    const pids = brokers.map(({ pid }) => pid);
    const before = cpuSeconds(pids);
    const result = await load.run('send', 'bench', options.senders, seconds, options.size);
    await replicated(brokerPorts);
    await sleep(flushIntervalMs);
    return { ...result, name, mode, cpuPerMillion: ((cpuSeconds(pids) - before) / result.count) * 1e6 };
  };
  const stop = async () => {
    await Promise.all([nameServer, ...brokers].map((one) => one.kill()));
    rmSync(place.folder, { recursive: true, force: true });
  };
  try {
    await until('the name server answers', () => ask(place.firstPort, GetBrokerClusterInfo));
    for (const [at, port] of brokerPorts.entries()) {
      brokers.push(startBroker(at));
      await until('the broker is registered', async () => (await ask(place.firstPort, GetBrokerClusterInfo)).includes(`:${port}"`));
    }
    await connect();
    await load.run('first', brokerPorts[0], 'bench', waitSeconds);
    await replicated(brokerPorts);
    await warmUp(
      brokers.map(({ pid }) => pid),
      () => measure(options.warmup),
    );
    return { measure, stop };
  } catch (error) {
    for (const one of [nameServer, ...brokers]) console.error(`${one.title}:\n${one.output()}`);
    await stop();
    throw error;
  }
}

/** Runs `work` with a set of each contestant. */
async function withSets(mode, work) {
  const sets = [];
  try {
    for (const name of options.names) sets.push(await prepare(name, mode));
    await work(sets);
  } finally {
    await Promise.all(sets.map((set) => set.stop()));
  }
}

const rounds = [];

// The speed of a shared machine drifts by a fifth within minutes, so the sets that a ratio compares take short turns.
async function takeTurns(sets) {
  for (let count = 0; count < options.rounds; count++) {
    const round = [];
    for (const set of sets) round.push(await set.measure(options.seconds));
    console.error(
      round.map(({ name, mode, rate, cpuPerMillion }) => `${name} ${mode}: ${rate}/s, ${cpuPerMillion.toFixed(1)} µs`).join('; '),
    );
    rounds.push(round);
  }
}

try {
  await withSets('single', async (singles) => {
    for (const mode of options.modes.slice(1)) await withSets(mode, (sets) => takeTurns([...singles, ...sets]));
  });
} finally {
  await load.stop();
  rmSync(data, { recursive: true, force: true });
}
const text = report(rounds, options);
console.log(text);
if (flags.save !== undefined) save(flags.save, text);
