// Time without a master: from the loss of the master's machine to the first acknowledgement of a send that began afterwards. Each of three machines
// runs name server, controller and broker. The Java client with its default settings needs up to a minute, so only the first runs wait for it.
// Usage: node bench/replication/failover.mjs [--runs n] [--apache-runs n] [--slow-runs n] [--only ours,apache] [--faults kill,freeze] [--margin factor] [--save]
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as pause } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { freeListenPort } from '../../libs/rocketmq-core/testing/free-ports.ts';
import { apacheProcess, classPath, properties, root } from '../kit/contestants.mjs';
import { launch } from '../kit/processes.mjs';
import { hardware, median, table } from '../kit/report.mjs';
import { save } from '../results/save.mjs';
import { labelled } from '../kit/labels.mjs';

const { values: flags } = parseArgs({
  options: {
    runs: { type: 'string', default: '10' },
    'apache-runs': { type: 'string', default: '5' },
    'slow-runs': { type: 'string', default: '2' },
    only: { type: 'string', default: 'ours,apache' },
    margin: { type: 'string', default: '1' },
    faults: { type: 'string', default: 'kill,freeze' },
    save: { type: 'boolean', default: false },
  },
});
const { ClientInstance } = await import(join(root, 'libs/rocketmq-core/dist/src/client/index.js'));
const topic = 'probe';
const brokerName = 'broker-a';
const PATIENCE_MS = 120_000;
/** Without these limits, Apache's JVMs do not fit on two cores. They also make its times too long for a fair comparison. */
const jvm = ['-Xmx512m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1'];
const faults = { kill: { signal: 'SIGKILL', goalSeconds: 5 }, freeze: { signal: 'SIGSTOP', goalSeconds: 8 } };

const servers = {
  ours: ({ namesrvConf, brokerConf }) => [
    launch('our namesrv', process.execPath, [join(root, 'apps/namesrv/dist/main.js'), '-c', namesrvConf]),
    launch('our broker', process.execPath, [join(root, 'apps/broker/dist/main.js'), '-c', brokerConf]),
  ],
  apache: ({ folder, namesrvConf, brokerConf }) => [
    apacheProcess(folder, 'namesrv', 'org.apache.rocketmq.namesrv.NamesrvStartup', ['-c', namesrvConf], jvm),
    apacheProcess(folder, 'broker', 'org.apache.rocketmq.broker.BrokerStartup', ['-c', brokerConf], jvm),
  ],
};

async function until(what, ask) {
  for (const endMs = Date.now() + PATIENCE_MS; Date.now() < endMs; await pause(25)) {
    const answer = await ask().catch(() => pause(200));
    if (answer) return answer;
  }
  throw new Error(`not within ${PATIENCE_MS} ms: ${what}`);
}

/** Both contestants acknowledge under the same condition, and keep their default times. */
async function planCluster(top) {
  const first = await freeListenPort(18);
  const bases = [first, first + 6, first + 12];
  const [namesrvAddr, controllerAddr] = [0, 1].map((step) => bases.map((base) => `127.0.0.1:${base + step}`).join(';'));
  const machines = bases.map((base, index) => {
    const folder = join(top, `n${index}`);
    mkdirSync(folder);
    const [namesrvConf, brokerConf] = ['namesrv.conf', 'broker.conf'].map((name) => join(folder, name));
    const nameServer = {
      listenPort: base,
      managementPort: -1,
      bindAddress: '127.0.0.1',
      kvConfigPath: join(folder, 'kvConfig.json'),
      enableControllerInNamesrv: true,
      controllerDLegerGroup: 'group',
      controllerDLegerPeers: bases.map((one, id) => `n${id}-127.0.0.1:${one + 1}`).join(';'),
      controllerDLegerSelfId: `n${index}`,
      controllerStorePath: join(folder, 'controller'),
    };
    const place = { brokerIP1: '127.0.0.1', brokerIP2: '127.0.0.1', listenPort: base + 4, storePathRootDir: join(folder, 'store') };
    const mode = {
      enableControllerMode: true,
      allAckInSyncStateSet: true,
      minInSyncReplicas: 2,
      flushDiskType: 'ASYNC_FLUSH',
      enabledAppendPropCRC: false,
    };
    writeFileSync(namesrvConf, properties(nameServer));
    writeFileSync(brokerConf, properties({ brokerName, namesrvAddr, controllerAddr, managementPort: -1, ...place, ...mode }));
    return { folder, namesrvConf, brokerConf, address: `127.0.0.1:${base + 4}` };
  });
  return { namesrvAddr, controllerAddr, machines };
}

function javaProbe(folder, namesrvAddr, pollMs) {
  const args = [...jvm, `-Duser.home=${folder}`, '-cp', classPath('client'), join(root, 'bench/replication/Probe.java')];
  const java = launch('probe', 'java', [...args, namesrvAddr, topic, String(pollMs)]);
  const probe = { title: `Java, routes every ${pollMs / 1000} s`, isSlow: pollMs > 1000, beganMs: 0, stop: java.kill };
  createInterface({ input: java.child.stdout }).on('line', (line) => {
    if (line.startsWith('acknowledged ')) probe.beganMs = Number(line.split(' ')[1]);
  });
  return probe;
}

async function ourProbe(client) {
  const producer = client.producer({ group: 'probe' });
  await producer.start();
  let isSending = true;
  const probe = { title: 'ours', beganMs: 0, stop: () => (isSending = false) };
  const keepSending = async () => {
    for (; isSending; await pause(50)) {
      const beganMs = Date.now();
      const sent = await producer.send(labelled(topic, Buffer.alloc(100))).catch(() => undefined);
      if (sent?.status === 'SEND_OK') probe.beganMs = beganMs;
    }
  };
  void keepSending();
  return probe;
}

/** @returns for each probe the seconds until it has an acknowledgement for a send that begins from now on */
async function outages(probes) {
  const sinceMs = Date.now();
  const wait = (probe) => until(`a send of ${probe.title}`, async () => probe.beganMs > sinceMs && (Date.now() - sinceMs) / 1000);
  const results = await Promise.allSettled(probes.map(wait));
  // Naming them all tells a fault of one client from a set that has no master.
  const stalled = probes.filter((_, at) => results[at].status === 'rejected').map(({ title }) => title);
  if (stalled.length > 0) throw new Error(`no acknowledgement within ${PATIENCE_MS} ms for these clients: ${stalled.join('; ')}`);
  return results.map(({ value }) => value);
}

const notes = [];

async function measure(name, fault) {
  const { signal } = faults[fault];
  const goalSeconds = faults[fault].goalSeconds * Number(flags.margin);
  const folder = mkdtempSync(join(tmpdir(), 'rocketmq-bench-'));
  const { namesrvAddr, controllerAddr, machines } = await planCluster(folder);
  for (const machine of machines) machine.processes = servers[name](machine);
  const client = new ClientInstance({ namesrvAddr });
  await client.start();
  const masterOfThree = () =>
    until('three replicas in sync', async () => {
      await pause(200);
      const set = (await client.admin().replication.syncStateSets(controllerAddr, [brokerName])).get(brokerName);
      return set.inSyncReplicas.length === 3 && machines.find(({ address }) => address === set.masterAddress);
    });
  await masterOfThree();
  await until('the topic', () =>
    client
      .admin()
      .topics.createOrUpdate({ topic })
      .then(() => true),
  );
  const probes = [await ourProbe(client), javaProbe(folder, namesrvAddr, 1000)];
  if (Number(flags['slow-runs']) > 0) probes.push(javaProbe(folder, namesrvAddr, 30_000));
  const rows = [];
  const runs = [];
  try {
    while (runs.length < Number(name === 'apache' ? flags['apache-runs'] : flags.runs)) {
      const awaited = probes.filter(({ isSlow }) => !isSlow || runs.length < Number(flags['slow-runs']));
      await masterOfThree();
      await outages(awaited);
      // Faults must not keep step with the periods of servers and clients.
      await pause(1000 + Math.random() * 1000);
      const master = await masterOfThree();
      for (const { child } of master.processes) child.kill(signal);
      runs.push(await outages(awaited));
      console.error(name, fault, runs.at(-1).join(' '));
      if (fault === 'kill') master.processes = servers[name](master);
      else for (const { child } of master.processes) child.kill('SIGCONT');
    }
  } catch (error) {
    // An Apache set does not always become complete again. The report keeps the runs so far and says why they ended.
    notes.push(`${name}, ${fault}: ended after ${runs.length} runs; ${error.message}.`);
    if (name === 'ours') process.exitCode = 1;
  }
  for (const [index, { title, isSlow }] of probes.entries()) {
    const times = runs.flatMap((run) => run[index] ?? []).sort((a, b) => a - b);
    if (times.length === 0) continue;
    const p99 = times[Math.ceil(times.length * 0.99) - 1];
    const goal = name === 'ours' && !isSlow ? `≤ ${goalSeconds}: ${p99 <= goalSeconds ? 'met' : 'missed'}` : '';
    if (goal.endsWith('missed')) process.exitCode = 1;
    rows.push([name, fault, title, String(times.length), median(times).toFixed(1), p99.toFixed(1), goal]);
  }
  await Promise.all([...probes.map((probe) => probe.stop()), client.shutdown(0)]);
  await Promise.all(machines.flatMap(({ processes }) => processes.map((one) => one.kill())));
  rmSync(folder, { recursive: true });
  return rows;
}

const rows = [];
for (const name of flags.only.split(',')) for (const fault of flags.faults.split(',')) rows.push(...(await measure(name, fault)));
const heads = ['Servers', 'Fault', 'Client', 'Runs', 'Median, s', 'p99, s', 'Goal'];
const report = ['# Time without a master', `${hardware('ASYNC_FLUSH')}.`, table(heads, rows).join('\n'), ...notes].join('\n\n');
console.log(report);
if (flags.save) save('Time without a master', report);
