import {
  type AdminClient,
  ClientInstance,
  type MessagePage,
  type OutgoingMessage,
  type Producer,
  type PushConsumerOptions,
  type QueueSelector,
  type ReceivedMessage,
  type SendResult,
} from '../../src/client/index.js';
import { eventually } from '../../testing/eventually.js';

/** The broker settings that the suites need. */
export const inspectedConf = { recallMessageEnable: true, transactionOpBatchInterval: 100, transactionCheckInterval: 3_600_000 };

export const bodiesOf = ({ items }: { readonly items: readonly ReceivedMessage[] }) => items.map(({ body }) => body.toString().trim());

/** Repeats a call until its result matches. */
export const settled = <T extends object>(ask: () => Promise<T>, expected: object): Promise<T> => {
  const checked = async () => {
    const result = await ask();
    expect(result).toMatchObject(expected);
    return result;
  };
  return eventually('the expected result', checked, () => true);
};

export async function allPages<T>(next: (cursor: string | undefined) => Promise<MessagePage<T>>): Promise<MessagePage<T>[]> {
  const pages: MessagePage<T>[] = [];
  do pages.push(await next(pages.at(-1)?.cursor));
  while (pages.at(-1)?.cursor !== undefined);
  return pages;
}

/** The clients that fill and inspect a cluster. */
export class Inspected {
  readonly admin: AdminClient;
  readonly producer: Producer;
  private readonly others: ClientInstance[] = [];

  private constructor(readonly client: ClientInstance) {
    this.admin = client.admin();
    this.producer = client.producer({ group: 'senders', sendMsgTimeoutMs: 20_000 });
  }

  static async start(namesrvAddr: string, namespace?: string): Promise<Inspected> {
    const inspected = new Inspected(new ClientInstance({ namesrvAddr, namespace }));
    await inspected.client.start();
    await inspected.producer.start();
    return inspected;
  }

  /** Creates a topic with three queues on each broker, and waits until they have the messages. */
  async fill(topic: string, messages: readonly Omit<OutgoingMessage, 'topic'>[] = []): Promise<SendResult[]> {
    const { topics, catalog, cluster } = this.admin;
    await topics.createOrUpdate({ topic, readQueueNums: 3, writeQueueNums: 3 }, 'all', { timeoutMs: 30_000 });
    const state = async () => {
      const { items } = await catalog.queues(topic);
      return { queues: items.length, stored: items.reduce((sum, { maxOffset }) => sum + maxOffset, 0) };
    };
    await settled(state, { queues: 3 * (await cluster.brokers()).length });
    const sent: SendResult[] = [];
    const selector: QueueSelector = (queues) => queues[sent.length % queues.length]!;
    for (const message of messages) sent.push(await this.producer.send({ topic, ...message }, { selector }));
    await settled(state, { stored: messages.length });
    return sent;
  }

  /** Starts a consumer in a new client. */
  async consume(
    group: string,
    subscriptions: Record<string, string>,
    onMessage: PushConsumerOptions['onMessage'] = () => undefined,
  ): Promise<ClientInstance> {
    const client = new ClientInstance({ namesrvAddr: this.client.namesrvAddresses.join(';') });
    this.others.push(client);
    await client.start();
    const options = { group, subscriptions: new Map(Object.entries(subscriptions)), onMessage, persistConsumerOffsetIntervalMs: 100 };
    await client.pushConsumer({ ...options, consumeFromWhere: 'CONSUME_FROM_FIRST_OFFSET' }).start();
    return client;
  }

  /** Sends one transaction for each state. Checks are answered with `unknown`. */
  async transact(topic: string, states: readonly ('commit' | 'rollback' | 'unknown')[]): Promise<SendResult[]> {
    const listener = {
      executeLocalTransaction: (_: unknown, state: (typeof states)[number]) => state,
      checkLocalTransaction: () => 'unknown' as const,
    };
    const producer = this.client.transactionProducer({
      group: `${topic}-tx`,
      topics: [topic],
      listeners: { listener },
      sendMsgTimeoutMs: 20_000,
    });
    await producer.start();
    const sent: SendResult[] = [];
    for (const state of states) sent.push(await producer.sendInTransaction({ topic, body: state }, state));
    return sent;
  }

  async stop(): Promise<void> {
    await Promise.all([this.client, ...this.others].map((client) => client.shutdown(1000)));
  }
}
