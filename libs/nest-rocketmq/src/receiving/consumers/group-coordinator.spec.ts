import { bySql } from 'rocketmq-core/client';
import { retryTopic } from 'rocketmq-core/internal/protocol';
import { ListenerConflictError } from '../../common/errors.js';
import type { ListenerSettings } from '../../listener/listener-options.js';
import { planGroup } from './group-coordinator.js';

const endpoint = (name: string, settings: Partial<ListenerSettings>) => ({
  settings: { id: name, name, topics: ['orders'], group: 'g', selector: { tag: '*' }, orderly: false, ...settings },
  handleOne: () => Promise.resolve(undefined),
  handle: () => Promise.resolve([undefined]),
});
const message = (topic: string, tags?: string, storedIn = topic) => ({
  topic,
  tags,
  queue: { topic: storedIn, brokerName: 'broker-a', queueId: 0 },
});

describe('planGroup', () => {
  it('joins topics and tags into one subscription and routes by both', () => {
    const plan = planGroup('g', [
      endpoint('A.paid', { selector: { tag: 'paid' } }),
      endpoint('A.rest', { selector: { tag: 'placed||cancelled' } }),
      endpoint('B.all', { topics: ['invoices', 'receipts'] }),
    ]);
    expect([...plan.subscriptions]).toEqual([
      ['orders', 'cancelled || paid || placed'],
      ['invoices', '*'],
      ['receipts', '*'],
    ]);
    const routed = (...about: Parameters<typeof message>) => plan.route(message(...about))?.settings.name;
    expect(routed('orders', 'paid')).toBe('A.paid');
    expect(routed('orders', 'cancelled')).toBe('A.rest');
    expect(routed('orders')).toBeUndefined();
    expect(routed('invoices')).toBe('B.all');
    expect(routed('receipts', 'any')).toBe('B.all');
    expect(routed('orders', 'paid', retryTopic('g'))).toBe('A.paid');
  });

  it('routes by the place of a message that is no retry', () => {
    const plan = planGroup('g', [endpoint('A.letters', { topics: ['%DLQ%billing'] }), endpoint('A.orders', {})]);
    expect(plan.route(message('orders', undefined, '%DLQ%billing'))?.settings.name).toBe('A.letters');
    expect(plan.route(message('orders'))?.settings.name).toBe('A.orders');
  });

  it('subscribes by an expression where one listener has the topic', () => {
    const plan = planGroup('g', [endpoint('A.big', { selector: { sql: 'size > 3' } }), endpoint('A.other', { topics: ['b'] })]);
    expect(plan.subscriptions.get('orders')).toEqual(bySql('size > 3'));
    expect(plan.route(message('orders', 'any'))?.settings.name).toBe('A.big');
  });

  it.each<[string, Partial<ListenerSettings>]>([
    ['the same tag', { selector: { tag: 'paid || x' } }],
    ['all tags', {}],
  ])('refuses two listeners that take %s', (_, settings) => {
    expect(() => planGroup('g', [endpoint('A.one', { selector: { tag: 'paid' } }), endpoint('B.two', settings)])).toThrow(
      new ListenerConflictError(
        'A.one and B.two share the group g, but both listeners subscribe to the same messages in orders, and each message would be delivered to only one of them. Give each listener its own group',
      ),
    );
  });

  it.each<[string, Partial<ListenerSettings>, Partial<ListenerSettings>]>([
    ['the two listeners have different values for consumeFrom', { consumeFrom: 'first' }, { consumeFrom: 'last' }],
    ['the two listeners have different values for maxReconsumeTimes', { maxReconsumeTimes: 1 }, { maxReconsumeTimes: 2 }],
    ['the two listeners have different values for consumeTimeoutMs', { consumeTimeoutMs: 1 }, { consumeTimeoutMs: 2 }],
    ['the two listeners have different values for pullBatchSize', { consumer: { pullBatchSize: 1 } }, { consumer: { pullBatchSize: 2 } }],
    ['only one of the two listeners consumes in order', { orderly: true }, {}],
    ['only one of the two listeners has broadcasting: true', {}, { broadcasting: true }],
    [
      'a listener with an SQL92 selector must be the only one in its group that subscribes to a',
      { topics: ['a'], selector: { sql: 'x = 1' } },
      { topics: ['a'] },
    ],
    [
      'a listener with an SQL92 selector must be the only one in its group that subscribes to a',
      { topics: ['a'] },
      { topics: ['a'], selector: { sql: 'x = 1' } },
    ],
  ])('refuses two listeners when %s, and names both methods', (reason, a, b) => {
    const listeners = [endpoint('A.one', { topics: ['a'], ...a }), endpoint('B.two', { topics: ['b'], ...b })];
    expect(() => planGroup('g', listeners)).toThrow(new ListenerConflictError(`A.one and B.two share the group g, but ${reason}`));
  });

  it.each([true, false])('starts a group as a whole, where the connection says %s', (autoStart) => {
    const plan = (...said: (boolean | undefined)[]) => {
      const settings = said.map((own, at) => ({ topics: [`${at}`], ...(own !== undefined && { autoStart: own }) }));
      return planGroup(
        'g',
        settings.map((one, at) => endpoint(`A.${at}`, one)),
        { autoStart },
      ).startsAutomatically;
    };
    expect([plan(undefined), plan(true, true), plan(false, false), plan(autoStart, undefined)]).toEqual([
      autoStart,
      true,
      false,
      autoStart,
    ]);
    const refused = new ListenerConflictError(
      'A.0 and A.1 share the group g, but only one of the two listeners starts automatically (autoStart)',
    );
    expect(() => plan(undefined, !autoStart)).toThrow(refused);
    expect(() => plan(true, false)).toThrow(refused);
  });

  it('takes a setting that only one listener gives', () => {
    const strategy = () => [];
    const plan = planGroup('g', [
      endpoint('A.one', { topics: ['a'], maxReconsumeTimes: 7, consumeFrom: { timestamp: new Date(5) } }),
      endpoint('B.two', { topics: ['b'], consumer: { pullBatchSize: 9, allocateMessageQueueStrategy: strategy } }),
      endpoint('B.three', { topics: ['c'], consumer: { allocateMessageQueueStrategy: strategy } }),
    ]);
    expect(plan.consumer).toEqual({
      maxReconsumeTimes: 7,
      pullBatchSize: 9,
      allocateMessageQueueStrategy: strategy,
      consumeFromWhere: 'CONSUME_FROM_TIMESTAMP',
      consumeTimestamp: 5,
    });
  });

  it.each<[Partial<ListenerSettings>, object]>([
    [{ orderly: true }, { orderly: true }],
    [{ broadcasting: true }, { messageModel: 'BROADCASTING' }],
  ])('tells the consumer of %j', (settings, consumer) => {
    expect(planGroup('g', [endpoint('A.one', settings)]).consumer).toEqual(consumer);
  });

  it('gives each listener the places and the batches that it asks for', () => {
    const { shares, batch } = planGroup('g', [
      endpoint('A.one', { topics: ['a'], concurrency: 7 }),
      endpoint('B.two', { topics: ['b'], batch: { size: 5, waitMs: 30 } }),
      endpoint('B.three', { topics: ['c'], selector: { tag: 'x' } }),
    ]);
    expect([shares.all, batch]).toEqual([
      [
        { topics: ['a'], concurrency: 7 },
        { topics: ['b'], consumeMessageBatchMaxSize: 5, consumeMessageBatchWaitMs: 30 },
        { topics: ['c'] },
      ],
      true,
    ]);
    expect(
      [message('a'), message('b'), message('c', 'x'), message('c', 'nobody'), message('b', 'any', retryTopic('g'))].map(shares.of),
    ).toEqual([0, 1, 2, 0, 1]);
  });
});
