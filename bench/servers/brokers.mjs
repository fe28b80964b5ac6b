// How many more sends the two brokers of `brokerProcesses=2` take than a single one.
// The goal for the sends is a ratio of 1.4 on two cores.
// Usage: node bench/servers/brokers.mjs [--messages 300000] [--rounds 3] [--save]
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { ClientInstance } from 'rocketmq-core/client';
import { choosePorts, requireBuilds, startServer, usual, writeConf } from '../kit/contestants.mjs';
import { preparedSends } from '../kit/light-load.mjs';
import { cpuSeconds, printed, residentMib, withChildren } from '../kit/processes.mjs';
import { fixed, hardware, ranged, table, whole } from '../kit/report.mjs';
import { save } from '../results/save.mjs';

const LOAD = { topic: 'bench', size: 256, window: 256 };
const WARM_UP_ROUNDS = 2;
const flags = { messages: { type: 'string', default: '300000' }, rounds: { type: 'string', default: '3' }, save: { type: 'boolean' } };
const { values: options } = parseArgs({ options: flags });
requireBuilds(['ours']);
const home = mkdtempSync(join(tmpdir(), 'bench-brokers-'));
process.on('exit', () => rmSync(home, { recursive: true, force: true, maxRetries: 5 }));

async function start(brokerProcesses) {
  const folder = join(home, `${brokerProcesses}`);
  // A disk that stalls shall lower the rate instead of ending the run.
  const settings = { brokerProcesses, listenPort: 0, waitTimeMillsInSendQueue: 10_000, osPageCacheBusyTimeOutMills: 10_000 };
  const ports = await choosePorts();
  const place = { folder, confFiles: writeConf({ folder, ports, flush: 'ASYNC_FLUSH', settings }) };
  await printed(startServer('ours', 'namesrv', place, usual), /ready/);
  const server = startServer('ours', 'broker', place, usual);
  await printed(server, /"ready"/);
  const client = new ClientInstance({ namesrvAddr: `127.0.0.1:${ports.namesrv}` });
  await client.admin().topics.createOrUpdate({ topic: LOAD.topic, readQueueNums: 8, writeQueueNums: 8 });
  const brokers = await client.admin().cluster.brokers();
  await client.shutdown();
  if (brokers.length !== brokerProcesses) throw new Error(`${brokers.length} of ${brokerProcesses} brokers have registered`);
  const loads = await Promise.all(brokers.map(({ address }) => preparedSends(Number(address.split(':')[1]), LOAD)));
  return { loads, pids: withChildren(server.pid), rounds: [] };
}

async function round({ loads, pids }) {
  const each = Math.ceil(options.messages / loads.length);
  const read = () => [performance.now() / 1000, cpuSeconds(pids), cpuSeconds([process.pid])];
  const before = read();
  await Promise.all(loads.map((load) => load(each)));
  const [wall, cpu, loadCpu] = read().map((seconds, at) => ((seconds - before[at]) * 1e6) / (each * loads.length));
  return { rate: 1e6 / wall, cpu, loadCpu, mib: residentMib(pids).anonymous };
}

const contestants = [await start(1), await start(2)];
for (let at = -WARM_UP_ROUNDS; at < options.rounds; at++) {
  for (const contestant of at % 2 === 0 ? contestants : contestants.toReversed()) {
    const result = await round(contestant);
    if (at >= 0) contestant.rounds.push(result);
  }
}

function row(title, key, show) {
  const [one, two] = contestants.map(({ rounds }) => rounds.map((result) => result[key]));
  return [title, ranged(one, show), ranged(two, show), ranged(one.map((value, at) => two[at] / value))];
}

const rows = [
  row('sends a second', 'rate', whole),
  row('server CPU, µs a message', 'cpu', fixed),
  row('CPU of the load, µs a message', 'loadCpu', fixed),
  row('resident MiB without mapped files', 'mib', whole),
];
const report = `# Two brokers from one command

${hardware()}. Each broker has ${LOAD.window} open sends of ${LOAD.size} bytes with a key, a tag and a property, with ASYNC_FLUSH.
${options.rounds} rounds of ${whole(options.messages)} in turn. The CPU time and memory of the two brokers include their parent process.

${table(['', 'one broker', '`brokerProcesses=2`', 'ratio'], rows).join('\n')}
`;
console.log(report);
if (options.save) save('Two brokers from one command', report);
process.exit(0);
