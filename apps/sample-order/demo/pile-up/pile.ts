import { movePileUp, RocketMQConnection, type RocketMQConnectionOptions } from 'nest-rocketmq';
import { randomUUID } from 'node:crypto';
import { ConsumerGroup } from './consumer-group.js';
import { Ledger } from './ledger.js';

/** The figures of one step. */
export interface Measurement {
  readonly consumers: number;
  readonly queues: number;
  /** Consumers that handled messages of the pile. */
  readonly busy: number;
  /** Handled messages of the pile. */
  readonly perSecond: number;
  /** Handled messages that were sent after the pile. */
  readonly newer: number;
}

const BATCH_MAX = 125;

/** A pile-up, and what an operator can do to it. Its topics and groups have unique names, and `remove` deletes them. */
export class Pile {
  readonly topic = `order-pile-${randomUUID().slice(0, 8)}`;
  readonly wideTopic = `${this.topic}-wide`;
  readonly sharedTopic = `${this.topic}-shared`;
  readonly ledger: Ledger;
  private readonly connection: RocketMQConnection;
  private readonly queueCounts = new Map<string, number>();
  /** The topics are on one broker, so that the numbers of queues are the same in every cluster. */
  private brokerName = '';

  constructor(
    private readonly options: RocketMQConnectionOptions,
    readonly size: number,
    signal: AbortSignal,
  ) {
    this.connection = new RocketMQConnection('pile-up', options);
    this.ledger = new Ledger(signal);
  }

  async create(queues: number): Promise<void> {
    const { brokerAddrTable } = await (await this.connection.start()).admin().cluster.info();
    const [brokerName] = brokerAddrTable.keys();
    if (brokerName === undefined) throw new Error('the cluster has no broker');
    this.brokerName = brokerName;
    await this.setQueues(queues);
    await this.send(this.size);
  }

  async setQueues(queues: number, topic = this.topic): Promise<void> {
    const { topics } = this.connection.unwrap().admin();
    await topics.createOrUpdate({ topic, readQueueNums: queues, writeQueueNums: queues }, { brokerName: this.brokerName });
    this.queueCounts.set(topic, queues);
    await this.ledger.until(async () => (await topics.route(topic))?.queueDatas[0]?.readQueueNums === queues);
  }

  /** Spreads messages evenly over the queues. A new client knows added queues at once; a running one learns of them within 30 s. */
  async send(count: number, topic = this.topic): Promise<void> {
    const { brokerName } = this;
    const connection = new RocketMQConnection('producer', this.options);
    const queues = this.queueCounts.get(topic) ?? 0;
    const batchSize = Math.min(BATCH_MAX, Math.ceil(count / queues));
    try {
      const producer = await connection.producer();
      for (let batch = 0; batch * batchSize < count; batch += 1) {
        const numbers = Array.from({ length: Math.min(batchSize, count - batch * batchSize) }, () => this.ledger.nextNumber());
        const messages = numbers.map((number) => ({ topic, keys: `order-${number}`, body: String(number) }));
        await producer.sendBatch(messages, { queue: { topic, brokerName, queueId: batch % queues } });
      }
    } finally {
      await connection.close();
    }
  }

  /** Runs consumers until they have handled a part of the pile, 0 to 1. */
  consume(consumers: number, part: number): Promise<Measurement> {
    return this.measure(this.topic, consumers, (handled) => this.ledger.until(() => handled() >= this.size * part));
  }

  /** Moves the rest to a topic with a queue for each consumer, and runs these until every message is handled. The rate includes the move. */
  async moveAndConsume(consumers: number): Promise<Measurement> {
    await this.setQueues(consumers, this.wideTopic);
    return this.measure(this.wideTopic, consumers, async () => {
      const move = await movePileUp(this.connection.unwrap(), { group: this.topic, from: this.topic, to: this.wideTopic });
      await this.ledger.until(() => this.ledger.waiting === 0).finally(() => move.stop());
    });
  }

  /**
   * Makes a new pile in a topic with few queues, and runs consumers that share its messages until every one is handled.
   * @throws CallRefused with code 3, before anything is sent, when the broker cannot share messages
   */
  async shareAndConsume(consumers: number, queues: number, count: number): Promise<Measurement> {
    await this.setQueues(queues, this.sharedTopic);
    const run = () => this.ledger.until(() => this.ledger.waiting === 0);
    return this.measure(this.sharedTopic, consumers, run, () => this.send(count, this.sharedTopic));
  }

  async remove(): Promise<void> {
    try {
      for (const name of this.queueCounts.keys()) {
        const { topics, groups } = this.connection.unwrap().admin();
        for (const topic of [name, `%RETRY%${name}`]) await topics.delete(topic, 'all', { force: true });
        await groups.delete(name, { cleanOffset: true, force: true });
      }
    } finally {
      await this.connection.close();
    }
  }

  /** @param prepare runs when the consumers are ready, before the time starts */
  private async measure(
    topic: string,
    consumers: number,
    run: (handled: () => number) => Promise<void>,
    prepare?: () => Promise<void>,
  ): Promise<Measurement> {
    const isShared = topic === this.sharedTopic;
    const queues = this.queueCounts.get(topic) ?? 0;
    const group = new ConsumerGroup(this.options, topic, isShared ? 'message' : 'queue');
    const busy = new Set<number>();
    const handled = { pile: 0, newer: 0 };
    try {
      for (let member = 0; member < consumers; member += 1) {
        await group.addPaused((number) => {
          this.ledger.record(number);
          const isOfPile = isShared || number < this.size;
          handled[isOfPile ? 'pile' : 'newer'] += 1;
          if (isOfPile) busy.add(member);
        });
      }
      await this.ledger.until(() => group.isBalanced(queues));
      await prepare?.();
      const beganMs = performance.now();
      group.resume();
      await run(() => handled.pile);
      return { consumers, queues, busy: busy.size, perSecond: (handled.pile * 1000) / (performance.now() - beganMs), newer: handled.newer };
    } finally {
      await group.stop();
    }
  }
}
