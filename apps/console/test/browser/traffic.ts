import { type AdminClient, ClientInstance, type ClientOptions, type Producer, type PushConsumerOptions } from 'rocketmq-core/client';
import { expectSoon } from './viewer.js';

type Message = Parameters<Producer['send']>[0];
const timeoutMs = 30_000;

export const numbered = (prefix: string, count: number) => Array.from({ length: count }, (_, index) => `${prefix}-${index}`);

/** The application whose messages the console shows. Its topics have one queue, so their order is certain. */
export class Traffic {
  readonly client: ClientInstance;
  readonly admin: AdminClient;
  private readonly producer: Producer;

  constructor(options: ClientOptions) {
    this.client = new ClientInstance({ mqClientApiTimeoutMs: timeoutMs, pollNameServerIntervalMs: 1000, ...options });
    this.admin = this.client.admin();
    this.producer = this.client.producer({ group: 'checkout', sendMsgTimeoutMs: timeoutMs });
  }

  async start(): Promise<this> {
    await this.client.start();
    await this.producer.start();
    return this;
  }

  async createTopic(topic: string): Promise<void> {
    await this.admin.topics.createOrUpdate({ topic, readQueueNums: 1, writeQueueNums: 1 });
    await expectSoon(async () => (await this.admin.topics.route(topic)) !== undefined, true);
  }

  /** Sends a message for each key, and waits until the queue has the ones without a delay. @returns their ids */
  async send(topic: string, keys: readonly string[], fields: Partial<Message> = {}): Promise<string[]> {
    const results = [];
    for (const key of keys) results.push(await this.producer.send({ topic, keys: key, body: JSON.stringify({ id: key }), ...fields }));
    const { queueOffset } = results.at(-1)!;
    if (!fields.delayTimeLevel && !fields.delayMs)
      await expectSoon(async () => (await this.admin.topics.stats(topic))[0]![1].maxOffset > queueOffset, true);
    return results.map((result) => result.messageId);
  }

  async consume(group: string, subscriptions: Record<string, string>, onMessage: PushConsumerOptions['onMessage'] = () => undefined) {
    const consumer = this.client.pushConsumer({
      group,
      subscriptions: new Map(Object.entries(subscriptions)),
      consumeFromWhere: 'CONSUME_FROM_FIRST_OFFSET',
      persistConsumerOffsetIntervalMs: 500,
      rebalanceIntervalMs: 1000,
      onMessage,
    });
    await consumer.start();
    return consumer;
  }

  hasLag(group: string, topic: string, lag: number): Promise<void> {
    return expectSoon(() => this.admin.groups.lag(group, topic), lag);
  }

  hasDeadLetters(group: string, count: number): Promise<void> {
    return expectSoon(async () => (await this.client.deadLetters().list([group]))[0]?.messages, count);
  }

  /** Lets a group that shares messages fail twice on the only message of a new topic. The next attempt is an hour away. */
  async pauseSharedRetry(group: string, topic: string): Promise<void> {
    await this.createTopic(topic);
    await this.send(topic, ['hopeless']);
    await this.admin.groups.createOrUpdate({ groupName: group });
    const subscriptions = new Map([[topic, '*']]);
    const consumer = this.client.simpleConsumer({ group, subscriptions, consumeFromWhere: 'CONSUME_FROM_FIRST_OFFSET' });
    await consumer.start();
    for (const pauseMs of [1000, 3_600_000]) {
      let message;
      while (message === undefined) [message] = await consumer.receive({ maxMessages: 1 });
      await consumer.changeInvisibleTime(message, pauseMs);
    }
  }
}
