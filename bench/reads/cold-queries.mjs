// The latency of sends while queries by key read from a slow disk that the page cache does not cover, compared with Apache.
// It needs root, and Debian's packages nbdkit, libnbd-bin and fuse3.
// Usage: node bench/reads/cold-queries.mjs [--other <built clone>] [--rounds 8] [--warm-up 2] [--quick] [--save <name>]
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { ClientInstance } from 'rocketmq-core/client';
import { choosePorts, contestants, requireBuilds, titles } from '../kit/contestants.mjs';
import { p99Of, rate, serverTable } from '../kit/figures.mjs';
import { inRotation, methodFlags, methodOf, serverOptions, warmUpAll } from '../kit/method.mjs';
import { launch } from '../kit/processes.mjs';
import { machine } from '../kit/report.mjs';
import { save } from '../results/save.mjs';

const { values } = parseArgs({ options: { ...methodFlags, save: { type: 'string' } } });
const method = methodOf(values, { rounds: 8, warmUpTurns: 2 });
const [READ_MS, KEYS, TURN_MS, SEND_PERIOD_MS, LANES] = [8, values.quick ? 50_000 : 400_000, 2000, 2, 8];
const body = Buffer.alloc(1024, 'x');
const run = (command, ...args) => execFileSync(command, args, { encoding: 'utf8' }).trim();
const inLanes = (count, lane) => Promise.all(Array.from({ length: count }, lane));
const cleanUps = [];

async function until(isDone) {
  for (const endMs = Date.now() + 120_000; !(await isDone().catch(() => false)); await sleep(200))
    if (Date.now() > endMs) throw new Error(`timed out waiting for ${isDone}`);
}

/** A file system on a disk in memory that delays each read. @returns a function that empties its page cache */
async function slowDisk(folder) {
  const [fuse, mounted] = [join(folder, 'fuse'), join(folder, 'disk')];
  for (const path of [fuse, mounted]) mkdirSync(path, { recursive: true });
  const nbdkit = ['nbdkit', '-s', '--exit-with-parent', '--filter=delay', 'memory', '8G', `rdelay=${READ_MS}ms`];
  const disk = launch('slow disk', 'nbdfuse', [fuse, '--command', ...nbdkit]);
  cleanUps.push(() => disk.kill());
  await until(async () => existsSync(join(fuse, 'nbd')));
  cleanUps.push(() => run('umount', '--lazy', fuse));
  const device = run('losetup', '--find', '--show', '--direct-io=on', join(fuse, 'nbd'));
  cleanUps.push(() => run('losetup', '--detach', device));
  run('mkfs.ext4', '-q', device);
  // With more read-ahead, the first queries would bring the whole log into the cache.
  const readAhead = run('blockdev', '--getra', device);
  run('blockdev', '--setra', '8', device);
  cleanUps.push(() => run('blockdev', '--setra', readAhead, device));
  run('mount', device, mounted);
  cleanUps.push(() => run('umount', mounted));
  return () => [run('umount', mounted), run('mount', device, mounted)];
}

async function start(name, folder) {
  const emptyCache = await slowDisk(folder);
  const store = join(folder, 'disk/store');
  // Apache reads its last three segments at startup.
  const settings = { storePathRootDir: store, storePathCommitLog: join(store, 'commitlog'), mappedFileSizeCommitLog: 16 * 2 ** 20 };
  const place = { folder, flush: 'ASYNC_FLUSH', ports: await choosePorts(), settings };
  const { nameServer, processes, startBroker } = contestants[name].start({ ...serverOptions, other: values.other }, place);
  cleanUps.push(() => Promise.all(processes.map((one) => one.kill())));
  const client = new ClientInstance({ namesrvAddr: nameServer });
  cleanUps.push(() => client.shutdown());
  const producer = client.producer({ group: 'bench', sendMsgTimeoutMs: 30_000 });
  const isUp = () => producer.send({ topic: 'orders', body }).then(() => true);
  await until(() =>
    client
      .start()
      .then(() => producer.start())
      .then(isUp),
  );
  let sent = 0;
  await inLanes(4, async () => {
    while (sent < KEYS) await producer.sendBatch(Array.from({ length: 100 }, () => ({ topic: 'orders', body, keys: `key-${sent++}` })));
  });
  const find = async (key) => (await client.admin().messages.byKey('orders', `key-${key}`)).items.length > 0;
  await until(() => find(KEYS - 1));
  processes[0].child.kill('SIGTERM');
  await processes[0].exited;
  emptyCache();
  processes[0] = startBroker();
  await until(isUp);
  return { name, producer, find, pids: [processes[0].pid] };
}

async function turn({ producer, find }) {
  const [sinceMs, sendsMs, sends] = [performance.now(), [], []];
  const isOver = () => performance.now() - sinceMs > TURN_MS;
  let count = 0;
  const queries = inLanes(LANES, async () => {
    while (!isOver()) if (await find(Math.floor(Math.random() * KEYS))) count += 1;
  });
  for (; !isOver(); await sleep(SEND_PERIOD_MS)) {
    const beganMs = performance.now();
    sends.push(producer.send({ topic: 'orders', body }).then(() => sendsMs.push(performance.now() - beganMs)));
  }
  await Promise.all([queries, ...sends]);
  return { count, seconds: (performance.now() - sinceMs) / 1000, sendsMs };
}

requireBuilds(['ours']);
const folder = mkdtempSync(join(tmpdir(), 'bench-cold-queries-'));
cleanUps.push(() => rmSync(folder, { recursive: true, force: true }));
try {
  const sides = [];
  for (const name of ['ours', 'apache', ...(values.other === undefined ? [] : ['other'])])
    sides.push(await start(name, join(folder, name)));
  const sendMany = ({ producer }) =>
    inLanes(16, async () => {
      for (let at = 0; at < 1000; at += 1) await producer.send({ topic: 'orders', body });
    });
  await warmUpAll(sides, method, sendMany);
  const turns = await inRotation(sides, method.rounds, turn);
  const rows = [
    ['p99 of the sends, ms', turns, p99Of('sendsMs'), { apache: { most: 1 } }],
    ['Queries by key, per second', turns, rate],
  ];
  const about = `${machine('ASYNC_FLUSH')}. Each read of the disk takes ${READ_MS} ms; ${method.rounds} rounds.`;
  const text = ['# Sends beside queries on a slow disk', about, serverTable(titles, rows)].join('\n\n');
  console.log(text);
  if (values.save !== undefined) save(values.save, text);
} finally {
  for (const cleanUp of cleanUps.reverse()) await cleanUp();
}
