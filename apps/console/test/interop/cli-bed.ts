import { createBroker } from 'rocketmq-core/broker';
import { type AdminClient, ClientInstance } from 'rocketmq-core/client';
import { NameServer } from 'rocketmq-core/namesrv';
import { eventually, freeListenPort, MemoryFileSystem } from 'rocketmq-core/internal/testing';
import type { ClusterKind } from '../../../../libs/rocketmq-core/test/interop/clusters.js';
import { startJavaBroker } from '../../../../libs/rocketmq-core/test/kit/java-cluster.js';
import { userProviders } from '../../../../libs/rocketmq-core/test/kit/java-secured-cluster.js';
import { JavaTools } from '../../../../libs/rocketmq-core/test/kit/java-tools.js';
import { jsonRows, type Row, runLine } from '../cli/terminal.js';

const version = '5.5.1';
const credentials = { accessKey: 'admin', secretKey: 'secret-of-admin' };
const conf = {
  traceTopicEnable: true,
  authenticationEnabled: true,
  authorizationEnabled: true,
  initAuthenticationUser: JSON.stringify({ username: credentials.accessKey, password: credentials.secretKey }),
  innerClientAuthenticationCredentials: JSON.stringify({ accessKey: 'inner', secretKey: 'secret-of-inner' }),
  // The harness waits for an answer to GET_BROKER_RUNTIME_INFO.
  authenticationWhitelist: '28',
  authorizationWhitelist: '28',
};

const env = { ROCKETMQ_ACCESS_KEY: credentials.accessKey, ROCKETMQ_SECRET_KEY: credentials.secretKey };

/** A cluster with users, messages and clients, a replica set under a controller, and both command lines. */
export class CliBed {
  admin: AdminClient;
  /** The values of `$name` in command lines. */
  readonly words = { names: '', broker: '', client: '', id: '', offsetId: '', setNames: '', controller: '' };
  tools: JavaTools;
  private readonly ends: (() => Promise<void>)[] = [];

  async start(kind: ClusterKind): Promise<void> {
    const cluster = await kind.start({ conf: { ...conf, ...(kind.isOurs ? { updateBrokerConfigEnable: true } : userProviders) } });
    this.ends.push(() => cluster.stop());
    Object.assign(this.words, { names: cluster.nameServers, broker: cluster.brokerAddress });
    await this.fill();
    await Promise.all([this.startTools(), this.startReplicaSet(kind)]);
  }

  async stop(): Promise<void> {
    for (const end of this.ends.reverse()) await end();
  }

  /** @returns the output, with single blanks between the words of a line */
  async mqadmin(line: string): Promise<string> {
    const printed = await this.tools.run(...this.expand(line).split(' '));
    return printed.replaceAll(/[ \t]+/g, ' ').replaceAll(/^ | $/gm, '');
  }

  rocketmq(line: string): Promise<Row[]> {
    return jsonRows(this.expand(line), { env });
  }

  run(line: string) {
    return runLine(this.expand(line), { env });
  }

  /** Waits for a master with a slave in sync. The master is asked first: until it leads, the controller lists the set of its predecessor. */
  async replicaSet() {
    const { replication } = this.admin;
    const ask = async () => (await replication.syncStateSets(this.words.controller, ['broker-a'])).get('broker-a');
    const askMaster = async () => replication.haStatus((await ask())?.masterAddress ?? '');
    await eventually('a slave in sync', askMaster, ({ haConnectionInfo }) => haConnectionInfo.some(({ inSync }) => inSync));
    return eventually('two replicas in sync', ask, (set) => set?.inSyncReplicas.length === 2);
  }

  private expand(line: string): string {
    const whole = line.includes(' -n ') ? line : `${line} -n $names`;
    return whole.replaceAll(/\$(\w+)/g, (_, name: keyof CliBed['words']) => this.words[name]);
  }

  private async startTools(): Promise<void> {
    this.tools = await JavaTools.start(version, this.words.names, credentials);
    this.ends.push(() => this.tools.stop());
  }

  /** Six messages in `orders`. The group `billing` is online and has consumed them; `late` is offline and behind. */
  private async fill(): Promise<void> {
    const client = new ClientInstance({ namesrvAddr: this.words.names, credentials, enableMsgTrace: true });
    this.ends.push(() => client.shutdown(1000));
    await client.start();
    this.admin = client.admin();
    const { topics, groups, offsets, users, acls } = this.admin;
    const topic = 'orders';
    const queueOf = (queueId: number) => ({ topic, brokerName: 'broker-a', queueId });
    await topics.createOrUpdate({ topic, readQueueNums: 2, writeQueueNums: 2 });
    for (const groupName of ['billing', 'late']) await groups.createOrUpdate({ groupName, retryMaxTimes: 5 });
    await topics.createOrUpdate({ topic: '%RETRY%late', readQueueNums: 1, writeQueueNums: 1 });
    await users.create({ username: 'ann', password: 'secret-of-ann' });
    await acls.put('ann', [{ resource: 'Topic:orders', actions: ['Pub', 'Sub'], sourceIps: ['127.0.0.1'], decision: 'Allow' }]);
    await eventually('the route', () => topics.route(topic), Boolean);
    const producer = client.producer({ group: 'shop' });
    await producer.start();
    for (let i = 0; i < 6; i++) {
      const sent = await producer.send(
        { topic, body: `order-${i}`, tags: i % 3 === 0 ? 'A' : 'B', keys: `key-${i % 3}` },
        { queue: queueOf(i % 2) },
      );
      Object.assign(this.words, { client: client.clientId, id: sent.messageId, offsetId: sent.offsetMessageId });
    }
    for (const queueId of [0, 1]) await offsets.commit('late', queueOf(queueId), queueId + 1);
    const consumer = client.pushConsumer({
      group: 'billing',
      subscriptions: new Map([[topic, 'A||B']]),
      consumeFromWhere: 'CONSUME_FROM_FIRST_OFFSET',
      persistConsumerOffsetIntervalMs: 100,
      onMessage: () => undefined,
    });
    await consumer.start();
    for (const queueId of [0, 1])
      await eventually(
        'the offset',
        () => offsets.consumerOffset('billing', queueOf(queueId)),
        (offset) => offset === 3,
      );
    await eventually(
      'the trace',
      () => this.admin.traces.ofMessage(this.words.id),
      ({ length }) => length >= 3,
    );
  }

  private async startReplicaSet({ isOurs }: ClusterKind): Promise<void> {
    const controllerAddr = `127.0.0.1:${await freeListenPort()}`;
    const controller = { controllerDLegerPeers: `n0-${controllerAddr}`, controllerDLegerSelfId: 'n0', controllerStorePath: '/state' };
    const nameServer = new NameServer({
      config: { listenPort: 0, enableControllerInNamesrv: true, ...controller },
      files: new MemoryFileSystem(),
    });
    await nameServer.start();
    this.ends.push(() => nameServer.stop(0));
    Object.assign(this.words, { setNames: nameServer.address, controller: controllerAddr });
    const replica = {
      brokerName: 'broker-a',
      enableControllerMode: true,
      controllerAddr,
      brokerIP2: '127.0.0.1',
      // A busy machine must not cause an election.
      controllerHeartBeatTimeoutMills: 600_000,
      haSendHeartbeatInterval: 200,
      mappedFileSizeCommitLog: 1 << 23,
    };
    const startOurs = async () => {
      const config = { ...replica, listenPort: await freeListenPort(), namesrvAddr: nameServer.address, storePathRootDir: '/store' };
      const broker = createBroker({ config, files: new MemoryFileSystem() });
      this.ends.push(() => broker.stop(0));
      await broker.start();
    };
    const startApache = async () => {
      const broker = await startJavaBroker({ version, nameServers: nameServer.address, conf: replica });
      this.ends.push(() => broker.kill());
    };
    await Promise.all([...[1, 2].map(isOurs ? startOurs : startApache), this.electFirstMaster()]);
    await this.replicaSet();
  }

  /** A new set would wait for more replicas as long as the heartbeat timeout. */
  private async electFirstMaster(): Promise<void> {
    const { replication } = this.admin;
    const { controller } = this.words;
    const ask = () => replication.syncStateSets(controller, ['broker-a']).then((sets) => sets.get('broker-a'));
    await eventually('two live replicas', ask, (set) => set?.notInSyncReplicas.filter(({ alive }) => alive).length === 2);
    await replication.electMaster(controller, { clusterName: 'DefaultCluster', brokerName: 'broker-a', brokerId: 1 });
  }
}
