// Compares our servers with Apache's under the same Java load, and our client with Java's: see README.md.
// Usage: npm run bench -- [--only apache,ours,embedded] [--quick] [--rounds n] [--seconds n] [--warmup n] [--save name] …
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { argsOf, choosePorts, contestants, requireBuilds, usual } from './contestants.mjs';
import { startLoad, startOurLoad } from './load.mjs';
import { cpuSeconds, residentMib, WARM_UP_TURNS_MAX, warmUp, watchMemory } from './processes.mjs';
import { save } from './results.mjs';
import { report } from './run-report.mjs';

const { values: flags } = parseArgs({
  options: {
    only: { type: 'string', default: 'apache,ours,embedded' },
    quick: { type: 'boolean', default: false },
    rounds: { type: 'string', default: '5' },
    seconds: { type: 'string' },
    warmup: { type: 'string' },
    settle: { type: 'string' },
    backlog: { type: 'string' },
    senders: { type: 'string', default: '64' },
    size: { type: 'string', default: '1024' },
    rate: { type: 'string', default: '500' },
    data: { type: 'string' },
    save: { type: 'string' },
    broker: { type: 'string', default: usual.broker },
    namesrv: { type: 'string', default: usual.namesrv },
    'node-args': { type: 'string', default: '' },
    'java-broker': { type: 'string', default: usual.javaBroker },
    'java-namesrv': { type: 'string', default: usual.javaNamesrv },
  },
});
const number = (name, usual, quick) => Number(flags[name] ?? (flags.quick ? quick : usual));
const options = {
  data: mkdtempSync(join(flags.data ?? tmpdir(), 'rocketmq-bench-')),
  rounds: Number(flags.rounds),
  seconds: number('seconds', 4, 2),
  warmup: number('warmup', 10, 3),
  settle: number('settle', 8, 3),
  backlog: number('backlog', 200_000, 60_000),
  senders: Number(flags.senders),
  size: Number(flags.size),
  rate: Number(flags.rate),
  broker: flags.broker,
  namesrv: flags.namesrv,
  nodeArgs: [...usual.nodeArgs, ...argsOf(flags['node-args'])],
  javaBroker: flags['java-broker'],
  javaNamesrv: flags['java-namesrv'],
};

const { senders, size, seconds, warmup, backlog, rate } = options;
const names = flags.only.split(',');
requireBuilds(names);
process.on('exit', () => rmSync(options.data, { recursive: true, force: true, maxRetries: 5 }));
const java = await startLoad(join(options.data, 'load'), '');
/** For each contestant and kind of work, the figures of all rounds. */
const results = Object.fromEntries(names.map((name) => [name, {}]));
const note = (name, work, figures) => (results[name][work] ??= []).push(figures);

/** Starts a contestant on an empty folder and waits for the first acknowledged message. */
async function start(name, flush) {
  const [folder, ports] = [mkdtempSync(join(options.data, name)), await choosePorts()];
  await java.run('connect', `127.0.0.1:${ports.namesrv}`);
  const begin = performance.now();
  const server = contestants[name].start(options, { folder, flush, ports, settings: { traceTopicEnable: true } });
  await java.run('first', ports.broker, 'first', 60).catch((error) => {
    throw new Error(`${name} has not started:\n${server.processes.map((one) => one.output()).join('\n')}`, { cause: error });
  });
  return { ...server, name, startMs: performance.now() - begin };
}

/** Kills, because an Apache broker needs ten seconds for a clean end. */
async function stop({ processes, folder }) {
  await Promise.all(processes.map((one) => one.kill()));
  rmSync(folder, { recursive: true, force: true });
}

async function withServers(flush, work) {
  const servers = [];
  // Apache comes last, because its compilers stay busy after the start.
  for (const name of names.toSorted().reverse()) servers.push(await start(name, flush));
  await sleep(options.settle * 1000);
  for (const { name, startMs, pids } of servers) note(name, 'start', { startMs, memory: residentMib(pids) });
  await work?.(servers);
  await Promise.all(servers.map(stop));
}

/** Runs one command of a load program. @returns its answer, with the processor times and the memory of the server */
async function measured(server, load, words) {
  await java.run('connect', server.nameServer);
  const pids = [server.pids, [load.pid]];
  const [before, endWatch] = [pids.map(cpuSeconds), watchMemory(server.pids)];
  const result = await load.run(...words);
  const [serverCpu, clientCpu] = pids.map((some, at) => ((cpuSeconds(some) - before[at]) / result.count) * 1e6);
  return { ...result, memory: endWatch(), serverCpu, clientCpu };
}

/** The speed of a machine drifts, so servers and clients take short turns. The rounds of the warm-up have numbers below 1. */
async function inTurns(turns, work, wordsOf) {
  for (const { server, client, load } of turns)
    await warmUp([...server.pids, load.pid], (count) => measured(server, load, wordsOf(-count, client)));
  for (let round = 1; round <= options.rounds; round++) {
    for (const { server, client, load } of turns) {
      const figures = await measured(server, load, wordsOf(round, client));
      console.error(`${work}, round ${round}, ${client} → ${server.name}: ${Math.round(figures.rate)}/s`);
      note(server.name, `${client} ${work}`, figures);
    }
  }
}

const byJava = (servers) => servers.map((server) => ({ server, client: 'java', load: java }));
const sends = (round, client) => ['send', 'bench', senders, client === 'java' ? (round < 1 ? warmup : seconds) : seconds / 2, size];

// The load program loads its classes in this start, which therefore does not count.
await stop(await start(names.at(-1), 'ASYNC_FLUSH'));
await withServers('ASYNC_FLUSH', async (servers) => {
  const [turns, traced] = [byJava(servers), []];
  const withOurClient = servers.filter(({ name }) => name !== 'embedded');
  for (const server of withOurClient) {
    turns.push({ server, client: 'node', load: await startOurLoad(server.nameServer) });
    if (server.name === 'ours')
      traced.push({ server, client: 'traced', load: await startOurLoad(server.nameServer, { enableMsgTrace: true }) });
  }
  await inTurns([...turns, ...traced], 'async', sends);
  for (const server of servers) {
    // A consumer that starts before its topic exists would wait 30 s for the route.
    for (let round = 1 - WARM_UP_TURNS_MAX; round <= options.rounds; round++)
      await measured(server, java, ['fill', `paced-${round}`, 1, 1, size]);
  }
  // This backlog compares the clients. reads.mjs compares the brokers.
  for (const server of withOurClient) await measured(server, java, ['fill', 'backlog', senders, backlog, size]);
  const drains = turns.filter(({ server }) => withOurClient.includes(server));
  await inTurns(drains, 'drain', (round, client) => ['drain', 'backlog', `drain-${client}-${round}`, backlog]);
  await inTurns(byJava(servers), 'pace', (round) => [
    'pace',
    `paced-${round}`,
    `paced-${round}`,
    round < 1 ? 8 * rate : rate,
    seconds,
    size,
  ]);
});
await withServers('SYNC_FLUSH', (servers) => inTurns(byJava(servers), 'sync', sends));
await withServers('ASYNC_FLUSH');
const text = report(results, options);
console.log(text);
if (flags.save !== undefined) await save(flags.save, text);
process.exit(0);
