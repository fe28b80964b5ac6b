import {
  ClientInstance,
  type ClientOptions,
  type PushConsumerOptions,
  type ReceivedMessage,
  type SimpleConsumer,
  type SimpleConsumerOptions,
} from '../../src/client/index.js';
import { eventually } from '../../testing/eventually.js';
import { Inbox } from './cluster.js';

export const textOf = ({ body }: ReceivedMessage): string => body.toString();
export const numbered = (count: number, prefix = 'm'): string[] => Array.from({ length: count }, (_, at) => `${prefix}${at}`);

const PATIENCE_MS = 20_000;

/** A topic and a group of one name, with the clients that use them. */
export class SharingScene {
  private readonly clients: ClientInstance[] = [];
  private own: ClientInstance | undefined;

  constructor(
    private readonly options: ClientOptions,
    readonly name: string,
  ) {}

  get admin() {
    return this.ownClient.admin();
  }

  async start(queueCount = 4): Promise<this> {
    this.own = await this.client();
    const { topics } = this.admin;
    await topics.createOrUpdate({ topic: this.name, readQueueNums: queueCount, writeQueueNums: queueCount }, 'all', { timeoutMs: 60_000 });
    // Apache's brokers register a topic after their answer.
    await eventually(async () => (await topics.route(this.name)) !== undefined);
    return this;
  }

  async client(more: Partial<ClientOptions> = {}): Promise<ClientInstance> {
    const client = new ClientInstance({ mqClientApiTimeoutMs: PATIENCE_MS, ...this.options, ...more });
    this.clients.push(client);
    await client.start();
    return client;
  }

  clientWithId(clientId: string): ClientInstance {
    return this.clients.find((client) => client.clientId === clientId)!;
  }

  /** Sends one message after the other: to the queues in turn, or with a sharding key to one of them. */
  async send(bodies: readonly string[], { tags, shardingKey }: { readonly tags?: string; readonly shardingKey?: string } = {}) {
    const producer = this.ownClient.producer({ group: this.name, sendMsgTimeoutMs: PATIENCE_MS });
    await producer.start();
    for (const body of bodies) await producer.send({ topic: this.name, body, tags }, shardingKey === undefined ? {} : { shardingKey });
    await producer.shutdown();
  }

  /** Starts a member of the group on a client of its own. */
  async member(options: Partial<PushConsumerOptions>, client?: Partial<ClientOptions>) {
    const consumer = (await this.client(client)).pushConsumer({ ...this.subscriber, loadBalancing: 'message', ...options });
    await consumer.start();
    return consumer;
  }

  async simple(options: Partial<SimpleConsumerOptions> = {}): Promise<SimpleConsumer> {
    const consumer = (await this.client()).simpleConsumer({ ...this.subscriber, ...options });
    await consumer.start();
    return consumer;
  }

  /** Resolves with the dead letters of the group when there are this many. */
  async deadLetters(count: number) {
    const peek = () => this.ownClient.deadLetters().peek(this.name);
    return (await eventually(`${count} dead letters`, peek, ({ letters }) => letters.length >= count)).letters;
  }

  redrive() {
    return this.ownClient.deadLetters().redrive(this.name);
  }

  async stop(): Promise<void> {
    await Promise.all(this.clients.map((client) => client.shutdown(1000)));
  }

  private get subscriber() {
    return { group: this.name, subscriptions: new Map([[this.name, '*']]), consumeFromWhere: 'CONSUME_FROM_FIRST_OFFSET' } as const;
  }

  private get ownClient(): ClientInstance {
    if (this.own === undefined) throw new Error('the scene was not started');
    return this.own;
  }
}

export async function receiveAll(consumer: SimpleConsumer, count: number): Promise<ReceivedMessage[]> {
  const messages: ReceivedMessage[] = [];
  while (messages.length < count) messages.push(...(await consumer.receive({ maxMessages: count - messages.length })));
  return messages;
}

/** So long that no message comes again by itself, however slow the machine is. */
const lasting = { invisibleTimeMs: 600_000 };

async function receivesAndGivesUp(scene: SharingScene): Promise<void> {
  await scene.send(['skipped'], { tags: 'other' });
  // `Aa` and `BB` have the same hash code, by which brokers filter.
  await scene.send(['same hash'], { tags: 'BB' });
  await scene.send(['good', 'bad'], { tags: 'Aa' });
  const consumer = await scene.simple({ ...lasting, subscriptions: new Map([[scene.name, 'Aa']]), maxReconsumeTimes: 2 });
  const received = await receiveAll(consumer, 2);
  expect(received.map(textOf).sort()).toEqual(['bad', 'good']);
  const named = (text: string) => received.find((message) => textOf(message) === text) as ReceivedMessage;
  await consumer.ack(named('good'));
  let bad = named('bad');
  const { messageId } = bad;
  for (const reconsumeTimes of [1, 2]) {
    await consumer.changeInvisibleTime(bad, 0);
    [bad] = (await receiveAll(consumer, 1)) as [ReceivedMessage];
    expect(bad).toMatchObject({ messageId, topic: scene.name, reconsumeTimes, queue: { topic: `%RETRY%${scene.name}_${scene.name}` } });
  }
  await consumer.changeInvisibleTime(bad, 0);
  const further = receiveAll(consumer, 1).catch(() => []);
  expect(await scene.deadLetters(1)).toMatchObject([{ originTopic: scene.name, message: { messageId } }]);
  await consumer.shutdown();
  expect(await further).toEqual([]);
}

async function retriesAndGivesUp(scene: SharingScene): Promise<void> {
  const calls = new Inbox<string>();
  await scene.member({
    ...lasting,
    maxReconsumeTimes: 1,
    onMessage: (message, { attempt }) => {
      const text = textOf(message);
      calls.add(`${text} ${attempt} ${message.topic}`);
      if (text === 'rejected') return { deadLetter: true, reason: 'no such order' };
      return { retry: text === 'poison' || (text === 'flaky' && attempt === 1), delayMs: 100 };
    },
  });
  await scene.send(['good', 'flaky', 'poison', 'rejected']);
  const letters = await scene.deadLetters(2);
  expect(letters.map(({ message, originTopic, reason }) => [textOf(message), originTopic, reason]).sort()).toEqual([
    ['poison', scene.name, expect.stringContaining('gave no reason')],
    ['rejected', scene.name, 'no such order'],
  ]);
  const expected = ['flaky 1', 'flaky 2', 'good 1', 'poison 1', 'poison 2', 'rejected 1'];
  expect([...(await calls.until(6))].sort()).toEqual(expected.map((call) => `${call} ${scene.name}`));
}

async function keepsOrder(scene: SharingScene): Promise<void> {
  const keys = ['a', 'b', 'c'];
  const handled = new Inbox<string>();
  const onMessage: PushConsumerOptions['onMessage'] = (message, { attempt }) => {
    if (textOf(message) === 'a3' && attempt === 1) return { retry: true, delayMs: 50 };
    handled.add(textOf(message));
    return undefined;
  };
  for (const key of keys) await scene.send(numbered(10, key), { shardingKey: key });
  await Promise.all([1, 2].map(() => scene.member({ ...lasting, orderly: true, pullBatchSize: 4, onMessage })));
  const all = await handled.until(30);
  for (const key of keys) expect(all.filter((text) => text.startsWith(key))).toEqual(numbered(10, key));
  await eventually(async () => (await scene.admin.groups.lag(scene.name, scene.name)) === 0);
}

async function handsBackAtShutdown(scene: SharingScene): Promise<void> {
  await scene.send(numbered(3), { shardingKey: 'one' });
  const batch = { consumeMessageBatchMaxSize: 10, consumeMessageBatchWaitMs: 600_000 };
  const leaving = await scene.member({ ...lasting, ...batch, onBatch: () => undefined });
  await eventually(() => leaving.runningInfo().mqPopTable[0]?.[1].waitAckCount === 3);
  await leaving.shutdown();
  const calls = new Inbox<string>();
  await scene.member({ ...lasting, onMessage: (message, { attempt }) => calls.add(`${textOf(message)} ${attempt}`) });
  expect([...(await calls.until(3))].sort()).toEqual(['m0 1', 'm1 1', 'm2 1']);
}

async function resendsDeadLetters(scene: SharingScene): Promise<void> {
  const options = { ...lasting, maxReconsumeTimes: 0 };
  const giveUp = async (consumer: SimpleConsumer, message: ReceivedMessage, count: number) => {
    await consumer.changeInvisibleTime(message, 0);
    const waiting = new AbortController();
    const further = consumer.receive({ timeoutMs: 60_000, signal: waiting.signal }).catch(() => []);
    await scene.deadLetters(count);
    waiting.abort();
    await further;
  };
  const receiveResent = async (consumer: SimpleConsumer) => {
    const [message] = (await receiveAll(consumer, 1)) as [ReceivedMessage];
    expect([textOf(message), message.topic, message.reconsumeTimes]).toEqual(['bad', scene.name, 0]);
    return message;
  };
  await scene.send(['bad']);
  const first = await scene.simple(options);
  await giveUp(first, await receiveResent(first), 1);
  expect(await scene.redrive()).toMatchObject({ redriven: 1, ended: 'all' });
  await giveUp(first, await receiveResent(first), 2);

  // Without a connected member the group looks like one behind Apache's proxy.
  await first.shutdown();
  expect(await scene.redrive()).toMatchObject({ redriven: 1, ended: 'all' });
  await receiveResent(await scene.simple(options));
}

async function letsKeysPass(scene: SharingScene): Promise<void> {
  // Both keys have the same hash code, and so the same queue.
  await scene.send(numbered(2, 'a'), { shardingKey: 'Aa' });
  await scene.send(numbered(3, 'b'), { shardingKey: 'BB' });
  await eventually(async () => (await scene.admin.topics.stats(scene.name)).some(([, { maxOffset }]) => maxOffset === 5));
  const done = new Inbox<string>();
  const onMessage = (message: ReceivedMessage) =>
    textOf(message) === 'a0' && done.items.length < 3 ? { retry: true } : done.add(textOf(message));
  await scene.member({ loadBalancing: 'queue', orderly: true, orderBy: 'key', onMessage });
  await done.until(5);
  await scene.send(['b3'], { shardingKey: 'BB' });
  expect(await done.until(6)).toEqual(['b0', 'b1', 'b2', 'a0', 'a1', 'b3']);
}

/** What holds on every broker that serves POP. Each scene has a topic and a group of its own, so all may run at once. */
export const sharingScenes: readonly { readonly title: string; readonly play: (client: ClientOptions) => Promise<void> }[] = (
  [
    ['a simple consumer filters, acknowledges, gets a message again and gives it up', receivesAndGivesUp, undefined],
    ['a listener has its retries and dead letters', retriesAndGivesUp, undefined],
    ['a listener has its retries and dead letters in a namespace', retriesAndGivesUp, 'tenant'],
    ['two ordered members keep the order of each queue through a failure', keepsOrder, undefined],
    ['a shutdown hands waiting messages back without counting an attempt', handsBackAtShutdown, undefined],
    ['resent dead letters reach a group that only pops', resendsDeadLetters, undefined],
    ['resent dead letters reach a group that only pops in a namespace', resendsDeadLetters, 'tenant'],
    ['other keys of a locked queue pass one that fails', letsKeysPass, undefined],
  ] as const
).map(([title, play, namespace], at) => ({
  title,
  play: async (client) => {
    const scene = new SharingScene({ ...client, ...(namespace && { namespace }) }, `sharing${at}`);
    try {
      await play(await scene.start());
    } finally {
      await scene.stop();
    }
  },
}));
