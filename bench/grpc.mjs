// What Apache's Java SDK costs our broker, beside Apache's proxy and broker in one JVM, and what an unused gateway adds to a start.
// Usage: npm run bench:grpc -- [--messages 20000] [--warm-up 100000] [--rounds 3] [--starts 9] [--only ours] [--save]
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { ClientInstance } from 'rocketmq-core/client';
import { eventually } from 'rocketmq-core/testing';
import { choosePorts, classPath, startProxy, startServer, usual, writeConf } from './contestants.mjs';
import { cpuSecondsWithoutCompilers, freePorts, launch, residentMib, warmUp } from './processes.mjs';
import { machine, median, ranged, table, whole } from './report.mjs';
import { save } from './results.mjs';

const texts = { messages: '20000', 'warm-up': '100000', rounds: '3', starts: '9', only: 'apache,ours', broker: usual.broker };
const flags = Object.fromEntries(Object.entries(texts).map(([name, text]) => [name, { type: 'string', default: text }]));
const options = { ...usual, ...parseArgs({ options: { ...flags, save: { type: 'boolean' } } }).values };
const home = mkdtempSync(join(tmpdir(), 'bench-grpc-'));
process.on('exit', () => rmSync(home, { recursive: true, force: true, maxRetries: 5 }));

/** Resolves when the process next prints a match. */
function printed({ child, exited, title, output }, pattern) {
  return new Promise((resolve, reject) => {
    const read = (text) => pattern.test(text) && resolve(void child.stdout.off('data', read));
    child.stdout.on('data', read);
    void exited.then(() => reject(new Error(`${title} has ended:\n${output()}`)));
  });
}

async function start(name) {
  const [folder, ports] = [join(home, name), await choosePorts()];
  const [namesrvAddr, grpcServerPort] = [`127.0.0.1:${ports.namesrv}`, (await freePorts(8)) + 6];
  // A cold JVM would refuse sends that wait for 200 ms.
  const settings = { grpcServerPort, waitTimeMillsInSendQueue: 10_000, osPageCacheBusyTimeOutMills: 10_000 };
  const place = { folder, confFiles: writeConf({ folder, ports, flush: 'ASYNC_FLUSH', settings }) };
  await printed(startServer(name, 'namesrv', place, options), /ready|success/);
  const server = name === 'apache' ? startProxy(place, namesrvAddr, grpcServerPort) : startServer(name, 'broker', place, options);
  await printed(server, /ready|proxy startup successfully/);
  const client = new ClientInstance({ namesrvAddr });
  const { topics, groups } = client.admin();
  await eventually(
    'the group',
    () => groups.createOrUpdate({ groupName: 'bench' }),
    () => true,
  );
  await topics.createOrUpdate({ topic: 'bench' });
  await eventually('the topic', () => topics.route('bench'), Boolean);
  await client.shutdown();
  return { name, server, endpoint: `127.0.0.1:${grpcServerPort}`, rounds: [] };
}

/** Leaves out Java's compilers, which would finish in a longer run. */
async function round(load, { server: { pid }, endpoint }, count) {
  const cpu = () => cpuSecondsWithoutCompilers([pid]);
  const [cpuBefore, began] = [cpu(), performance.now()];
  load.child.stdin.write(`${endpoint} ${count}\n`);
  await printed(load, /^done/m);
  return { cpu: ((cpu() - cpuBefore) * 1e6) / count, rate: (count * 1000) / (performance.now() - began), ...residentMib([pid]) };
}

async function underLoad() {
  const contestants = [];
  for (const name of options.only.split(',')) contestants.push(await start(name));
  const source = join(import.meta.dirname, 'grpc/SdkLoad.java');
  const load = launch('the SDK', 'java', ['-XX:+UseSerialGC', `-Duser.home=${home}`, '-cp', classPath('client-java', '5.2.2'), source]);
  for (const contestant of contestants) await warmUp([contestant.server.pid], () => round(load, contestant, options['warm-up']));
  for (let at = 0; at < options.rounds; at++) for (const one of contestants) one.rounds.push(await round(load, one, options.messages));
  await Promise.all([load, ...contestants.map(({ server }) => server)].map((program) => program.kill()));
  const row = (title, key, goal = '') => {
    const samples = contestants.map(({ rounds }) => rounds.map((figures) => figures[key]));
    const cells = samples.map((values) => ranged(values, whole));
    return [title, ...cells, (median(samples.at(-1)) / median(samples[0])).toFixed(2), goal];
  };
  const rows = [
    row('server CPU, µs a message', 'cpu', '≤ 0.5'),
    row('messages a second', 'rate'),
    row('resident MiB', 'all', '≤ 0.2'),
    row('the same without mapped files', 'anonymous'),
  ];
  return table(['Median (range)', ...contestants.map(({ name }) => (name === 'apache' ? 'Apache 5.5.0' : name)), 'ratio', 'goal'], rows);
}

async function oneStart(grpcServerPort) {
  const folder = mkdtempSync(join(home, 'start-'));
  const confFiles = writeConf({ folder, ports: await choosePorts(), flush: 'ASYNC_FLUSH', settings: { grpcServerPort, namesrvAddr: '' } });
  const began = performance.now();
  const broker = startServer('ours', 'broker', { folder, confFiles }, options);
  await printed(broker, /ready/);
  const figures = { ms: performance.now() - began, mib: residentMib([broker.pid]).all };
  await broker.kill();
  return figures;
}

const pairs = [];
for (let at = 0; at < options.starts; at++) pairs.push([await oneStart(0), await oneStart(-1)]);
const added = (key) => Math.round(median(pairs.map(([open, closed]) => open[key] - closed[key])));
const report = `# gRPC

\`npm run bench:grpc\` on ${machine()}. Apache's Java SDK 5.2.2 sends, receives and singly acknowledges messages of 1 KiB with a key, a tag and a property, with 64 open calls.
${options.rounds} rounds of ${whole(options.messages)} in turn, after at least ${whole(options['warm-up'])}. Apache runs proxy and broker in one JVM (\`${options.javaBroker}\`); its compiler threads and both name servers do not count.

${(await underLoad()).join('\n')}

A gateway without clients adds ${added('ms')} ms (goal 100) and ${added('mib')} MiB (goal 15) to the start of a broker, as the median of ${options.starts} pairs.
`;
console.log(report);
if (options.save) await save('gRPC', report);
process.exit(0);
