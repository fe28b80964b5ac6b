import { accessSettings, ChangeLog, innerSigning } from '../src/auth/index.js';
import { withDefaults } from '../src/base/index.js';
import { Broker } from '../src/broker/index.js';
import type { RequestParts } from '../src/broker/requests/serve.js';
import { brokerRoutes } from '../src/broker/requests/table.js';
import { ClientInstance } from '../src/client/index.js';
import { NameServer } from '../src/namesrv/index.js';
import { allCommands } from '../src/protocol/commands/all.js';
import { AuthListUser, dlqTopic, type Command } from '../src/protocol/index.js';
import { RemotingClient } from '../src/remoting/index.js';
import { type Logger, SystemClock } from '../src/runtime/index.js';
import { eventually, FakeClock, MemoryFileSystem } from '../testing/index.js';

const root = { username: 'root', password: 'secret-of-root' };
const keys = { accessKey: root.username, secretKey: root.password };

describe('the log of changes', () => {
  const lines: Record<string, unknown>[] = [];
  const logger: Logger = { log: (_, message, fields) => void (fields && 'user' in fields && lines.push({ message, ...fields })) };
  let namesrv: NameServer;
  let broker: Broker;
  let client: ClientInstance;

  beforeAll(async () => {
    namesrv = new NameServer({ config: { listenPort: 0 }, logger });
    await namesrv.start();
    const access = {
      authenticationEnabled: true,
      authorizationEnabled: false,
      initAuthenticationUser: JSON.stringify(root),
      updateBrokerConfigEnable: true,
    };
    const store = { storePathRootDir: '/store', mappedFileSizeCommitLog: 1 << 22, maxHashSlotNum: 100, maxIndexNum: 1000 };
    broker = new Broker({
      config: { listenPort: 0, namesrvAddr: namesrv.address, ...access, ...store },
      files: new MemoryFileSystem(),
      logger,
    });
    await broker.start();
    client = new ClientInstance({ namesrvAddr: namesrv.address, credentials: keys });
    await client.start();
  });
  afterAll(async () => {
    await client.shutdown(0);
    await broker.stop(1000);
    await namesrv.stop(0);
  });

  async function linesOf(action: () => Promise<unknown>) {
    lines.length = 0;
    await action();
    expect(JSON.stringify(lines)).not.toContain('secret');
    return [...lines];
  }
  const byRoot = (fields: object) => [{ user: 'root', peer: expect.stringMatching(/^127\.0\.0\.1:\d+$/), ...fields }];

  it('has one line for a change of a topic or a group, and none when it is repeated', async () => {
    const { topics, groups } = client.admin();
    const [topic, group] = [() => topics.createOrUpdate({ topic: 'orders' }), () => groups.createOrUpdate({ groupName: 'billing' })];
    expect(await linesOf(topic)).toMatchObject(byRoot({ topic: 'orders' }));
    expect(await linesOf(group)).toMatchObject(byRoot({ group: 'billing' }));
    expect(await linesOf(() => topic().then(group))).toEqual([]);
    const ofNamesrv = { request: 'DELETE_TOPIC_IN_NAMESRV', user: null, topic: 'orders' };
    expect(await linesOf(() => topics.delete('orders'))).toMatchObject([...byRoot({ message: 'a topic was deleted' }), ofNamesrv]);
  });

  it('names users, policies, exports and the reading of passwords, but no password', async () => {
    const { users, acls, metadata } = client.admin();
    const ann = { username: 'ann', userType: 'Super' } as const;
    expect(await linesOf(() => users.create({ ...ann, password: 'secret-of-ann' }))).toMatchObject(byRoot(ann));
    await users.create({ username: 'shop', password: 'secret-of-shop' });
    const put = await linesOf(() => acls.put('shop', [{ resource: 'Topic:orders', actions: ['Pub'], decision: 'Allow' }]));
    expect(put).toMatchObject(byRoot({ subject: 'User:shop', policies: [{ entries: [{ resource: 'Topic:orders' }] }] }));
    expect(await linesOf(() => users.list(broker.address))).toMatchObject(byRoot({ message: 'passwords were read', passwords: 3 }));
    expect(await linesOf(() => users.list(broker.address, { omitPasswords: true }))).toEqual([]);
    const hooks = innerSigning(withDefaults(accessSettings, { innerClientAuthenticationCredentials: JSON.stringify(keys) }));
    const remoting = new RemotingClient({ clock: new SystemClock(), logger, hooks });
    const sealed = () =>
      remoting.invoke(broker.address, AuthListUser, { sealed: true }, { timeoutMs: 5000 }).finally(() => remoting.close(0));
    expect(await linesOf(sealed)).toMatchObject(byRoot({ message: 'passwords were read', passwords: 3 }));
    expect(await linesOf(() => metadata.export())).toMatchObject(byRoot({ exported: 'all', passwords: 3 }));
    expect(await linesOf(() => metadata.export({ only: ['topics'] }))).toMatchObject(byRoot({ exported: 'topics' }));
  });

  it('names the user who dismisses the dead letters of a group', async () => {
    const topic = dlqTopic('mailing');
    await client.admin().topics.createOrUpdate({ topic, readQueueNums: 1, writeQueueNums: 1 });
    const producer = client.producer({ group: 'letters' });
    await producer.start();
    await producer.send({ topic, body: 'secret' });
    await eventually(async () => (await client.deadLetters().list(['mailing']))[0]?.messages === 1);
    const dismissed = await linesOf(() => client.deadLetters().dismiss('mailing'));
    expect(dismissed.slice(-1)).toMatchObject(byRoot({ topic, consumerGroup: 'mailing_redrive', commitOffset: 1 }));
  });

  it("ignores an application's traffic, and limits the steps of a tool", async () => {
    const { topics, offsets } = client.admin();
    await topics.createOrUpdate({ topic: 'events', readQueueNums: 1, writeQueueNums: 1 });
    const traffic = async () => {
      let count = 0;
      const producer = client.producer({ group: 'shop' });
      const consumer = client.pushConsumer({
        group: 'audit',
        subscriptions: new Map([['events', '*']]),
        onMessage: () => void (count += 1),
      });
      await Promise.all([producer.start(), consumer.start()]);
      await producer.send({ topic: 'events', body: 'secret' });
      await eventually(() => count === 1);
      await consumer.shutdown();
    };
    expect(await linesOf(traffic)).toEqual([]);
    const set = (offset: number) => offsets.commit('audit', { topic: 'events', brokerName: 'broker-a', queueId: 0 }, offset);
    expect(await linesOf(() => set(0))).toMatchObject(
      byRoot({ consumerGroup: 'audit', topic: 'events', previousOffset: 1, commitOffset: 0 }),
    );
    const steps = await linesOf(async () => {
      for (let offset = 1; offset <= 30; offset++) await set(offset);
    });
    expect(steps).toHaveLength(10);
    expect(steps.at(-1)).toMatchObject({ omitsFurtherSteps: true });
    expect(await linesOf(() => set(1))).toHaveLength(1);
  });
});

describe('the rule of that log', () => {
  function isLogged(command: Command): boolean {
    let count = 0;
    const handler: (received: typeof request) => { code: number } = () => ({ code: 0 });
    const route = new ChangeLog(new FakeClock(), { log: () => void (count += 1) }).watch({
      command,
      handler,
    });
    route.handler(request);
    return count === 1;
  }
  const request = { header: { readable: false, designateElect: true }, ext: new Map(), peer: { address: '' }, subject: {} };

  it('covers every command that needs more than reading, sending or consuming, except those between servers', () => {
    const isHarmless = ({ accessRule }: Command) => accessRule?.actions.every((action) => ['Get', 'List', 'Pub', 'Sub'].includes(action));
    const unlogged = allCommands.filter((command) => !isHarmless(command) && !isLogged(command)).map(({ name }) => name);
    expect(unlogged.sort()).toEqual([
      ...['BROKER_HEARTBEAT', 'CONTROLLER_ALTER_SYNC_STATE_SET', 'CONTROLLER_APPLY_BROKER_ID', 'CONTROLLER_REGISTER_BROKER'],
      ...['END_BACKUP', 'EXCHANGE_BROKER_HA_INFO', 'NOTIFY_BROKER_ROLE_CHANGED', 'READ_BACKUP', 'REGISTER_BROKER', 'UNREGISTER_BROKER'],
    ]);
  });

  it('covers every request that changes a table of the broker, whatever permission it needs', () => {
    // The handlers are created but never called.
    const anything: unknown = new Proxy(() => undefined, {
      get: (_, name) => (name === Symbol.toPrimitive ? () => '' : anything),
      apply: () => anything,
    });
    const changing = brokerRoutes(anything as RequestParts).filter((route) => 'servedBy' in route && 'change' in Object(route.servedBy));
    expect(changing.length).toBeGreaterThan(10);
    expect(changing.filter(({ command }) => !isLogged(command)).map(({ command }) => command.name)).toEqual([]);
  });
});
