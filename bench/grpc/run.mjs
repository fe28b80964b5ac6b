// What Apache's Java SDK costs our broker, beside Apache's proxy and broker in one JVM, and what an unused gateway adds to a start.
// Usage: npm run bench:grpc -- [--messages <per turn>] [--rounds n] [--warm-up turns] [--quick] [--starts 9] [--only ours] [--other <built clone>] [--save]
// With --grpcProcess our gateway has a process of its own, and only the load with 1,024 open calls is measured.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { ClientInstance } from 'rocketmq-core/client';
import { RemotingClient } from 'rocketmq-core/internal/remoting';
import { SystemClock } from 'rocketmq-core/internal/runtime';
import { HeartBeat, SendMessageV2 } from 'rocketmq-core/internal/protocol';
import { eventually } from 'rocketmq-core/internal/testing';
import { freeListenPort } from '../../libs/rocketmq-core/testing/free-ports.ts';
import { choosePorts, classPath, startProxy, startServer, titles, writeConf } from '../kit/contestants.mjs';
import { highest, medianOf, NO_SLOWER, perItem, rate, serverTable } from '../kit/figures.mjs';
import { inRotation, methodFlags, methodOf, methodText, serverOptions, warmUpAll } from '../kit/method.mjs';
import { cpuSecondsWithoutCompilers, KEEP_COMPILER_THREADS, launch, printed, residentMib, withChildren } from '../kit/processes.mjs';
import { machine, median, whole } from '../kit/report.mjs';
import { save } from '../results/save.mjs';

const [text, flag] = [{ type: 'string' }, { type: 'boolean' }];
const { values: flags } = parseArgs({
  options: { ...methodFlags, messages: text, starts: text, only: text, broker: text, save: flag, grpcProcess: flag },
});
const sizes = flags.quick ? { messages: 200, starts: 1 } : { messages: 2500, starts: 9 };
const options = { ...serverOptions, only: 'apache,ours', ...sizes, ...flags };
const method = methodOf(flags, { rounds: 24, warmUpTurns: 12 });
const home = mkdtempSync(join(tmpdir(), 'bench-grpc-'));
process.on('exit', () => rmSync(home, { recursive: true, force: true, maxRetries: 5 }));

async function start(name) {
  const [folder, ports] = [mkdtempSync(join(home, name)), await choosePorts()];
  const [namesrvAddr, grpcServerPort] = [`127.0.0.1:${ports.namesrv}`, (await freeListenPort(8)) + 6];
  // A cold JVM would refuse sends that wait for 200 ms.
  const settings = { grpcServerPort, waitTimeMillsInSendQueue: 10_000, osPageCacheBusyTimeOutMills: 10_000 };
  if (options.grpcProcess && name !== 'apache') settings.grpcProcess = true;
  const place = {
    folder,
    cwd: name === 'other' ? options.other : undefined,
    confFiles: writeConf({ folder, ports, flush: 'SYNC_FLUSH', settings }),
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
    serverPids: withChildren(server.pid),
    address: `127.0.0.1:${ports.broker}`,
    endpoint: `127.0.0.1:${grpcServerPort}`,
  };
}

/** Leaves out Java's compilers, which would finish in a longer run. */
async function turn({ load, serverPids, endpoint }, count = Number(options.messages), openCalls = 64) {
  const cpu = () => cpuSecondsWithoutCompilers(serverPids);
  const [cpuBefore, began] = [cpu(), performance.now()];
  load.child.stdin.write(`${endpoint} ${count} ${openCalls}\n`);
  await printed(load, /^done/m);
  return { count, seconds: (performance.now() - began) / 1000, serverUs: (cpu() - cpuBefore) * 1e6, ...residentMib(serverPids) };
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

async function crowdedTurn(contestant) {
  let totals;
  const waits = await bystander(contestant, async () => (totals = await turn(contestant, Number(options.messages), 1024)));
  return { ...totals, ...waits };
}

const singleTurn = (contestant) => turn(contestant, Math.ceil(options.messages / 4), 1);

async function measure(contestants) {
  const mainTurn = options.grpcProcess ? crowdedTurn : turn;
  await warmUpAll(contestants, method, mainTurn);
  const main = await inRotation(contestants, method.rounds, mainTurn);
  const single = options.grpcProcess ? undefined : await inRotation(contestants, method.fewRounds, singleTurn);
  const crowded = options.grpcProcess ? main : await inRotation(contestants, method.fewRounds, crowdedTurn);
  return [
    ['server CPU, µs a message', main, perItem('serverUs')],
    ...(single === undefined ? [] : [['the same with one open call', single, perItem('serverUs')]]),
    ['messages a second', main, rate, { other: NO_SLOWER }],
    ['resident MiB', main, highest('all')],
    ['the same without mapped files', main, highest('anonymous')],
    ['beside 1,024 open calls: remoting send, p99 ms', crowded, medianOf('sendMs')],
    ['beside 1,024 open calls: heartbeat, p99 ms', crowded, medianOf('heartbeatMs')],
  ];
}

async function underLoad() {
  const servers = [];
  for (const name of [...options.only.split(','), ...(options.other ? ['other'] : [])]) servers.push(await start(name));
  const jvm = ['-XX:+UseSerialGC', KEEP_COMPILER_THREADS, `-Duser.home=${home}`, '-cp', classPath('client-java', '5.2.2')];
  const load = launch('the SDK', 'java', [...jvm, join(import.meta.dirname, 'SdkLoad.java')]);
  const rows = await measure(servers.map((one) => ({ ...one, load, pids: [...one.serverPids, load.pid] })));
  await Promise.all([load, ...servers.map(({ server }) => server)].map((program) => program.kill()));
  return serverTable(titles, rows);
}

async function oneStart(grpcServerPort) {
  const folder = mkdtempSync(join(home, 'start-'));
  const confFiles = writeConf({ folder, ports: await choosePorts(), flush: 'SYNC_FLUSH', settings: { grpcServerPort, namesrvAddr: '' } });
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

const setUp = options.grpcProcess ? { title: 'gRPC in its own process', calls: '1,024' } : { title: 'gRPC', calls: '64' };
const ending = options.grpcProcess
  ? 'Our broker runs with `grpcProcess=true`, and its CPU time and memory include the parent process and both child processes.'
  : await startCost();
const report = `# ${setUp.title}

${machine('SYNC_FLUSH')}. Apache's Java SDK 5.2.2 sends, receives and singly acknowledges messages of 1 KiB with a key, a tag and a property, with ${setUp.calls} open calls.
${methodText(method)}
A turn has ${whole(options.messages)} messages. Apache runs proxy and broker in one JVM (\`${options.javaBroker}\`); its compiler threads and both name servers do not count.

${await underLoad()}

${ending}
`;
console.log(report);
if (options.save) save(setUp.title, report);
process.exit(0);
