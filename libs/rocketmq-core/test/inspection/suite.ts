import type { BrowseOptions, MessagePage, ReceivedMessage, SendResult } from '../../src/client/index.js';
import { allPages, bodiesOf, Inspected, settled } from './inspected.js';

const HOUR_MS = 3_600_000;
const numbers = Array.from({ length: 100 }, (_, n) => n);
const newest = (isChosen: (n: number) => boolean = () => true) =>
  numbers
    .filter(isChosen)
    .map((n) => `订单 ${n}`)
    .reverse();
const row = (fields: object): unknown => expect.objectContaining(fields);

/** A cluster whose topic `orders` has a hundred messages. */
interface Scene {
  readonly world: Inspected;
  readonly sent: readonly SendResult[];
  readonly browse: (options?: BrowseOptions) => Promise<MessagePage<ReceivedMessage>>;
}
type Check = (title: string, body: (scene: Scene) => Promise<void>) => void;

/** What the admin client must find out about one broker with `inspectedConf`, ours or Apache's. */
export function inspectionSuite(nameServers: () => string): void {
  let world: Inspected;
  let sent: SendResult[];
  const browse = (options: BrowseOptions = {}) => world.admin.messages.browse('orders', { limit: 1024, ...options });
  const check: Check = (title, body) => it(title, () => body({ world, sent, browse }));

  beforeAll(async () => {
    world = await Inspected.start(nameServers());
    // Bodies of 8,000 bytes are compressed. The keys Aa and BB have the same hash.
    const order = (n: number) => ({
      body: `订单 ${n}`.padEnd(n % 7 === 0 ? 8000 : 0),
      tags: `t${n % 10}`,
      keys: [`k${n}`, n < 3 ? 'Aa' : 'BB'].slice(0, n < 6 ? 2 : 1),
    });
    sent = await world.fill('orders', numbers.map(order));
  });
  afterAll(() => world.stop());

  catalogChecks(check);
  scanChecks(check);
  lookupChecks(check);
  offsetChecks(check);
  memberChecks(check);
  consumptionChecks(check);
  waitingChecks(check);
}

function catalogChecks(check: Check): void {
  check('reads the figures and settings of servers', async ({ world }) => {
    const { cluster } = world.admin;
    const { items } = await settled(() => cluster.status(), { items: [{ role: 'master', brokerId: 0 }], failures: [] });
    const broker = items[0]!;
    expect(broker.version).toMatch(/^(V5_5_1|rocketmq-core-)/);
    expect(broker.putTotal).toBeGreaterThanOrEqual(100);
    for (const value of [broker.diskFreeBytes, broker.diskUsedRatio, broker.commitLogBytes, broker.bootTimestamp, broker.earliestMessageAt])
      expect(value).toBeGreaterThan(0);
    expect((await cluster.settings(broker.address)).get('recallMessageEnable')).toBe('true');
    expect((await cluster.nameServerSettings(world.client.namesrvAddresses[0]!)).get('orderMessageEnable')).toBe('false');
  });

  check('lists topics and groups, and marks those of the system', async ({ world, sent }) => {
    const { items } = await world.admin.catalog.topics();
    expect(items).toContainEqual(row({ topic: 'orders', kind: 'normal', readQueues: 3, writeQueues: 3 }));
    for (const topic of ['TBW102', 'DefaultCluster', 'DefaultCluster_REPLY_TOPIC', sent[0]!.queue.brokerName])
      expect(items).toContainEqual(row({ topic, kind: 'system' }));
    expect((await world.admin.catalog.groups()).items).toContainEqual(row({ group: 'TOOLS_CONSUMER', isSystem: true }));
  });

  check('shows an attribute of a topic until it is removed', async ({ world }) => {
    const { catalog, topics } = world.admin;
    const typeAfter = async (name: string, value: string) => {
      await topics.createOrUpdate({ topic: 'typed', attributes: new Map([[name, value]]) }, 'all', { timeoutMs: 30_000 });
      return (await catalog.topics()).items.find(({ topic }) => topic === 'typed')?.brokers[0]?.config.attributes.get('message.type');
    };
    expect(await typeAfter('+message.type', 'FIFO')).toBe('FIFO');
    expect(await typeAfter('-message.type', '')).toBeUndefined();
  });
}

function scanChecks(check: Check): void {
  check('pages through all queues newest first, without a trace at the broker', async ({ world, browse }) => {
    const { catalog, members, offsets, topics } = world.admin;
    const groups = await catalog.groups();
    const pages = await allPages((cursor) => browse({ limit: 25, cursor }));
    expect(pages.flatMap(bodiesOf)).toEqual(newest());
    expect(pages.map(({ ended }) => ended)).toEqual(['limit', 'limit', 'limit', 'all']);
    expect(await members.ofGroup('absent')).toMatchObject({ items: [], failures: [] });
    expect(await catalog.progress('absent')).toMatchObject({ items: [], failures: [] });
    expect(await offsets.previewReset('absent', 'orders')).toMatchObject({ skipped: 100 });
    expect(await catalog.groups()).toEqual(groups);
    expect(await topics.groups('orders')).toEqual([]);
  });

  check('selects by tag, key, text, queue and time', async ({ sent, browse }) => {
    expect(bodiesOf(await browse({ tag: 't3' }))).toEqual(newest((n) => n % 10 === 3));
    expect(bodiesOf(await browse({ key: 'k4' }))).toEqual(['订单 4']);
    expect(bodiesOf(await browse({ text: '单 7', tag: 't7' }))).toEqual(['订单 77', '订单 7']);
    const { queue } = sent[0]!;
    expect(bodiesOf(await browse({ queue }))).toEqual(newest((n) => sent[n]?.queue.queueId === queue.queueId));
    const times = (await browse()).items.map(({ storeTimestamp }) => storeTimestamp).reverse();
    const [begin, end] = [times[30]!, times[60]!];
    const period = await browse({ begin, end });
    expect(bodiesOf(period)).toEqual(newest((n) => times[n]! >= begin && times[n]! <= end));
    expect(period.scanned).toBeLessThanOrEqual(period.items.length + 3);
    for (const outside of [{ end: times[0]! - 1 }, { begin: times[99]! + 1 }])
      expect(await browse(outside)).toMatchObject({ items: [], failures: [] });
  });

  check('stops at the scan limit and continues there', async ({ browse }) => {
    const pages = await allPages((cursor) => browse({ key: 'k1', scanMax: 60, cursor }));
    expect(pages).toMatchObject([
      { ended: 'scan-limit', scanned: 60, items: [] },
      { ended: 'all', scanned: 40 },
    ]);
    expect(pages.flatMap(bodiesOf)).toEqual(['订单 1']);
  });
}

function lookupChecks(check: Check): void {
  check('finds a message by key, by both ids and by offset', async ({ world, sent }) => {
    const { messages } = world.admin;
    const { messageId, offsetMessageId, queue, queueOffset } = sent[7]!;
    expect(bodiesOf(await messages.byKey('orders', 'Aa'))).toEqual(newest((n) => n < 3));
    const message = await messages.at(queue, queueOffset);
    expect(message?.messageId).toBe(messageId);
    const instant = { begin: message?.storeTimestamp, end: message?.storeTimestamp };
    expect(bodiesOf(await messages.byKey('orders', 'k7', instant))).toEqual(['订单 7']);
    expect(bodiesOf(await messages.byId(offsetMessageId))).toEqual(['订单 7']);
    for (const id of [messageId, offsetMessageId])
      expect((await messages.byId(id, { topic: 'orders' })).items.map((found) => found.queue)).toEqual([queue]);
    const nothing = { items: [], failures: [] };
    expect(await messages.byId(`${offsetMessageId.slice(0, -10)}7F00000000`)).toEqual(nothing);
    expect(await messages.byId('unknown', { topic: 'orders' })).toEqual(nothing);
    expect(await messages.browse('absent')).toMatchObject(nothing);
    expect(await messages.at(queue, 1000)).toBeUndefined();
  });
}

function offsetChecks(check: Check): void {
  check('reports the lag of all groups, and previews what a reset then does', async ({ world }) => {
    const { catalog, groups, messages, offsets } = world.admin;
    await world.fill(
      'lagging',
      numbers.slice(0, 12).map((n) => ({ body: `${n}` })),
    );
    await groups.createOrUpdate({ groupName: 'slow' });
    const queues = (await catalog.queues('lagging')).items.map(({ queue }) => queue);
    await offsets.commit('slow', queues[0]!, 1);
    await offsets.commit('slow', queues[1]!, 9);
    expect((await catalog.lags()).items).toContainEqual(row({ group: 'slow', lag: 7, topics: [{ topic: 'lagging', lag: 7 }] }));
    expect((await catalog.progress('slow')).items.map((one) => one.offsets.consumerOffset)).toEqual([1, 9, 0]);
    expect(await offsets.previewReset('slow', 'lagging')).toMatchObject({ repeated: 0, skipped: 7 });
    expect(await offsets.previewReset('slow', 'lagging', { to: 0 })).toMatchObject({ repeated: 5, skipped: 0 });
    expect(await offsets.previewReset('slow', 'lagging', { queue: queues[0]!, offset: 3 })).toMatchObject({
      items: [{ current: 1 }],
      skipped: 2,
    });
    await expect(offsets.previewReset('slow', 'lagging', { queue: queues[0]!, offset: 9 })).rejects.toMatchObject({ field: 'offset' });
    const to = (await messages.browse('lagging')).items[5]!.storeTimestamp;
    const { items } = await offsets.previewReset('slow', 'lagging', { to });
    expect(new Set(await offsets.reset('slow', 'lagging', { to, direction: 'both' }))).toEqual(
      new Set(items.map(({ queue, target }) => [queue, target])),
    );
  });
}

function memberChecks(check: Check): void {
  check('marks members that contradict each other', async ({ world }) => {
    await world.fill('shared');
    await world.fill('extra');
    const members = () => world.admin.members.ofGroup('mixed');
    const alike = [await world.consume('mixed', { shared: 'a||b' }), await world.consume('mixed', { shared: 'b || a' })];
    const clientIds = alike.map(({ clientId }) => clientId).sort();
    const report = { subscriptions: [{ topic: 'shared', type: 'TAG', expression: 'a || b' }], isOrderly: false };
    await settled(members, { items: clientIds.map((clientId) => ({ clientId, report })), conflicts: [], messageModel: 'CLUSTERING' });
    const odd = [(await world.consume('mixed', { shared: 'c', extra: '*' })).clientId];
    await settled(members, {
      conflicts: [
        {
          topic: 'extra',
          variants: [
            { expression: undefined, clientIds },
            { expression: '*', clientIds: odd },
          ],
        },
        {
          topic: 'shared',
          variants: [
            { expression: 'a || b', clientIds },
            { expression: 'c', clientIds: odd },
          ],
        },
      ],
    });
  });

  check('marks the producers that sent to a topic', async ({ world, browse }) => {
    await world.fill('unused');
    const senders = async (topic: string) =>
      (await world.admin.members.producersOf(topic)).items.filter(({ group }) => group === 'senders');
    await settled(() => senders('orders'), [{ clientId: world.client.clientId, lastSentAt: (await browse()).items[0]!.storeTimestamp }]);
    expect(await senders('unused')).toMatchObject([{ lastSentAt: undefined }]);
  });
}

function consumptionChecks(check: Check): void {
  check('says what each group did with a message', async ({ world }) => {
    const { groups, messages, offsets } = world.admin;
    await world.fill('tracked', [{ body: 'x', tags: 'a' }]);
    const message = (await messages.browse('tracked')).items[0]!;
    await groups.createOrUpdate({ groupName: 'away' });
    await offsets.commit('away', message.queue, 0);
    await world.consume('done', { tracked: 'a' });
    await world.consume('failing', { tracked: '*' }, () => ({ retry: true, delayLevel: 18 }));
    await world.consume('hopeless', { tracked: '*' }, () => ({ deadLetter: true, reason: 'no' }));
    await world.consume('picky', { tracked: 'b' });
    await settled(
      () => messages.consumption(message),
      [
        { group: 'away', state: 'pending', isOnline: false, trackType: 'NOT_ONLINE' },
        { group: 'done', state: 'consumed', retries: 0, trackType: 'CONSUMED' },
        { group: 'failing', state: 'retried', retries: 1 },
        { group: 'hopeless', state: 'dead-letter' },
        { group: 'picky', state: 'filtered', trackType: 'CONSUMED_BUT_FILTERED' },
      ],
    );
  });

  check('counts dead letters by reason, and selects them by text', async ({ world }) => {
    await world.fill(
      'poison',
      ['stock 1', 'card 2', 'stock 3'].map((body) => ({ body })),
    );
    await world.consume('dying', { poison: '*' }, ({ body }: ReceivedMessage) => ({
      deadLetter: true,
      reason: body.toString().slice(0, -2),
    }));
    const letters = world.client.deadLetters();
    const items = [
      { reason: 'stock', originTopic: 'poison', count: 2 },
      { reason: 'card', count: 1 },
    ];
    await settled(() => letters.reasons('dying'), { items, scanned: 3, isComplete: true });
    expect(await letters.reasons('dying', { scanMax: 2 })).toMatchObject({ scanned: 2, isComplete: false });
    expect((await letters.counts()).items).toContainEqual(row({ group: 'dying', messages: 3, pending: 3 }));
    expect(await letters.browse('dying', { text: '2' })).toMatchObject({ items: [{ reason: 'card' }] });
    expect(await letters.redrive('dying', { text: 'stock', dryRun: true })).toMatchObject({ redriven: 2, left: 1 });
  });
}

function waitingChecks(check: Check): void {
  check('lists delayed messages, without delivered and recalled ones', async ({ world }) => {
    const { admin, producer } = world;
    const topic = 'later';
    const keys = ['job'];
    await world.fill(topic);
    const deliverAt = Math.ceil(Date.now() / 1000) * 1000 + HOUR_MS;
    await producer.send({ topic, body: 'delivered', delayTimeLevel: 1, keys });
    await producer.send({ topic, body: 'delivered', delayMs: 1000, keys });
    await producer.send({ topic, body: 'level', delayTimeLevel: 17, keys });
    const timed = await producer.send({ topic, body: 'timer', deliverAt, keys });
    await producer.recall(topic, (await producer.send({ topic, body: 'recalled', deliverAt, keys })).recallHandle!);
    const list = async () => (await allPages((cursor) => admin.delayed.list({ topic, cursor, scanMax: 1 }))).flatMap(({ items }) => items);
    const [timer, level] = await settled(list, [
      { topic, dueAt: deliverAt, level: undefined },
      { topic, level: 17 },
    ]);
    expect(timer?.message.messageId).toBe(timed.messageId);
    expect(level!.dueAt - level!.message.storeTimestamp).toBe(HOUR_MS);
    expect(bodiesOf(await admin.messages.byId(timed.messageId, { topic }))).toEqual(['timer']);
    const { items } = await settled(() => admin.delayed.counts(), { items: [{ timers: [{ topic, waiting: 1 }] }] });
    expect(items[0]?.levels).toContainEqual({ level: 17, delayMs: HOUR_MS, waiting: 1 });
    const find = async () => {
      const { items: found, notices = [] } = await admin.messages.find('job', [topic], { withDelayed: true });
      return {
        bodies: found.map(({ body, queue }) => (queue.topic === topic ? body.toString() : `waiting ${body.toString()}`)).sort(),
        notices,
      };
    };
    await settled(find, { bodies: ['delivered', 'delivered', 'waiting level', 'waiting timer'], notices: [] });
  });

  check('lists open transactions, without ended ones', async ({ world }) => {
    const { transactions } = world.admin;
    await world.fill('paying');
    const [, open] = await world.transact('paying', ['commit', 'unknown', 'rollback']);
    const items = [{ topic: 'paying', producerGroup: 'paying-tx', transactionId: open?.messageId, checks: 0 }];
    await settled(() => transactions.open(), { items, failures: [] });
    expect(await transactions.open({ topic: 'orders' })).toMatchObject({ items: [] });
    expect(await transactions.givenUp()).toMatchObject({ items: [], failures: [] });
  });
}

export const givingUpConf = { transactionCheckInterval: 100, transactionTimeOut: 1, transactionCheckMax: 3 };

/** For a broker with `givingUpConf`. */
export async function followGivenUpTransaction(world: Inspected): Promise<void> {
  const { transactions } = world.admin;
  await world.fill('undecided');
  const [sent] = await world.transact('undecided', ['unknown']);
  await settled(() => transactions.givenUp(), { items: [{ topic: 'undecided', transactionId: sent?.messageId, checks: 3 }] });
  await settled(() => transactions.open(), { items: [], failures: [] });
}
