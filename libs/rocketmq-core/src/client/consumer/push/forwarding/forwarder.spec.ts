import { FakeClock } from '../../../../../testing/index.js';
import { storedMessage } from '../../../../../testing/stored-message.js';
import { subscriptionData } from '../../../instance/group-table.js';
import { type MemberReport, memberReport } from '../../members/member-report.js';
import { MemberSubscriptions } from '../../members/member-subscriptions.js';
import { absentId } from '../../members/message-route.js';
import { subscribe } from '../../subscription-table.js';
import { type CachedMessage, ProcessQueue } from '../delivery/process-queue.js';
import { Forwarder, type ForwarderParts } from './forwarder.js';
import type { ForwardRequest, ForwardResponse } from './takers.js';

const taking = (tags: string) => new MemberSubscriptions([subscriptionData(subscribe('T', tags, 1))]);
const PENDING: ForwardResponse = { kind: 'pending' };

/** A message is written as its tag, `own` or `other`, and its key: `own:a`. */
function create(order: ForwarderParts['order'], respond: (request: ForwardRequest) => ForwardResponse = () => PENDING) {
  const clock = new FakeClock();
  const processQueue = new ProcessQueue({ topic: 'T', brokerName: 'b', queueId: 0 });
  const differing = new Map([['b', taking('other')]]);
  const [events, cached, begun, finished] = [[] as string[], [] as CachedMessage[], new Set<number>(), new Set<number>()];
  const note = (event: string) => Promise.resolve(events.push(event) > 0);
  const request = (step: string) => async (one: ForwardRequest) => {
    begun.add(one.message.queueOffset);
    await note(`${step} to ${one.clientId}`);
    return finished.has(one.message.queueOffset) ? ({ kind: 'done' } as const) : respond(one);
  };
  const forwarder: Forwarder = new Forwarder(processQueue, {
    group: 'G',
    order,
    peers: { own: taking('own'), differing, isKnown: true, isStopped: false, whenKnown: () => undefined },
    takers: { deliver: request('deliver'), cancel: request('cancel') },
    submit: (messages) => messages.forEach(({ message }) => begun.add(message.queueOffset)),
    progress: () => forwarder.proceed(),
    redelivery: {
      delayOf: () => Promise.resolve(10_000),
      handBack: (failed) => note(`retry after ${failed.kind === 'retry' && failed.delayMs}, limit ${failed.maxReconsumeTimes}`),
      giveUp: ({ reason }) => note(`dead letter: ${reason}`),
    },
    attempts: { isFailing: false, failed: () => undefined, passed: () => undefined },
    clock,
  });
  const pull = (texts: string, reconsumeTimes = 0) => {
    const messages = texts.split(' ').map((text, at) => {
      const [TAGS = '', __SHARDINGKEY = ''] = text.split(':');
      return storedMessage({ queueOffset: cached.length + at, reconsumeTimes, properties: { TAGS, __SHARDINGKEY } });
    });
    const added = processQueue.put(messages, { minOffset: 0, maxOffset: 100 });
    cached.push(...added);
    forwarder.deliver(added);
  };
  /** Ends the calls that have begun, except for the stuck ones, until nothing more begins. @returns the offsets that have begun */
  const run = async (stuck: readonly number[]) => {
    for (let count = -1; count !== begun.size; await clock.advance(1000)) {
      count = begun.size;
      for (const offset of begun) if (!stuck.includes(offset)) finished.add(offset);
      processQueue.complete(cached.filter(({ message }) => finished.has(message.queueOffset) && message.properties.get('TAGS') === 'own'));
      forwarder.proceed();
    }
    return [...begun].toSorted((a, b) => a - b);
  };
  return { forwarder, processQueue, differing, events, clock, pull, run };
}

describe('the order of forwarding', () => {
  it.each<[ForwarderParts['order'], pulls: string[], stuck: number[], begun: number[]]>([
    ['none', ['own other own'], [0, 1], [0, 1, 2]],
    ['none', ['other other other other other own'], [0, 1, 2, 3], [0, 1, 2, 3, 5]],
    ['queue', ['own other own'], [0], [0]],
    ['queue', ['own', 'other own'], [0], [0]],
    ['queue', ['own other own'], [1], [0, 1]],
    ['queue', ['other other'], [0], [0]],
    ['queue', ['other:a', 'own:b'], [0], [0]],
    ['key', ['own:a other:b own:b own:c'], [0], [0, 1, 2, 3]],
    ['key', ['own:a other:a own:a other:b'], [0], [0, 3]],
    ['key', ['own:a own:b', 'other:a other:b'], [0], [0, 1, 3]],
    ['key', ['other:a', 'own:a own:b other:a'], [0], [0, 2]],
    ['key', ['other:a other:b other:c other:d other:e other:f'], [0, 1, 2, 3, 4], [0, 1, 2, 3, 4, 5]],
  ])('by %s, with the pulls %j and the unfinished offsets %j, begins %j', async (order, pulls, stuck, expected) => {
    const { pull, run, processQueue } = create(order);
    for (const texts of pulls) pull(texts);
    expect(await run(stuck)).toEqual(expected);
    expect(processQueue.commitOffset).toBe(stuck[0]);
    await run([]);
    expect(processQueue.count).toBe(0);
  });
});

describe('a member that counts no attempts', () => {
  const java = (properties: Record<string, string>): MemberReport =>
    memberReport({ subscriptionSet: [], properties: new Map(Object.entries({ consumeThreadMin: '20', ...properties })) });
  const [DELIVER, FAILED] = ['deliver to b', 'dead letter: the listener on b failed'];
  const twice = { maxReconsumeTimes: '2', consumeTimeout: '5' };

  it.each<[ForwarderParts['order'], 'failed' | 'timed-out', Record<string, string>, reconsumeTimes: number, string[]]>([
    ['none', 'failed', twice, 0, [DELIVER, 'retry after undefined, limit 2']],
    ['none', 'failed', { maxReconsumeTimes: '-1' }, 2, [DELIVER, 'retry after undefined, limit 16']],
    ['none', 'failed', twice, 2, [DELIVER, FAILED]],
    ['none', 'timed-out', twice, 0, [DELIVER, 'retry after 300000, limit 2']],
    ['queue', 'failed', twice, 0, [DELIVER, DELIVER, DELIVER, FAILED]],
    ['queue', 'timed-out', twice, 0, [DELIVER]],
  ])('with order by %s, when its call has %s (%j, %i earlier failures)', async (...row) => {
    const [order, kind, properties, reconsumeTimes, expected] = row;
    const { pull, events, clock } = create(order, () => ({ kind, report: java(properties) }));
    pull('other', reconsumeTimes);
    await clock.advance(290_000);
    expect(events).toEqual(expected);
  });
});

describe('a forwarded message', () => {
  it.each([
    ['queue', false],
    ['none', true],
  ] as const)('with order by %s leaves a disconnected member before its call was aborted: %s', async (order, isEarly) => {
    const { pull, events, clock, differing } = create(order, ({ clientId }) => {
      if (!differing.has(clientId)) throw new Error('not online');
      return PENDING;
    });
    pull('other');
    await clock.advance(100);
    differing.set('c', taking('other')).delete('b');
    await clock.advance(15_000);
    expect(events.includes('deliver to c')).toBe(isEarly);
    await clock.advance(4000);
    expect(events).toContain('deliver to c');
  });

  it('is asked for less and less often, but once a second at least', async () => {
    const { pull, events, clock } = create('none');
    pull('other');
    await clock.advance(3000);
    expect(events.splice(0).length).toBeLessThan(20);
    await clock.advance(10_000);
    expect(events).toHaveLength(10);
  });

  it('goes to the next member after a refusal, and stays with the one that has it', async () => {
    const { pull, events, clock, differing } = create('none', ({ clientId }) =>
      clientId === 'b' ? { kind: 'refused', reason: 'paused' } : PENDING,
    );
    differing.set('c', taking('other'));
    pull('other');
    await clock.advance(5000);
    expect(events.join().replaceAll(',deliver to c', ' c')).toMatch(/^deliver to b( c)+$/);
  });

  it('waits while its subscriber is absent, and becomes a dead letter when that has left', async () => {
    const { pull, events, clock, differing } = create('none');
    differing.clear();
    differing.set(absentId(taking('other')), taking('other'));
    pull('other');
    await clock.advance(100_000);
    expect(events).toEqual([]);
    differing.clear();
    await clock.advance(1000);
    expect(events).toEqual([expect.stringMatching(/^dead letter: the last member/)]);
  });

  it('is waited for when an ordered queue is given up during its call', async () => {
    const { forwarder, pull, events, clock, run, processQueue } = create('queue');
    pull('other own');
    await clock.advance(10);
    const stopped = forwarder.stop();
    expect(await run([])).toEqual([0]);
    await stopped;
    expect([events.at(-1), processQueue.commitOffset]).toEqual(['cancel to b', 1]);
  });

  it('does not delay the rebalance that takes its unordered queue away', async () => {
    const { forwarder, pull, events, clock, processQueue } = create('none');
    pull('other');
    await clock.advance(10);
    processQueue.drop();
    void forwarder.stop().then(() => events.push('stopped'));
    await clock.advance(1);
    expect(events).toEqual(expect.arrayContaining(['cancel to b', 'stopped']));
  });
});
