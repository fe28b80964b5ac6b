import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { STORE_SIZES } from '../../../../tools/capture-release/observe.mjs';
import { messageOf } from '../../src/base/index.js';
import { Replica } from '../../src/broker/index.js';
import type { ClientInstance } from '../../src/client/index.js';
import { NameServer } from '../../src/namesrv/index.js';
import { sleep, SystemClock } from '../../src/runtime/index.js';
import { freeListenPort } from '../../testing/free-ports.js';
import { SET, SetWatch, until } from './set-watch.js';

const topic = 'orders';
const admin = { accessKey: 'admin', secretKey: 'secret-of-admin' };
/** As in the broker program. */
const STOP_MS = 5000;

const secrets = (secretKey: string, innerClientAlternateSecretKey = '') => ({
  authenticationEnabled: true,
  initAuthenticationUser: JSON.stringify({ username: admin.accessKey, password: admin.secretKey }),
  innerClientAuthenticationCredentials: JSON.stringify({ accessKey: 'cluster', secretKey }),
  innerClientAlternateSecretKey,
});

/** Three machines, each with name server, controller and replica, which start and stop in the order of the broker program. */
async function planMachines(folder: string) {
  const ports: Record<'nameServer' | 'controller' | 'broker', number>[] = [];
  while (ports.length < 3)
    ports.push({ nameServer: await freeListenPort(), controller: await freeListenPort(), broker: await freeListenPort() });
  const listOf = (kind: 'nameServer' | 'controller') => ports.map((one) => `127.0.0.1:${one[kind]}`);
  const addresses = { namesrvAddr: listOf('nameServer').join(';'), controllerAddr: listOf('controller').join(';') };
  const peers = listOf('controller').map((address, index) => `n${index}-${address}`);
  const start = async (index: number, access: ReturnType<typeof secrets>) => {
    const { nameServer: listenPort = 0, broker = 0 } = ports[index] ?? {};
    const home = join(folder, String(index));
    const controller = { controllerDLegerPeers: peers.join(';'), controllerDLegerSelfId: `n${index}`, controllerStorePath: `${home}-raft` };
    const nameServer = new NameServer({ config: { ...access, ...controller, enableControllerInNamesrv: true, listenPort } });
    const place = { brokerName: SET.brokerName, listenPort: broker, storePathRootDir: home };
    const replica = new Replica({ config: { ...STORE_SIZES, ...addresses, ...access, ...place } });
    await nameServer.start();
    await replica.start();
    return { replica, stop: (deadlineMs: number) => replica.stop(deadlineMs).then(() => nameServer.stop(deadlineMs)) };
  };
  return { addresses, start };
}

/** Sends with sharding keys, which a producer does not repeat once a message may be stored. */
async function keyedLoad(client: ClientInstance) {
  const producer = client.producer({ group: 'load' });
  await producer.start();
  const offsets: number[] = [];
  const failures: unknown[] = [];
  const send = async (shardingKey: string) => {
    const sent = await producer.send({ topic, body: 'm' }, { shardingKey }).catch(messageOf);
    if (typeof sent === 'string' || sent.status !== 'SEND_OK') failures.push(sent);
    else offsets.push(sent.queueOffset);
  };
  /** While `work` begins, a send leaves every millisecond, so that some are on the wire at each step of a stop. Fewer follow until it ends. */
  const during = async (work: () => Promise<unknown>) => {
    let isDone = false;
    const sends = Array.from({ length: 100 }, (_, at) => sleep(new SystemClock(), at).then(() => send(String(at))));
    const later = until(
      'the end of the work',
      () => send('later'),
      () => isDone,
    );
    await sends[0];
    await work().finally(() => (isDone = true));
    await Promise.all([...sends, later]);
  };
  return { offsets, failures, during };
}

describe('a set of three under load', () => {
  const running: { readonly replica: Replica; stop(deadlineMs: number): Promise<void> }[] = [];
  let folder: string;
  let machines: Awaited<ReturnType<typeof planMachines>>;
  let watch: SetWatch;
  let load: Awaited<ReturnType<typeof keyedLoad>>;

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'rocketmq-rolling-'));
    machines = await planMachines(folder);
    running.push(...(await Promise.all([0, 1, 2].map((index) => machines.start(index, secrets('old'))))));
    watch = await SetWatch.start(machines.addresses, { credentials: admin });
    await watch.inSync(3);
    await watch.createTopic(topic);
    load = await keyedLoad(watch.client);
  });

  afterAll(async () => {
    await watch.stop();
    await Promise.all(running.map((machine) => machine.stop(200)));
    rmSync(folder, { recursive: true });
  });

  // Each step builds on the one before it.
  describe.each([
    ['introduces a new secret', secrets('old', 'new'), ['old', 'new']],
    ['signs with it', secrets('new', 'old'), ['old', 'new']],
    ['drops the old one', secrets('new'), ['new']],
  ])('in a rolling restart that %s', (_, access, accepted) => {
    it.each([0, 1, 2])('stores every send exactly once while machine %i restarts', async (index) => {
      await load.during(async () => {
        await running[index]?.stop(STOP_MS);
        const { replica } = (running[index] = await machines.start(index, access));
        await until(
          'the replica is ready',
          () => replica.readiness(),
          ({ status }) => status === 'up',
        );
        // Without a problem, so it has also read the users of its master.
        expect(replica.health()).toMatchObject({ replication: { master: { isConnected: true, problem: undefined } } });
      });
      expect(load.failures).toEqual([]);
      expect(Math.max(...load.offsets)).toBe(load.offsets.length - 1);
    });

    it(`ends with the secrets ${accepted.join(' and ')}`, () => {
      for (const { replica } of running) {
        const isAccepted = (password: string) => replica.mayRead({ username: 'cluster', password, address: '127.0.0.1' });
        expect(['old', 'new'].filter(isAccepted)).toEqual(accepted);
      }
    });
  });

  it('accepts only the new password in initAuthenticationUser after a rolling restart', async () => {
    const access = { ...secrets('new'), initAuthenticationUser: JSON.stringify({ username: admin.accessKey, password: 'changed' }) };
    for (const index of [0, 1, 2]) {
      await running[index]?.stop(STOP_MS);
      const { replica } = (running[index] = await machines.start(index, access));
      await until(
        'the replica is ready',
        () => replica.readiness(),
        ({ status }) => status === 'up',
      );
    }
    const acceptedBy = ({ replica }: (typeof running)[number]) =>
      [admin.secretKey, 'changed'].filter((password) => replica.mayRead({ username: admin.accessKey, password, address: '127.0.0.1' }));
    await until(
      'the slaves have copied the password',
      () => running.map(acceptedBy),
      (lists) => !lists.flat().includes(admin.secretKey),
    );
    expect(running.map(acceptedBy)).toEqual([['changed'], ['changed'], ['changed']]);
  });
});
