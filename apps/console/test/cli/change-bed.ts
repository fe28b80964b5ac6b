import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Broker, Replica } from 'rocketmq-core/broker';
import { type AdminClient, ClientInstance, isOperationFailed, type Producer } from 'rocketmq-core/client';
import { dlqTopic, retryTopic } from 'rocketmq-core/internal/protocol';
import { NameServer } from 'rocketmq-core/namesrv';
import { eventually, freeListenPort, MemoryFileSystem, SeededRandom } from 'rocketmq-core/internal/testing';
import { credentials, login, secured } from './metadata-fill.js';
import { runLine } from './terminal.js';

export const brokerNames = ['a', 'b'] as const;
export type BrokerName = (typeof brokerNames)[number];

export const queueOn = (brokerName: string, topic = 'orders') => ({ topic, brokerName, queueId: 0 });

const store = {
  listenPort: 0,
  storePathRootDir: '/store',
  mappedFileSizeCommitLog: 1 << 20,
  maxMessageSize: 1 << 16,
  maxHashSlotNum: 100,
  maxIndexNum: 1000,
};

/** A cluster with the brokers `a` and `b` that one command may change. */
export class ChangeBed {
  readonly folder = mkdtempSync(join(tmpdir(), 'rocketmq-changes-'));
  readonly addresses = { a: '', b: '' };
  client!: ClientInstance;
  admin!: AdminClient;
  private nameServer!: NameServer;
  private controllerAddr: string | undefined;
  private readonly disks = { a: new MemoryFileSystem(), b: new MemoryFileSystem() };
  private readonly brokers = new Map<BrokerName, Broker | Replica>();

  /** Each broker has the user `shop`, an order that `billing` has consumed but `audit` has not, and a dead letter of `billing`. */
  async start(): Promise<void> {
    await this.startNameServer({});
    for (const name of brokerNames) await this.startBroker(name);
    const { topics, groups, offsets, users, acls } = this.admin;
    for (const topic of ['orders', dlqTopic('billing'), retryTopic('billing')])
      await topics.createOrUpdate({ topic, readQueueNums: 1, writeQueueNums: 1 });
    for (const groupName of ['billing', 'audit']) await groups.createOrUpdate({ groupName });
    await users.create({ username: 'shop', password: 'secret-of-shop' });
    await acls.put('shop', [{ resource: 'Topic:*', actions: ['Pub'], decision: 'Allow' }]);
    const producer = this.client.producer({ group: 'checkout' });
    await producer.start();
    for (const name of brokerNames) await producer.send({ topic: 'orders', body: 'order' }, { queue: queueOn(name) });
    for (const name of brokerNames) await offsets.commit('audit', queueOn(name), 0);
    const consumer = this.client.pushConsumer({
      group: 'billing',
      subscriptions: new Map([['orders', '*']]),
      consumeFromWhere: 'CONSUME_FROM_FIRST_OFFSET',
      onMessage: () => ({ deadLetter: true }),
    });
    await consumer.start();
    await eventually(async () => (await this.client.deadLetters().list(['billing']))[0]?.pending === 2);
    await consumer.shutdown();
  }

  /** Makes `a` the master of the replica set `pair`, and `b` its slave with the id 2. */
  async startReplicaSet(): Promise<void> {
    this.controllerAddr = `127.0.0.1:${await freeListenPort()}`;
    const peers = { controllerDLegerPeers: `n0-${this.controllerAddr}`, controllerDLegerSelfId: 'n0' };
    await this.startNameServer({ ...peers, enableControllerInNamesrv: true, controllerStorePath: '/controller' });
    for (const [index, name] of brokerNames.entries()) {
      await this.startBroker(name);
      await eventually(async () => (await this.replicaSet())?.inSyncReplicas.length === index + 1);
    }
  }

  async replicaSet() {
    return (await this.admin.replication.syncStateSets(this.controllerAddr ?? '', ['pair'])).get('pair');
  }

  async startBroker(name: BrokerName, settings: object = {}): Promise<void> {
    const { controllerAddr } = this;
    const config = { ...store, namesrvAddr: this.nameServer.address, autoCreateTopicEnable: false, updateBrokerConfigEnable: true };
    const files = this.disks[name];
    const broker =
      controllerAddr === undefined
        ? new Broker({ config: { ...secured, ...config, brokerName: name, ...settings }, files })
        : new Replica({ config: { ...config, brokerName: 'pair', enableControllerMode: true, controllerAddr }, files });
    this.brokers.set(name, broker);
    await broker.start();
    this.addresses[name] = broker.address;
  }

  async stopBroker(name: BrokerName): Promise<void> {
    await this.brokers.get(name)?.stop(1000);
    this.brokers.delete(name);
  }

  /** Starts the broker again without anything that it would have saved while stopping. */
  async crashBroker(name: BrokerName): Promise<void> {
    const disk = this.disks[name].picture('everything', new SeededRandom(1));
    await this.stopBroker(name);
    this.disks[name] = disk;
    await this.startBroker(name);
  }

  run(line: string) {
    const expanded = line.replaceAll('~', this.folder).replace('$controller', this.controllerAddr ?? '');
    return runLine(expanded, { env: { ...login, NAMESRV_ADDR: this.nameServer.address } });
  }

  /** Whether a new producer gets a message to the broker. It sends once for each broker, and chooses the queues itself. */
  async accepts(name: BrokerName, { topic = 'orders', user = 'shop' } = {}): Promise<boolean> {
    const client = new ClientInstance({
      namesrvAddr: this.nameServer.address,
      credentials: { accessKey: user, secretKey: `secret-of-${user}` },
    });
    try {
      await client.start();
      const producer = client.producer({ group: 'trial', retryTimesWhenSendFailed: 0 });
      await producer.start();
      return [await destinationOf(producer, topic), await destinationOf(producer, topic)].includes(name);
    } finally {
      await client.shutdown(0);
    }
  }

  /** How many messages a consumer would get that starts now. */
  async waiting(group: string, name: BrokerName, topic?: string): Promise<number> {
    const queue = queueOn(name, topic);
    const offset = (await this.admin.offsets.consumerOffset(group, queue)) ?? 0;
    return (await this.admin.messages.read(queue, offset, { group })).messages.length;
  }

  async stop(): Promise<void> {
    await this.client.shutdown(0);
    for (const broker of this.brokers.values()) await broker.stop(0);
    await this.nameServer.stop(0);
    rmSync(this.folder, { recursive: true });
  }

  private async startNameServer(config: object): Promise<void> {
    this.nameServer = new NameServer({ config: { ...config, listenPort: 0, orderMessageEnable: true }, files: new MemoryFileSystem() });
    await this.nameServer.start();
    this.client = new ClientInstance({ namesrvAddr: this.nameServer.address, credentials });
    this.admin = this.client.admin();
    await this.client.start();
  }
}

async function destinationOf(producer: Producer, topic: string): Promise<string | undefined> {
  try {
    return (await producer.send({ topic, body: 'trial' }, { failsFast: true })).queue.brokerName;
  } catch (error) {
    if (isOperationFailed(error)) return undefined;
    throw error;
  }
}
