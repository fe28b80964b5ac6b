// What Apache's Java SDK costs our broker, beside Apache's proxy and broker in one JVM, and what an unused gateway adds to a start.
// Usage: npm run bench:grpc -- [--messages 20000] [--warm-up 100000] [--rounds 3] [--starts 9] [--only ours] [--other <built clone>]
//   [--node <binary of a second Node>] [--save]
// With --grpcProcess our gateway has a process of its own, and only the load with 1,024 open calls is measured.
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve as resolvePath } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { ClientInstance } from 'rocketmq-core/client';
import { RemotingClient, SystemClock } from 'rocketmq-core/gateway';
import { HeartBeat, SendMessageV2 } from 'rocketmq-core/protocol';
import { eventually } from 'rocketmq-core/testing';
import { choosePorts, classPath, startProxy, startServer, usual, writeConf } from './contestants.mjs';
import { cpuSecondsWithoutCompilers, freePorts, launch, printed, residentMib, warmUp, withChildren } from './processes.mjs';
import { machine, median, ranged, table, whole } from './report.mjs';
import { save } from './results.mjs';

const texts = { messages: '20000', 'warm-up': '100000', rounds: '3', starts: '9', only: 'apache,ours', broker: usual.broker };
const flags = Object.fromEntries(Object.entries(texts).map(([name, text]) => [name, { type: 'string', default: text }]));
const optional = { other: { type: 'string' }, node: { type: 'string' }, save: { type: 'boolean' }, grpcProcess: { type: 'boolean' } };
const options = { ...usual, ...parseArgs({ options: { ...flags, ...optional } }).values };
const home = mkdtempSync(join(tmpdir(), 'bench-grpc-'));
process.on('exit', () => rmSync(home, { recursive: true, force: true, maxRetries: 5 }));

async function start(name, node) {
  const [folder, ports] = [mkdtempSync(join(home, name)), await choosePorts()];
  const [namesrvAddr, grpcServerPort] = [`127.0.0.1:${ports.namesrv}`, (await freePorts(8)) + 6];
  // A cold JVM would refuse sends that wait for 200 ms.
  const settings = { grpcServerPort, waitTimeMillsInSendQueue: 10_000, osPageCacheBusyTimeOutMills: 10_000 };
  if (options.grpcProcess && name !== 'apache') settings.grpcProcess = true;
  const place = {
    folder,
    node,
    cwd: name === 'other' ? options.other : undefined,
    confFiles: writeConf({ folder, ports, flush: 'ASYNC_FLUSH', settings }),
  };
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
  await topics.createOrUpdate({ topic: 'bystander' });
  await eventually('the topics', () => topics.route('bystander'), Boolean);
  await client.shutdown();
  return {
    name,
    server,
    pids: withChildren(server.pid),
    address: `127.0.0.1:${ports.broker}`,
    endpoint: `127.0.0.1:${grpcServerPort}`,
    rounds: [],
  };
}

/** Leaves out Java's compilers, which would finish in a longer run. */
async function round(load, { pids, endpoint }, count, openCalls = 64) {
  const cpu = () => cpuSecondsWithoutCompilers(pids);
  const [cpuBefore, began] = [cpu(), performance.now()];
  load.child.stdin.write(`${endpoint} ${count} ${openCalls}\n`);
  await printed(load, /^done/m);
  return { cpu: ((cpu() - cpuBefore) * 1e6) / count, rate: (count * 1000) / (performance.now() - began), ...residentMib(pids) };
}

/** How long the requests of a remoting client take during `work`. They start on a schedule, so a stall counts for each one that it delays. */
async function bystander({ address }, work) {
  const remoting = new RemotingClient({ clock: new SystemClock(), logger: { log: () => undefined } });
  const place = { producerGroup: 'bystander', topic: 'bystander', queueId: 0, defaultTopic: 'TBW102', defaultTopicQueueNums: 1 };
  async function timed(command, header, text) {
    const began = performance.now();
    const { code, remark } = await remoting.invoke(address, command, header, { body: Buffer.from(text), timeoutMs: 60_000 });
    if (code !== 0) throw new Error(`${command.name} was refused: ${remark}`);
    return performance.now() - began;
  }
  const ask = () =>
    Promise.all([
      timed(SendMessageV2, { ...place, sysFlag: 0, flag: 0, bornTimestamp: Date.now() }, 'body'),
      timed(HeartBeat, {}, '{"clientID":"bystander"}'),
    ]);
  await ask();
  const [asked, done] = [[], work().then(() => true)];
  while (!(await Promise.race([done, sleep(10, false)]))) asked.push(ask());
  const times = await Promise.all(asked);
  await remoting.close(0);
  const p99 = (at) => times.map((pair) => pair[at]).sort((a, b) => a - b)[Math.floor(times.length * 0.99)];
  return { sendMs: p99(0), heartbeatMs: p99(1) };
}

async function crowdedRound(load, contestant) {
  let figures;
  const waits = await bystander(contestant, async () => (figures = await round(load, contestant, Math.ceil(options.messages / 2), 1024)));
  return { ...figures, ...waits };
}

async function fullRound(load, contestant) {
  const figures = await round(load, contestant, options.messages);
  const single = await round(load, contestant, Math.ceil(options.messages / 4), 1);
  return { ...(await crowdedRound(load, contestant)), ...figures, singleCpu: single.cpu };
}

async function underLoad() {
  const contestants = [];
  const names = [...(options.other ? ['other'] : []), ...options.only.split(',')];
  for (const name of names) contestants.push(await start(name));
  if (options.node) for (const name of names) if (name !== 'apache') contestants.push(await start(name, resolvePath(options.node)));
  const source = join(import.meta.dirname, 'grpc/SdkLoad.java');
  const load = launch('the SDK', 'java', ['-XX:+UseSerialGC', `-Duser.home=${home}`, '-cp', classPath('client-java', '5.2.2'), source]);
  for (const contestant of contestants) await warmUp(contestant.pids, () => round(load, contestant, options['warm-up']));
  // The bystander takes other paths through the servers, which have to be compiled too.
  for (const contestant of contestants) await crowdedRound(load, contestant);
  for (let at = 0; at < options.rounds; at++) {
    for (const one of at % 2 === 0 ? contestants : contestants.toReversed()) {
      one.rounds.push(await (options.grpcProcess ? crowdedRound : fullRound)(load, one));
    }
  }
  await Promise.all([load, ...contestants.map(({ server }) => server)].map((program) => program.kill()));
  const first = tableOf(contestants.slice(0, names.length));
  if (!options.node) return first;
  const version = execFileSync(options.node, ['--version'], { encoding: 'utf8' }).trim();
  return [...first, `\nOn Node ${version}:\n`, ...tableOf(names.map((name) => contestants.findLast((one) => one.name === name)))];
}

function tableOf(contestants) {
  const row = (title, key) => {
    const samples = contestants.map(({ rounds }) => rounds.map((figures) => figures[key]));
    const ratios = samples.slice(0, -1).map((values) => median(values.map((value, at) => samples.at(-1)[at] / value)).toFixed(2));
    return [title, ...samples.map((values) => ranged(values, whole)), ...ratios];
  };
  const rows = [
    row('server CPU, µs a message', 'cpu'),
    ...(options.grpcProcess ? [] : [row('the same with one open call', 'singleCpu')]),
    row('messages a second', 'rate'),
    row('resident MiB', 'all'),
    row('the same without mapped files', 'anonymous'),
    row('beside 1,024 open calls: remoting send, p99 ms', 'sendMs'),
    row('beside 1,024 open calls: heartbeat, p99 ms', 'heartbeatMs'),
  ];
  const titles = contestants.map(({ name }) => ({ apache: 'Apache 5.5.1', other: 'other build' })[name] ?? name);
  return table(['Median (range)', ...titles, ...titles.slice(0, -1).map((title) => `ratio to ${title}`)], rows);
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

async function startCost() {
  const pairs = [];
  for (let at = 0; at < options.starts; at++) pairs.push([await oneStart(0), await oneStart(-1)]);
  const added = (key) => Math.round(median(pairs.map(([open, closed]) => open[key] - closed[key])));
  return `A gateway without clients adds ${added('ms')} ms (goal 100) and ${added('mib')} MiB (goal 15) to the start of a broker, as the median of ${options.starts} pairs.`;
}

const setUp = options.grpcProcess
  ? { title: 'gRPC in its own process', flag: ' -- --grpcProcess', calls: '1,024', messages: options.messages / 2 }
  : { title: 'gRPC', flag: '', calls: '64', messages: options.messages };
const ending = options.grpcProcess
  ? 'Our broker runs with `grpcProcess=true`, and its CPU time and memory include the parent process and both child processes.'
  : await startCost();
const report = `# ${setUp.title}

\`npm run bench:grpc${setUp.flag}\` on ${machine()}. Apache's Java SDK 5.2.2 sends, receives and singly acknowledges messages of 1 KiB with a key, a tag and a property, with ${setUp.calls} open calls.
${options.rounds} rounds of ${whole(setUp.messages)} in turn, after at least ${whole(options['warm-up'])}. Apache runs proxy and broker in one JVM (\`${options.javaBroker}\`); its compiler threads and both name servers do not count.

${(await underLoad()).join('\n')}

${ending}
`;
console.log(report);
if (options.save) await save(setUp.title, report);
process.exit(0);
