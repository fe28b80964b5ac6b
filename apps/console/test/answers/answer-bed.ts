import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import type { BrokerConfig } from 'rocketmq-core/broker';
import type { AdminClient, ClientInstance, Producer, SendResult } from 'rocketmq-core/client';
import { dlqTopic, RegisterBroker, retryTopic } from 'rocketmq-core/internal/protocol';
import { eventually } from 'rocketmq-core/internal/testing';
import { TestClient } from '../../../../libs/rocketmq-core/test/broker/broker-fixture.js';
import { runLine } from '../cli/terminal.js';
import type { ApiClient } from '../server/api-client.js';
import { ConsoleFixture, root, withLogin } from '../server/console-fixture.js';

export const topic = 'orders';
export const group = 'billing';
export const queue = { topic, brokerName: 'a', queueId: 0 };
export const support = { username: 'support', password: 'secret-of-support' };
export const HOUR_MS = 3_600_000;

type User = typeof root;

const topics = [topic, dlqTopic(group), retryTopic(group), 'RMQ_SYS_TRACE_TOPIC'];
const credentialsOf = ({ username, password }: User) => ({ accessKey: username, secretKey: password });

/** A cluster with users. `support` may inspect the cluster and the topic `public`, but not the topic `orders` and its group `billing`. */
export class AnswerBed {
  fixture!: ConsoleFixture;
  client!: ClientInstance;
  admin!: AdminClient;
  producer!: Producer;
  /** Has the key `order-7`, and has become a dead letter. */
  order!: SendResult;
  private readonly peers: { close(): unknown }[] = [];

  async start(): Promise<void> {
    const store = { mappedFileSizeCommitLog: 1 << 25, traceTopicEnable: true, recallMessageEnable: true };
    this.fixture = await ConsoleFixture.start(['a'], { ...withLogin, ...store });
    this.client = await this.clientOf(root, true);
    this.admin = this.client.admin();
    const { acls, users } = this.admin;
    for (const name of [...topics.slice(0, -1), 'public']) await this.createTopic(name);
    await users.create(support);
    await acls.put('support', [
      { resource: 'Cluster:*', actions: ['Get', 'List'], decision: 'Allow' },
      { resource: 'Topic:public', actions: ['Get'], decision: 'Allow' },
    ]);

    this.producer = this.client.producer({ group: 'shop' });
    await this.producer.start();
    this.order = await this.producer.send({ topic, body: 'order', keys: ['order-7'], tags: 'paid' });
  }

  /** Lets `billing` give up the order, and adds a delayed message. */
  async consume(): Promise<void> {
    await this.producer.send({ topic, body: 'reminder', keys: ['later'], delayMs: HOUR_MS });
    const consumer = this.client.pushConsumer({
      group,
      subscriptions: new Map([[topic, '*']]),
      consumeFromWhere: 'CONSUME_FROM_FIRST_OFFSET',
      onMessage: ({ keys, body }) =>
        keys.includes('order-7') && body.toString() === 'order' ? { deadLetter: true, reason: 'declined' } : undefined,
    });
    await consumer.start();
    await eventually(async () => (await this.admin.offsets.consumerOffset(group, queue)) === 1);
    await eventually(async () => (await this.admin.traces.ofMessage(this.order.messageId)).length >= 3);
  }

  async createTopic(name: string, queues = 1): Promise<void> {
    await this.admin.topics.createOrUpdate({ topic: name, readQueueNums: queues, writeQueueNums: queues });
    await eventually(async () => (await this.admin.topics.route(name)) !== undefined);
  }

  async startBroker(brokerName: string, config: Partial<BrokerConfig>): Promise<void> {
    await this.fixture.cluster.startBroker({ brokerName, ...withLogin, ...config });
  }

  /** Registers a broker `b` that has all topics, and never responds. Once a client has given up on it, it hangs up at once, which saves time. */
  async addSilentBroker(): Promise<string> {
    const sockets: Socket[] = [];
    let hasTimedOut = false;
    const server = createServer((socket) => {
      sockets.push(
        socket
          .on('error', () => undefined)
          .on('close', () => (hasTimedOut = true))
          .resume(),
      );
      if (hasTimedOut) socket.destroy();
    });
    const registrar = new TestClient(() => this.fixture.cluster.namesrvAddr, 'b');
    this.peers.push(server, registrar, { close: () => sockets.map((socket) => socket.destroy()) });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const brokerAddr = `127.0.0.1:${(server.address() as AddressInfo).port}`;
    const topicConfigTable = Object.fromEntries(
      topics.map((topicName) => [topicName, { topicName, readQueueNums: 1, writeQueueNums: 1, perm: 4 }]),
    );
    const body = Buffer.from(JSON.stringify({ topicConfigSerializeWrapper: { topicConfigTable } }));
    await registrar.call(
      RegisterBroker,
      { brokerName: 'b', brokerAddr, haServerAddr: '', clusterName: 'DefaultCluster', brokerId: 0 },
      { body },
    );
    return brokerAddr;
  }

  clientOf(user: User, enableMsgTrace = false): Promise<ClientInstance> {
    return this.fixture.cluster.client({ credentials: credentialsOf(user), enableMsgTrace });
  }

  run(line: string, { username, password } = root) {
    const env = { NAMESRV_ADDR: this.fixture.cluster.namesrvAddr, ROCKETMQ_ACCESS_KEY: username, ROCKETMQ_SECRET_KEY: password };
    return runLine(line, { env });
  }

  /** A new console, which has nothing in its caches. */
  async logIn(user = root): Promise<ApiClient> {
    const api = await this.fixture.open();
    await api.call('POST session', user);
    return api;
  }

  async stop(): Promise<void> {
    await Promise.all(this.peers.map((peer) => peer.close()));
    await this.fixture.stop();
  }
}
