import { jest } from '@jest/globals';
import { Socket } from 'node:net';
import { ClientInstance, type ClientOptions, type OutgoingMessage, type PushConsumerOptions } from 'rocketmq-core/client';
import { eventually, nextMillisecond } from 'rocketmq-core/internal/testing';
import type { Story } from '../../src/api/index.js';
import { readStory } from '../../src/server/routes/story.js';
import type { Traffic } from '../browser/traffic.js';

interface Bed {
  readonly traffic: Traffic;
  readonly connection: ClientOptions;
}

/** The first retry follows after a second, and the second one after an hour. */
export const storyDelays = { messageDelayLevel: `1s 1s 1s${' 1h'.repeat(15)}` };

export const causedBy = (cause: string, root = cause) => ({ properties: { NEST_CAUSE_ID: cause, NEST_ROOT_ID: root } });
export const outline = ({ messages }: Story): string[] => messages.map(({ depth, keys }) => `${'-'.repeat(depth)}${keys.join()}`);

export async function sendOne(traffic: Traffic, topic: string, key: string, fields?: Partial<OutgoingMessage>): Promise<string> {
  if ((await traffic.admin.topics.route(topic)) === undefined) await traffic.createTopic(topic);
  return (await traffic.send(topic, [key], fields))[0]!;
}

/** Sends messages that are all older than the next one that the test sends. */
export async function sendMany({ client }: Traffic, topic: string, count: number, fields?: Partial<OutgoingMessage>): Promise<void> {
  const producer = client.producer({ group: 'bulk', sendMsgTimeoutMs: 30_000 });
  await producer.start();
  for (let sent = 0; sent < count; sent += 50)
    await producer.sendBatch(Array.from({ length: 50 }, () => ({ topic, body: 'x'.repeat(200), ...fields })));
  await producer.shutdown();
  await nextMillisecond();
}

async function costOf(connection: ClientOptions, idOrKey: string) {
  const connect = jest.spyOn(Socket.prototype, 'connect');
  const client = new ClientInstance(connection);
  const { call } = client.admin().messages as unknown as { call: object };
  const methods = Object.getPrototypeOf(call) as Record<'broker' | 'read' | 'nameServer', () => unknown>;
  const spies = (['broker', 'read', 'nameServer'] as const).map((name) => jest.spyOn(methods, name));
  try {
    const found = outline(await readStory(client, { idOrKey }));
    const bytes = (connect.mock.contexts as Socket[]).reduce((sum, socket) => sum + socket.bytesRead + socket.bytesWritten, 0);
    return { found, bytes, requests: spies.reduce((sum, spy) => sum + spy.mock.calls.length, 0) };
  } finally {
    for (const spy of [connect, ...spies]) spy.mockRestore();
    await client.shutdown();
  }
}

const storyOf = ({ client }: Traffic, idOrKey: string, handledAt?: number) => readStory(client, { idOrKey, handledAt });

/** @param hasIndex whether the broker indexes the roots */
export function storySearchTests(bed: () => Bed, hasIndex: boolean): void {
  const send = (topic: string, key: string, fields?: Partial<OutgoingMessage>) => sendOne(bed().traffic, topic, key, fields);
  const read = (idOrKey: string, handledAt?: number) => storyOf(bed().traffic, idOrKey, handledAt);

  it('costs the same when the store is ten times as large', async () => {
    const { traffic, connection } = bed();
    const order = await send('orders', 'first');
    await send('busy', 'effect', causedBy(order));
    await sendMany(traffic, 'busy', 500, causedBy('another'));
    await send('busy', 'end');
    const small = await costOf(connection, 'first');
    await sendMany(traffic, 'busy', 4500, causedBy('another'));
    await send('busy', 'end');
    const large = await costOf(connection, 'first');
    expect(large).toMatchObject({ found: ['first', '-effect'], requests: small.requests });
    expect(large.bytes).toBeLessThan(small.bytes * 1.05);
  });

  it('follows effects with other keys, including delayed ones, and leads from an effect to its causes', async () => {
    const order = await send('orders', 'order');
    const invoice = await send('invoices', 'invoice', causedBy(order));
    await send('mails', 'reminder', { ...causedBy(order), delayTimeLevel: 10 });
    const mail = await send('mails', 'mail', causedBy(invoice, order));
    const story = await read('order');
    expect(outline(story)).toEqual(['order', '-invoice', '--mail', '-reminder']);
    expect(story).toMatchObject({ truncated: false, unsearched: [], problems: [] });
    expect(story.messages[3]).toMatchObject({ topic: 'mails', absence: 'delayed' });
    expect((await read(mail)).messages).toMatchObject([{ isAncestor: true }, { isAncestor: true }, { depth: 2, isAncestor: false }]);
  });

  it('finds the effects of a backlog in a busy topic, or says what it has not read', async () => {
    const order = await send('orders', 'late');
    await sendMany(bed().traffic, 'busy', 500);
    await send('busy', 'other-key', causedBy(order));
    await sendMany(bed().traffic, 'busy', 200);
    await send('busy', 'late', causedBy(order));
    const whole = ['late', '-other-key', '-late'];
    const story = await read(order);
    expect([outline(story), story.unsearched.map(({ topic }) => topic)]).toEqual(hasIndex ? [whole, []] : [['late', '-late'], ['busy']]);
    const { items } = await bed().traffic.admin.messages.byKey('busy', 'other-key');
    expect(outline(await read(order, items[0]!.storeTimestamp))).toEqual(whole);
  });

  it('marks a missing cause, and keeps its effects below the root', async () => {
    await send('mails', 'orphan', causedBy('expired', await send('orders', 'old')));
    expect((await read('old')).messages).toMatchObject([{ missingCause: undefined }, { depth: 1, missingCause: 'expired' }]);
  });
}

export function storyStateTests(bed: () => Bed): void {
  it('shows how far each group has come, with its error', async () => {
    const { traffic } = bed();
    await sendOne(traffic, 'payments', 'payment');
    let isRepaired = false;
    const failure = { retry: true, reason: 'down' } as const;
    const listeners: Record<string, PushConsumerOptions['onMessage']> = {
      dead: () => (isRepaired ? undefined : { deadLetter: true, reason: 'refused' }),
      done: () => undefined,
      failing: () => failure,
      recovered: ({ reconsumeTimes }) => (reconsumeTimes === 0 ? failure : undefined),
    };
    for (const [group, listener] of Object.entries(listeners)) await traffic.consume(group, { payments: '*' }, listener);
    const subscriptions = new Map([['payments', '*']]);
    await traffic.client
      .pushConsumer({
        group: 'ordered',
        subscriptions,
        orderly: true,
        consumeFromWhere: 'CONSUME_FROM_FIRST_OFFSET',
        onMessage: () => failure,
      })
      .start();
    const states = async () =>
      (await storyOf(traffic, 'payment')).messages
        .flatMap(({ groups = [] }) => groups.map(({ group, state, reason = '-' }) => `${group} ${state} ${reason}`))
        .join(', ');
    const others = 'done consumed -, failing retrying down, ordered retrying down, recovered consumed down';
    const shows = (wanted: string) => eventually(wanted, states, (text) => text === wanted, { pauseMs: 300, timeoutMs: 45_000 });
    await shows(`dead dead-letter refused, ${others}`);
    isRepaired = true;
    await traffic.client.deadLetters().redrive('dead');
    await shows(`dead consumed refused, ${others}`);
  });
}
