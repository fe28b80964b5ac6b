import {
  type ClientInstance,
  type ConsumeResult,
  type DeadLetter,
  isInvalidInput,
  isOperationFailed,
  type Producer,
  type PushConsumerOptions,
  type ReceivedMessage,
} from '../../src/client/index.js';
import { DefaultReason } from '../../src/protocol/index.js';
import { eventually } from '../../testing/eventually.js';
import { Cluster, Inbox } from './cluster.js';
import { SimulatedCluster } from './simulated-cluster.js';

const bodyOf = ({ message }: DeadLetter) => message.body.toString();
const numbered = (count: number) => Array.from({ length: count }, (_, at) => `m${at}`);

describe('dead letters', () => {
  let cluster: Cluster;
  let client: ClientInstance;
  let producer: Producer;
  let inbox: Inbox<ReceivedMessage>;
  let failing: boolean;

  beforeEach(async () => {
    cluster = await Cluster.start(['broker-a'], { messageDelayLevel: '1s 1s 1s', updateBrokerConfigEnable: true });
    client = await cluster.client();
    producer = client.producer({ group: 'P' });
    await producer.start();
    inbox = new Inbox();
    failing = true;
  });
  afterEach(() => cluster.stop());

  async function consume(group = 'G', more: Partial<PushConsumerOptions> = {}) {
    const consumer = client.pushConsumer({
      group,
      subscriptions: new Map([['T', '*']]),
      consumeFromWhere: 'CONSUME_FROM_FIRST_OFFSET',
      onMessage: (message) => {
        if (failing) return { deadLetter: true, reason: `no\u0001t today ${message.tags ?? ''}`.trim() };
        inbox.add(message);
        return undefined;
      },
      ...more,
    });
    await consumer.start();
    return consumer;
  }

  /** Dead letters with the tags A and B in turn. */
  async function die(count: number, group = 'G'): Promise<void> {
    for (const [at, body] of numbered(count).entries()) {
      await producer.send(
        { topic: 'T', body, tags: at % 2 === 0 ? 'A' : 'B', keys: [`k${at}`], properties: { own: body } },
        { shardingKey: 'one' },
      );
    }
    await eventually(async () => (await client.deadLetters().list([group]))[0]?.messages === count);
    failing = false;
  }

  it('lists them by group, and shows them page by page with where they come from and why they died', async () => {
    await consume();
    await die(5);
    const letters = client.deadLetters();
    expect(await letters.list()).toEqual([{ group: 'G', topic: '%DLQ%G', messages: 5, pending: 5, lastAt: expect.any(Number) as unknown }]);
    expect(await letters.list(['G', 'nobody'])).toMatchObject([
      { group: 'G', messages: 5 },
      { group: 'nobody', messages: 0, pending: 0, lastAt: undefined },
    ]);

    const first = await letters.peek('G', { limit: 3 });
    const rest = await letters.peek('G', { limit: 3, ...(first.next && { from: first.next }) });
    expect([first.letters.map(bodyOf), rest.letters.map(bodyOf), rest.next]).toEqual([['m0', 'm1', 'm2'], ['m3', 'm4'], undefined]);
    expect(first.letters[1]).toMatchObject({
      group: 'G',
      originTopic: 'T',
      reason: 'no t today B',
      redrivenFrom: undefined,
      place: { brokerName: 'broker-a', queueId: 0, queueOffset: 1 },
    });
    expect(first.letters[1]?.message).toMatchObject({ tags: 'B', keys: ['k1'], reconsumeTimes: 1 });
    expect((await letters.peek('nobody')).letters).toEqual([]);
  });

  it('sends them to the group that failed, once, with their ids and all that they carried', async () => {
    await consume();
    const others = new Inbox<ReceivedMessage>();
    await consume('other', { onMessage: (message) => others.add(message) });
    await die(3);
    await others.until(3);
    const letters = client.deadLetters();
    const before = (await letters.peek('G')).letters.map(({ message }) => message.messageId);
    expect(await letters.redrive('G')).toEqual({ seen: 3, redriven: 3, left: 0, unroutable: 0, ended: 'all' });
    const again = [...(await inbox.until(3))].sort((a, b) => a.body.compare(b.body));
    expect(again.map(({ messageId }) => messageId)).toEqual(before);
    expect(again[1]).toMatchObject({ topic: 'T', tags: 'B', keys: ['k1'], reconsumeTimes: 0 });
    expect([again[1]?.properties.get('own'), again[1]?.properties.get('deadLetterReason')]).toEqual(['m1', undefined]);
    expect(again[1]?.properties.get('redrivenFrom')).toBe('%DLQ%G@broker-a:0:1');
    expect(others.items).toHaveLength(3);
    expect(await letters.list(['G'])).toMatchObject([{ messages: 3, pending: 0 }]);
    expect(await client.deadLetters().redrive('G')).toMatchObject({ seen: 0, redriven: 0, ended: 'all' });
  });

  it('sends them to the topic, where every group gets them', async () => {
    await consume();
    const others = new Inbox<ReceivedMessage>();
    await consume('other', { onMessage: (message) => others.add(message) });
    await die(2);
    expect(await client.deadLetters().redrive('G', { to: 'topic' })).toMatchObject({ redriven: 2, ended: 'all' });
    const [again] = await inbox.until(2);
    await others.until(4);
    expect(again?.queue.topic).toBe('T');
    expect(again?.properties.has('RETRY_TOPIC')).toBe(false);
  });

  it.each<[string, ConsumeResult, Partial<PushConsumerOptions>]>([
    ['rejects it', { deadLetter: true }, {}],
    ['fails too often', { retry: true }, { maxReconsumeTimes: 1 }],
  ])('knows where one was sent first whose own listener %s', async (_what, failure, more) => {
    await consume();
    const repaired = new Inbox<ReceivedMessage>();
    const repair = (message: ReceivedMessage) => (failing ? failure : repaired.add(message));
    await consume('repair', { subscriptions: new Map([['%DLQ%G', '*']]), onMessage: repair, ...more });
    await producer.send({ topic: 'T', body: 'm0' });
    const letters = client.deadLetters();
    await eventually(async () => (await letters.list(['repair']))[0]?.messages === 1);
    failing = false;
    expect((await letters.peek('repair')).letters).toMatchObject([{ originTopic: 'T' }]);
    expect(await letters.redrive('repair')).toMatchObject({ redriven: 1 });
    expect((await repaired.until(1))[0]?.topic).toBe('%DLQ%G');
    expect(await letters.redrive('repair', { from: 'first', to: 'topic' })).toMatchObject({ redriven: 1 });
    const [again] = await inbox.until(1);
    expect([again?.topic, again?.properties.has('deadLetterOrigin')]).toEqual(['T', false]);
    expect(await letters.redrive('G')).toMatchObject({ seen: 1, unroutable: 0 });
  });

  it('chooses by tag, by key and by a function, counts what it would do, and keeps each progress apart', async () => {
    await consume();
    await die(5);
    const letters = client.deadLetters();
    expect(await letters.redrive('G', { tag: 'B', dryRun: true })).toMatchObject({ seen: 5, redriven: 2, left: 3 });
    expect(await letters.list(['G'])).toMatchObject([{ pending: 5 }]);
    const fates: string[] = [];
    const onEach = (letter: DeadLetter, fate: string) => void fates.push(`${bodyOf(letter)} ${fate}`);
    expect(await letters.redrive('G', { key: 'k1', onEach })).toMatchObject({ seen: 5, redriven: 1, left: 4 });
    expect(fates).toEqual(['m0 left', 'm1 redriven', 'm2 left', 'm3 left', 'm4 left']);
    expect(await letters.redrive('G')).toMatchObject({ seen: 0 });
    const select = ({ message }: DeadLetter) => Promise.resolve(message.properties.get('own') === 'm4');
    expect(await letters.redrive('G', { progressGroup: 'mine', tag: 'A', select })).toMatchObject({ seen: 5, redriven: 1, left: 4 });
    expect(await letters.redrive('G', { from: 'first', tag: 'B' })).toMatchObject({ seen: 5, redriven: 2 });
    expect((await inbox.until(4)).map(({ body }) => body.toString()).sort()).toEqual(['m1', 'm1', 'm3', 'm4']);
  });

  it('goes on behind the last redriven message after a limit, an abort and a failure', async () => {
    await consume();
    await die(4);
    const letters = client.deadLetters();
    expect(await letters.redrive('G', { limit: 1 })).toMatchObject({ seen: 1, redriven: 1, ended: 'limit' });
    const ending = new AbortController();
    const abortAndChoose = () => {
      ending.abort();
      return true;
    };
    expect(await letters.redrive('G', { signal: ending.signal, select: abortAndChoose })).toMatchObject({
      redriven: 1,
      ended: 'aborted',
    });
    const select = (letter: DeadLetter) => {
      if (bodyOf(letter) === 'm3') throw new Error('cannot say');
      return true;
    };
    expect(await letters.redrive('G', { select })).toMatchObject({ redriven: 1, ended: 'failed', error: new Error('cannot say') });
    expect(await client.deadLetters().redrive('G')).toMatchObject({ seen: 1, redriven: 1, ended: 'all' });
    const bodies = (await inbox.until(4)).map(({ body }) => body.toString()).sort();
    expect(bodies).toEqual(numbered(4));
  });

  it('does not redrive again what dies again while it runs', async () => {
    await consume();
    await die(2);
    failing = true;
    const letters = client.deadLetters();
    expect(await letters.redrive('G')).toMatchObject({ seen: 2, redriven: 2, ended: 'all' });
    await eventually(async () => (await letters.list(['G']))[0]?.messages === 4);
    const page = await letters.peek('G');
    expect(page.letters.map(({ redrivenFrom }) => redrivenFrom)).toEqual([
      undefined,
      undefined,
      '%DLQ%G@broker-a:0:0',
      '%DLQ%G@broker-a:0:1',
    ]);
    expect(await letters.list(['G'])).toMatchObject([{ messages: 4, pending: 2 }]);
  });

  it('refuses a second redrive of a group while one runs, also from another client', async () => {
    await consume();
    await die(2);
    const another = await cluster.client();
    const refused: unknown[] = [];
    const select = async () => {
      if (refused.length === 0) {
        for (const one of [client, another]) {
          refused.push(
            await one
              .deadLetters()
              .redrive('G')
              .catch((error: unknown) => error),
          );
        }
      }
      return true;
    };
    expect(await client.deadLetters().redrive('G', { select })).toMatchObject({ redriven: 2 });
    expect(refused.map((error) => isOperationFailed(error) && error.reason)).toEqual(['refused', 'refused']);
    expect(await another.deadLetters().redrive('G', { from: 'first', dryRun: true })).toMatchObject({ redriven: 2 });
  });

  it.each([{ orderBy: 'queue' }, { orderBy: 'key' }, { loadBalancing: 'message' }] as const)(
    'resends to an orderly group with %j alone, in the order of its letters',
    async (options) => {
      await client.admin().groups.createOrUpdate({ groupName: 'G', retryQueueNums: 4 });
      const others = new Inbox<ReceivedMessage>();
      await consume('other', { onMessage: (message) => void others.add(message) });
      await consume('G', { orderly: true, ...options });
      await die(40);
      expect(await client.deadLetters().redrive('G')).toMatchObject({ redriven: 40, ended: 'all' });
      expect((await inbox.until(40)).map(({ body }) => body.toString())).toEqual(numbered(40));
      await producer.send({ topic: 'T', body: 'last' }, { shardingKey: 'one' });
      expect((await others.until(41)).map(({ body }) => body.toString()).toSorted()).toEqual([...numbered(40), 'last'].toSorted());
      expect(await client.deadLetters().list(['G'])).toMatchObject([{ messages: 40, pending: 0 }]);
    },
  );

  it('refuses the retry topic of an orderly group that does not read it: its topic is the way', async () => {
    const inOrder = await consume('G', {
      orderly: true,
      allocateMessageQueueStrategy: ({ queues }) => queues.filter(({ topic }) => topic === 'T'),
    });
    await die(2);
    const letters = client.deadLetters();
    expect((await letters.peek('G')).letters.map(({ reason }) => reason)).toEqual(['no t today A', 'no t today B']);
    await expect(letters.redrive('G')).rejects.toMatchObject({ field: 'to' });
    expect(await letters.list(['G'])).toMatchObject([{ pending: 2 }]);
    expect(await letters.redrive('G', { to: 'topic' })).toMatchObject({ redriven: 2, ended: 'all' });
    expect((await inbox.until(2)).map(({ body }) => body.toString())).toEqual(['m0', 'm1']);
    await inOrder.shutdown();
  });

  it('keeps the error of the last delivery with each retry and with the dead letter', async () => {
    const seen: (string | undefined)[] = [];
    await consume('G', {
      maxReconsumeTimes: 2,
      onMessage: ({ properties }, { attempt }) => {
        seen.push(properties.get('retryReason'));
        throw new Error(`attempt\u0002${attempt}`);
      },
    });
    await die(1);
    expect(seen).toEqual([undefined, 'attempt 1', 'attempt 2']);
    expect((await client.deadLetters().peek('G')).letters).toMatchObject([{ reason: 'attempt 3' }]);
  });

  describe('have a state', () => {
    const queue = { topic: '%DLQ%G', brokerName: 'broker-a', queueId: 0 };
    const at = (...offsets: number[]) => ({ places: offsets.map((queueOffset) => ({ ...queue, queueOffset })) });
    /** The first letter of each state, as another client sees them. */
    const states = async () => {
      const { letters } = await (await cluster.client()).deadLetters().peek('G', { limit: 100 });
      return letters.map(({ state }) => state?.[0]).join('');
    };

    it('so that each is resent once, and a dismissed one never', async () => {
      await consume();
      await die(5);
      const letters = client.deadLetters();
      expect(await letters.redrive('G', at(3, 3, 99))).toMatchObject({ seen: 1, redriven: 1, ended: 'all' });
      expect(await letters.redrive('G', at(3))).toMatchObject({ redriven: 0 });
      expect(await letters.dismiss('G', { tag: 'B' })).toBe(1);
      expect(await states()).toBe('pdprp');
      const pending = await letters.browse('G', { state: 'pending' });
      expect([pending.items.map(bodyOf), pending.scanned]).toEqual([['m4', 'm2', 'm0'], 3]);
      expect(await letters.list()).toMatchObject([{ messages: 5, pending: 3 }]);
      expect(await letters.redrive('G')).toMatchObject({ redriven: 3 });
      expect(await letters.redrive('G', { from: 'first', dryRun: true })).toMatchObject({ redriven: 4 });
      expect(await letters.restore('G')).toBe(1);
      expect(await states()).toBe('rprrr');
      expect(await letters.redrive('G', { from: 'pending' })).toMatchObject({ redriven: 1 });
      expect((await inbox.until(5)).map(({ body }) => body.toString()).sort()).toEqual(numbered(5));
    });

    it('that is resent below an offset that was stored without marks, and stays pending when a filter leaves them', async () => {
      await consume();
      await die(5);
      const { groups, offsets } = client.admin();
      await groups.createOrUpdate({ groupName: 'G_redrive' });
      await offsets.commit('G_redrive', queue, 2);
      expect(await states()).toBe('rrppp');
      await client.deadLetters().dismiss('G', at(0, 2));
      expect(await offsets.consumerOffset('G_redrive', queue)).toBe(3);
      await client.deadLetters().redrive('G', { tag: 'A' });
      expect(await states()).toBe('rrdpr');
    });

    it('that survives many changes and other messages in its topic', async () => {
      await consume();
      await die(80);
      await client.deadLetters().redrive('G', { from: 'pending', tag: 'B' });
      for (const body of ['hello', 'null', '{"queueId":0,"marks":[{"from":0}]}']) await producer.send({ topic: '%RETRY%G_redrive', body });
      await client.deadLetters().dismiss('G', at(0));
      expect(await states()).toBe(`dr${'pr'.repeat(39)}`);
    });

    it('that new letters do not inherit after their topic was deleted', async () => {
      await consume();
      await die(2);
      await client.deadLetters().dismiss('G');
      await client.admin().topics.delete(queue.topic);
      failing = true;
      await die(1);
      expect(await states()).toBe('p');
    });

    it.each([1, 3])('that is pending for %i new letters when the broker has kept the offset of their deleted topic', async (count) => {
      await consume();
      await die(2);
      await client.deadLetters().dismiss('G');
      await client.admin().topics.delete(queue.topic);
      failing = true;
      await die(count);
      // Apache 4.9 still has this offset.
      await client.admin().offsets.commit('G_redrive', queue, 2);
      expect(await states()).toBe('ppp'.slice(0, count));
      await client.deadLetters().dismiss('G', at(0));
      expect(await states()).toBe('dpp'.slice(0, count));
    });

    it('that lets a redrive without options send a restored one', async () => {
      await consume();
      await die(3);
      await client.deadLetters().dismiss('G');
      await client.deadLetters().restore('G', at(1));
      expect(await client.deadLetters().redrive('G')).toMatchObject({ redriven: 1, ended: 'all' });
      expect(await states()).toBe('drd');
    });

    it('and are not sent when it cannot be stored', async () => {
      await consume();
      await die(1);
      const { topics, cluster: brokers } = client.admin();
      // A read-only broker refuses only sends to ordered topics.
      await topics.createOrUpdate({ topic: '%RETRY%G_redrive', order: true });
      await brokers.updateBrokerConfig(cluster.broker().address, { brokerPermission: '4' });
      const { address } = await cluster.startBroker({ brokerName: 'broker-b' });
      await topics.createOrUpdate({ topic: 'T' }, { address });
      await eventually(async () => (await topics.brokersOf('T')).length === 2);
      const { ended, error } = await (await cluster.client()).deadLetters().redrive('G', { to: 'topic' });
      expect([ended, error?.message]).toEqual(['failed', expect.stringContaining('%RETRY%G_redrive')]);
      expect((await client.admin().messages.browse('T')).items).toHaveLength(1);
      expect(await states()).toBe('p');
    });
  });

  it.each<[string, () => ConsumeResult, string]>([
    ['fails', () => ({ retry: true, reason: 'the mail server is down' }), 'the mail server is down'],
    ['gives no reason', () => ({ retry: true }), DefaultReason.FAILED],
    ['rejects it without a reason', () => ({ deadLetter: true }), DefaultReason.FAILED],
  ])('gives a second letter its own reason when the listener of the first %s', async (_, onMessage, reason) => {
    await consume();
    await die(1);
    await consume('mail', { subscriptions: new Map([['%DLQ%G', '*']]), maxReconsumeTimes: 0, onMessage });
    await eventually(async () => (await client.deadLetters().list(['mail']))[0]?.messages === 1);
    expect((await client.deadLetters().peek('mail')).letters).toMatchObject([{ reason }]);
  });

  it('refuses settings that make no sense', async () => {
    const letters = client.deadLetters();
    for (const options of [{ ratePerSecond: 0 }, { limit: 0 }, { ratePerSecond: Number.NaN }]) {
      const error: unknown = await letters.redrive('G', options).catch((caught: unknown) => caught);
      expect(isInvalidInput(error)).toBe(true);
    }
  });
});

it('refuses a redrive to an ordered group whose first member is frozen', async () => {
  const cluster = await SimulatedCluster.start(1);
  const { scheduler } = cluster;
  try {
    const [first, second] = [cluster.service(), cluster.service()];
    for (const member of [first, second]) await scheduler.until(member.consume({ orderly: true, onMessage: () => ({ deadLetter: true }) }));
    await cluster.send(1);
    await scheduler.advance(10_000);
    first.clock.pause();
    await expect(scheduler.until(second.client.deadLetters().redrive('billing'))).rejects.toMatchObject({ field: 'to' });
  } finally {
    cluster.stop();
  }
});

it('waits only once for a frozen member when it redrives the dead letters of two brokers', async () => {
  const cluster = await SimulatedCluster.start(1);
  const { scheduler } = cluster;
  try {
    await cluster.addBroker(1);
    const [member, { client, clock }] = [cluster.service(), cluster.service()];
    await scheduler.until(member.consume({ onMessage: () => ({ deadLetter: true }) }));
    await scheduler.until(client.start());
    await cluster.send(2);
    await scheduler.advance(10_000);
    member.clock.pause();
    const simulatedMsOf = async (brokerNames: string[]) => {
      const startMs = clock.monotonic();
      const { redriven } = await scheduler.until(client.deadLetters().redrive('billing', { brokerNames, from: 'first' }));
      expect(redriven).toBe(brokerNames.length);
      return clock.monotonic() - startMs;
    };
    const oneBrokerMs = await simulatedMsOf(['broker-a']);
    expect(await simulatedMsOf(['broker-a', 'broker-b'])).toBeLessThan(1.5 * oneBrokerMs);
  } finally {
    cluster.stop();
  }
});
