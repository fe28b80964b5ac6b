// What signatures and TLS cost: the same sends over plain, signed and encrypted connections, in turns, at our servers and at Apache's.
// Usage: npm run bench:security -- [--only apache,ours] [--rounds n] [--seconds n] [--warmup n] [--save]
import { execFileSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { ClientInstance } from 'rocketmq-core/client';
import { choosePorts, contestants, usual } from './contestants.mjs';
import { startLoad, startOurLoad } from './load.mjs';
import { cpuSeconds, warmUp } from './processes.mjs';
import { machine, median, ranged, table, whole } from './report.mjs';
import { save } from './results.mjs';

const { values: flags } = parseArgs({
  options: {
    only: { type: 'string', default: 'apache,ours' },
    rounds: { type: 'string', default: '7' },
    seconds: { type: 'string', default: '3' },
    warmup: { type: 'string', default: '12' },
    save: { type: 'boolean', default: false },
  },
});
const [topic, senders, size] = ['bench', 64, 1024];
/** `goal`: the least share of the plain rate. */
const modes = [
  { title: 'plain', signed: false, tls: false },
  { title: 'signed', signed: true, tls: false },
  { title: 'TLS', signed: false, tls: true, goal: 0.6 },
  { title: 'signed, TLS', signed: true, tls: true },
];
const goalBesideApache = 1.2;

const data = mkdtempSync(join(tmpdir(), 'rocketmq-bench-security-'));
const [cert, key] = ['server.pem', 'server.key'].map((name) => join(data, name));
const [admin, shop] = ['admin', 'shop'].map((accessKey) => ({ accessKey, secretKey: randomUUID() }));

// Our servers read these keys from their files, Apache's from system properties.
const certificate = { 'tls.test.mode.enable': false, 'tls.server.certPath': cert, 'tls.server.keyPath': key };
const properties = Object.entries(certificate).map(([name, value]) => `-D${name}=${value}`);
const options = {
  ...usual,
  javaBroker: [usual.javaBroker, ...properties].join(' '),
  javaNamesrv: [usual.javaNamesrv, ...properties].join(' '),
};
const accessControl = {
  authenticationEnabled: true,
  authorizationEnabled: true,
  authenticationMetadataProvider: 'org.apache.rocketmq.auth.authentication.provider.LocalAuthenticationMetadataProvider',
  authorizationMetadataProvider: 'org.apache.rocketmq.auth.authorization.provider.LocalAuthorizationMetadataProvider',
  innerClientAuthenticationCredentials: JSON.stringify(admin),
};

/** The load signs as an ordinary user, because a broker consults no policy for a super user. */
async function createUser({ nameServer }) {
  const client = new ClientInstance({ namesrvAddr: nameServer, credentials: admin });
  await client.start();
  const { users, acls } = client.admin();
  await users.create({ username: shop.accessKey, password: shop.secretKey });
  await acls.put(shop.accessKey, [{ resource: `Topic:${topic}`, actions: ['Pub'], decision: 'Allow' }]);
  await client.shutdown();
}

/** Runs `work` with two clusters of a contestant, one of them with access control. Both serve plain and TLS connections. */
async function withClusters(name, java, work) {
  const folder = join(data, name);
  const clusters = [];
  try {
    for (const access of [{}, accessControl]) {
      const ports = await choosePorts();
      const shared = { bindAddress: '127.0.0.1', ...certificate };
      const place = { folder: join(folder, String(clusters.length)), flush: 'ASYNC_FLUSH', ports };
      const cluster = contestants[name].start(options, { ...place, namesrvSettings: shared, settings: { ...shared, ...access } });
      clusters.push(cluster);
      // Also by TLS, because the first handshake of a JVM may take longer than a sender waits.
      for (const tls of [false, true]) {
        await java.run('connect', cluster.nameServer, tls, admin.accessKey, admin.secretKey);
        await java.run('first', ports.broker, topic, 120);
      }
    }
    const [open, secured] = clusters;
    await createUser(secured);
    return await work(({ signed }) => (signed ? secured : open));
  } finally {
    await Promise.all(clusters.flatMap(({ processes }) => processes.map((one) => one.kill())));
    rmSync(folder, { recursive: true, force: true });
  }
}

/** @returns for each mode and round its rate, its share of the plain rate, and the processor times */
async function inTurns(clusterOf, loadOf, { warmup, seconds }) {
  const round = async (duration) => {
    const figures = [];
    for (const mode of modes) {
      const load = await loadOf(mode);
      const pids = [clusterOf(mode).pids, [load.pid]];
      const before = pids.map(cpuSeconds);
      const { count, errors, rate } = await load.run('send', topic, senders, duration, size);
      if (errors > count) throw new Error(`${mode.title}: ${errors} sends failed, ${count} were acknowledged`);
      const [serverCpu, clientCpu] = pids.map((some, at) => ((cpuSeconds(some) - before[at]) / count) * 1e6);
      figures.push({ rate, share: rate / (figures[0]?.rate ?? rate), serverCpu, clientCpu });
    }
    console.error(`  sends/s: ${figures.map(({ rate }) => whole(rate)).join(', ')}`);
    return figures;
  };
  await warmUp([...new Set(modes.flatMap((mode) => clusterOf(mode).pids))], () => round(warmup));
  const rounds = [];
  while (rounds.length < Number(flags.rounds)) rounds.push(await round(seconds));
  return rounds[0].map((first, at) => Object.fromEntries(Object.keys(first).map((name) => [name, rounds.map((one) => one[at][name])])));
}

function withJavaClient(clusterOf, java) {
  const loadOf = async (mode) => {
    await java.run('connect', clusterOf(mode).nameServer, mode.tls, ...(mode.signed ? [shop.accessKey, shop.secretKey] : []));
    return java;
  };
  return inTurns(clusterOf, loadOf, flags);
}

async function withOurClient(clusterOf) {
  const loads = new Map();
  try {
    for (const mode of modes) {
      const client = { credentials: mode.signed ? shop : undefined, tls: mode.tls && { ca: cert } };
      loads.set(mode, await startOurLoad(clusterOf(mode).nameServer, client));
    }
    // V8 compiles sooner than a JVM, and this client fills the disk faster.
    return await inTurns(clusterOf, (mode) => loads.get(mode), { warmup: flags.warmup / 4, seconds: flags.seconds / 2 });
  } finally {
    await Promise.all([...loads.values()].map((load) => load.stop()));
  }
}

const results = {};
let java;
try {
  const request = 'req -x509 -newkey rsa:2048 -nodes -subj /CN=bench -addext subjectAltName=IP:127.0.0.1'.split(' ');
  execFileSync('openssl', [...request, '-keyout', key, '-out', cert], { stdio: 'pipe' });
  java = await startLoad(join(data, 'load'), '');
  // Ours first, so that a load whose code is not compiled yet counts against us.
  for (const name of ['ours', 'apache'].filter((one) => flags.only.split(',').includes(one))) {
    console.error(contestants[name].title);
    results[name] = await withClusters(name, java, (clusterOf) => withJavaClient(clusterOf, java));
    if (name === 'ours') results.ourClient = await withClusters(name, java, withOurClient);
  }
} finally {
  await java?.stop();
  rmSync(data, { recursive: true, force: true });
}

const judged = (ratio, goal) => `${ratio.toFixed(2)}${goal === undefined ? '' : ` (goal ≥ ${goal}: ${ratio >= goal ? 'met' : 'missed'})`}`;
const titles = { apache: `Java → ${contestants.apache.title}`, ours: 'Java → ours', ourClient: 'ours → ours' };
const rows = Object.entries(titles).flatMap(([name, title]) =>
  (results[name] ?? []).map(({ rate, share, serverCpu, clientCpu }, at) => [
    `${title}: ${modes[at].title}`,
    ranged(rate, whole),
    judged(median(share), name === 'apache' ? undefined : modes[at].goal),
    name === 'ours' && results.apache ? judged(median(rate) / median(results.apache[at].rate), goalBesideApache) : '',
    median(serverCpu).toFixed(1),
    median(clientCpu).toFixed(1),
  ]),
);
const text = [
  '# Signatures and TLS',
  '',
  machine(),
  '',
  `${senders} senders, ${size} bytes, ASYNC_FLUSH, median of ${flags.rounds} rounds in turns. CPU: processor seconds for a million sends.`,
  '',
  ...table(['client → servers', 'sends/s', 'of plain', 'of Apache', 'CPU, servers', 'CPU, client'], rows),
  '',
].join('\n');
console.log(text);
if (flags.save) await save('security', text);
