import { RocketMQContext } from '../listener/rocketmq.context.js';
import type { DeliveryReport } from './delivery-observer.js';
import { Measurement } from './measurement.js';
import { Observers } from './observers.js';
import { SendPath } from './send-path.js';

class OutOfStock extends Error {}

const plain = { topic: 't', properties: new Map<string, string>() };
const request = {
  topic: 't',
  properties: new Map([
    ['CORRELATION_ID', 'c'],
    ['REPLY_TO_CLIENT', 'x'],
    ['CLUSTER', 'y'],
  ]),
};

/** Records the calls of the instruments, and the measurement that makes them. */
function recorder() {
  const lines: unknown[][] = [];
  const note =
    (name: string) =>
    (...about: unknown[]) =>
      lines.push([name, ...about]);
  const measurement = new Measurement({
    delivered: note('delivered'),
    withdrawn: note('withdrawn'),
    skipped: note('skipped'),
    called: note('called'),
    sent: note('sent'),
    sending: note('sending'),
  });
  return { lines, measurement };
}

function contextOf(messages: readonly object[]): RocketMQContext {
  const signal = () => new AbortController().signal;
  return new RocketMQContext({ messages: messages as never, group: 'g', listener: 'L.m', connection: 'c', signal });
}

/** The calls for a single message that ended in this way. */
function failureOf(message: object, how: Pick<DeliveryReport, 'end' | 'fate' | 'error'>): unknown {
  const { lines, measurement } = recorder();
  measurement.ended({ context: contextOf([message]), index: 0, durationMs: 1, ...how });
  return (lines[0]?.[1] as { readonly failure: unknown }).failure;
}

describe('what is measured of deliveries', () => {
  it('is every message of a batch, and one call with its first failure', () => {
    const { lines, measurement } = recorder();
    const context = contextOf([plain, { ...plain, topic: 'u' }, plain]);
    const ended = { context, durationMs: 1500, error: undefined };
    measurement.ended({ ...ended, index: 0, end: 'returned', fate: 'consumed' });
    measurement.ended({ ...ended, index: 1, end: 'threw', fate: 'retry', error: new OutOfStock() });
    measurement.ended({ ...ended, index: 2, end: 'returned Reject', fate: 'dead letter' });
    const listener = { connection: 'c', group: 'g', listener: 'L.m' };
    expect(lines).toEqual([
      ['delivered', { ...listener, topic: 't', end: 'returned', fate: 'consumed', failure: undefined }],
      ['delivered', { ...listener, topic: 'u', end: 'threw', fate: 'retry', failure: 'OutOfStock' }],
      ['delivered', { ...listener, topic: 't', end: 'returned Reject', fate: 'dead letter', failure: 'returned Reject' }],
      ['called', { ...listener, topic: 't', failure: 'OutOfStock' }, 1.5],
    ]);
  });

  it('takes an error for success that the policy does, unless a requester has learned of it', () => {
    const consumed = { end: 'threw', fate: 'consumed', error: new TypeError() } as const;
    expect(failureOf(plain, consumed)).toBeUndefined();
    expect(failureOf(request, consumed)).toBe('TypeError');
    expect(failureOf(request, { end: 'returned', fate: 'consumed', error: undefined })).toBeUndefined();
  });
});

describe('what is measured of sends', () => {
  const messages = ['1', '2', '3'].map((body) => ({ topic: 't', body }));
  let nowMs: number;
  const clock = { monotonic: () => nowMs } as never;
  beforeEach(() => {
    nowMs = 100;
  });

  async function recordSend(kind: 'send' | 'batch', send: () => Promise<unknown>) {
    const { lines, measurement } = recorder();
    const observers = new Observers();
    observers.add(measurement);
    const path = new SendPath({ connection: 'c', interceptors: [], observers, clock });
    const run = path.run({ kind, messages }, () => {
      nowMs = 350;
      return send();
    });
    return { lines, outcome: await run.catch((error: unknown) => error) };
  }

  it('is what became of each message of a batch, and how long the call took', async () => {
    const sent = { sent: true, result: {} };
    const results = [sent, { sent: false, messageId: '', error: new OutOfStock() }, sent];
    const { lines, outcome } = await recordSend('batch', () => Promise.resolve(results));
    const about = { connection: 'c', kind: 'batch', topic: 't' };
    expect(outcome).toBe(results);
    expect(lines).toEqual([
      ['sent', { ...about, failure: undefined }, 2],
      ['sent', { ...about, failure: 'OutOfStock' }, 1],
      ['sending', { ...about, failure: 'OutOfStock' }, 0.25],
    ]);
  });

  it('is the error of a call that failed, which goes on as it is', async () => {
    const error = new OutOfStock();
    const { lines, outcome } = await recordSend('send', () => Promise.reject(error));
    const about = { connection: 'c', kind: 'send', topic: 't', failure: 'OutOfStock' };
    expect(outcome).toBe(error);
    expect(lines).toEqual([
      ['sent', about, 3],
      ['sending', about, 0.25],
    ]);
  });
});
