// Follows "Grow `rocketmq serve`" in docs/operations/replica-operations.md with the settings on that page. Each machine is a loopback address.
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runServe } from 'rocketmq-server/internal/serve';
import { ClientInstance } from 'rocketmq-core/client';
import { silentLogger } from 'rocketmq-core/internal/runtime';
import { eventually, freeListenPort, ScriptedProcess } from 'rocketmq-core/internal/testing';
import { selfSigned } from '../../../../libs/rocketmq-core/testing/certificates.js';
import { startConsole } from '../../src/server/index.js';

const HOSTS = ['127.0.0.1', '127.0.0.2', '127.0.0.3'] as const;
const MACHINES = [0, 1, 2] as const;
type Machine = (typeof MACHINES)[number];

const cleanUps: (() => Promise<unknown>)[] = [];
let root = '';
let ports = { namesrv: 0, controller: 0, broker: 0 };
let ca = '';

const pathOf = (machine: Machine, name = '') => join(root, `mq${machine + 1}`, name);
const addressesAt = (port: number) => HOSTS.map((host) => `${host}:${port}`).join(';');

beforeAll(async () => {
  root = await mkdtemp(join(tmpdir(), 'grow-serve-'));
  cleanUps.push(() => rm(root, { recursive: true }));
  ports = { namesrv: await freeListenPort(), controller: await freeListenPort(), broker: await freeListenPort() };
  for (const machine of MACHINES) {
    const { cert, key } = selfSigned(`IP:${HOSTS[machine]}`);
    await mkdir(pathOf(machine));
    await Promise.all([writeFile(pathOf(machine, 'mq.pem'), cert), writeFile(pathOf(machine, 'mq.key'), key)]);
    ca += `${cert}\n`;
  }
  for (const machine of MACHINES) await writeFile(pathOf(machine, 'cluster.pem'), ca);
});
afterAll(async () => {
  for (const cleanUp of cleanUps.reverse()) await cleanUp();
});

const page = (path: string) => readFile(new URL(`../../../../docs/${path}`, import.meta.url), 'utf8');

/** The files of the guide and of the procedure, with the addresses, ports and folder of one machine. */
async function filesOf(machine: Machine) {
  const [, guide = ''] = /<<EOF\n([^]*?)EOF/.exec(await page('production.md')) ?? [];
  const section = (await page('operations/replica-operations.md')).split('## Grow `rocketmq serve`')[1] ?? '';
  const [added = '', namesrv = ''] = [...section.matchAll(/```properties\n([^]*?)```/g)].map(([, text]) => text);
  const local = (text: string) =>
    text
      .replaceAll(/^ +/gm, '')
      .replace(/\$MQ|0\.0\.0\.0/g, HOSTS[machine])
      .replace(/\$ADMIN|\$\(openssl.*\)/g, 'admin-secret')
      .replace(/mq(\d)\.example\.com/g, '127.0.0.$1')
      .replaceAll(':9876', `:${ports.namesrv}`)
      .replaceAll(':9878', `:${ports.controller}`)
      .replace('SelfId=n1', `SelfId=n${machine + 1}`)
      .replace(/(?<=(Path|Dir|File)=).*/g, (name) => pathOf(machine, name));
  const places = `namesrvPort=${ports.namesrv}\nlistenPort=${ports.broker}\nmanagementPort=0\nconsolePort=0\ngrpcServerPort=-1\n`;
  return { single: `${local(guide)}${places}mappedFileSizeCommitLog=8388608\n`, added: local(added), namesrv: local(namesrv) };
}

async function serve(machine: Machine, stage: 'single' | 'growing' | 'set') {
  const { single, added, namesrv } = await filesOf(machine);
  const more = { single: '', growing: `${added}minInSyncReplicas=1\n`, set: added }[stage];
  await Promise.all([writeFile(pathOf(machine, 'broker.conf'), single + more), writeFile(pathOf(machine, 'namesrv.conf'), namesrv)]);
  const process = new ScriptedProcess();
  const door = process.door(['-c', pathOf(machine, 'broker.conf')], {});
  const end = runServe(door, startConsole, new URL('../../package.json', import.meta.url));
  const stop = () => (process.signals.emit('SIGTERM'), end);
  cleanUps.push(stop);
  const logs = (text: string) => Promise.race([process.line(text), end.then(() => Promise.reject(new Error(process.stderr)))]);
  return { stop, logs };
}

async function connect(accessKey: string, namesrvAddr: string) {
  const client = new ClientInstance({
    namesrvAddr,
    credentials: { accessKey, secretKey: `${accessKey}-secret` },
    tls: { ca },
    logger: silentLogger,
  });
  cleanUps.push(() => client.shutdown(0));
  await client.start();
  return client;
}

/** An application that sends and consumes until it is stopped. */
async function startShop(name: string, namesrvAddr: string, received: Set<string>) {
  const client = await connect('shop', namesrvAddr);
  const producer = client.producer({ group: 'shop', waitForBrokerMs: 60_000 });
  await producer.start();
  const subscriptions = new Map([['orders', '*']]);
  await client.pushConsumer({ group: 'shipping', subscriptions, onMessage: ({ body }) => void received.add(String(body)) }).start();
  const [sent, failures] = [[] as string[], [] as string[]];
  const stopping = new AbortController();
  const sending = (async () => {
    for (let count = 0; !stopping.signal.aborted; count++) {
      const body = `${name} ${count}`;
      await producer.send({ topic: 'orders', body }).then(
        () => sent.push(body),
        (error: unknown) => failures.push(String(error)),
      );
    }
  })();
  const sendsMore = async () => {
    const goal = sent.length + 20;
    await eventually(() => sent.length >= goal || failures.length > 0);
  };
  const stop = async () => {
    stopping.abort();
    await sending;
    await eventually(() => sent.every((body) => received.has(body)));
    await client.shutdown();
    return failures;
  };
  cleanUps.push(() => Promise.resolve(stopping.abort()));
  return { sendsMore, stop };
}

it('grows rocketmq serve into a replica set while an application sends and consumes, and then survives the first machine', async () => {
  const first = `${HOSTS[0]}:${ports.namesrv}`;
  const single = await serve(0, 'single');
  await single.logs('ready');
  const admin = (await connect('admin', first)).admin();
  await admin.topics.createOrUpdate({ topic: 'orders' });
  await admin.cluster.putKv({ namespace: 'ORDER_TOPIC_CONFIG', key: 'ledger', value: 'broker-a:4' });
  await admin.users.create({ username: 'shop', password: 'shop-secret' });
  const grant = (resource: string) => ({ resource, actions: ['Pub', 'Sub', 'Get', 'Create'], decision: 'Allow' }) as const;
  await admin.acls.put('shop', [grant('Topic:orders'), grant('Group:shipping')]);
  const received = new Set<string>();
  const shop = await startShop('old', first, received);
  await shop.sendsMore();

  await single.stop();
  const growing = await serve(0, 'growing');
  await growing.logs('name server started');
  await Promise.all([serve(1, 'set'), serve(2, 'set')]);
  const inSync = async () =>
    [...(await admin.replication.syncStateSets(addressesAt(ports.controller), ['broker-a'])).values()][0]?.inSyncReplicas.length;
  await eventually('three replicas in sync', inSync, (count) => count === 3);
  await shop.sendsMore();

  const deployed = await startShop('new', addressesAt(ports.namesrv), received);
  expect(await shop.stop()).toEqual([]);
  await growing.stop();
  await deployed.sendsMore();
  const second = (await connect('admin', `${HOSTS[1]}:${ports.namesrv}`)).admin();
  expect(await second.cluster.kv('ORDER_TOPIC_CONFIG', 'ledger')).toBe('broker-a:4');
  await (await serve(0, 'set')).logs('ready');
  await eventually('three replicas in sync again', inSync, (count) => count === 3);
  await deployed.sendsMore();
  expect(await deployed.stop()).toEqual([]);
}, 180_000);
