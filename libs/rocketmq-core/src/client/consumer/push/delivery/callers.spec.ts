import { FakeClock } from '../../../../../testing/index.js';
import { ACCEPTS_CHECKS, RESENT_REQUEST } from '../../../../protocol/index.js';
import { SendFailed } from '../../../errors.js';
import type { ReceivedMessage } from '../../../message-types.js';
import { Callers } from './callers.js';
import type { CachedMessage } from './process-queue.js';

describe.each([
  ['Java', '0A00000104D218B4AAC2000F42400001', '60000'],
  ['Go', '0A00000104D200000000000f42400001', '60'],
])('a request from %s with a timeout of one minute', (_, id, ttl) => {
  function callerAfter(ageMs: number, { broker = 0, caller = 0, tellsTime = true, others = [] as string[] } = {}) {
    const clock = new FakeClock();
    const properties = new Map(Object.entries({ UNIQ_KEY: id, TTL: ttl, CORRELATION_ID: 'one' }));
    const request = {
      properties,
      queue: { topic: 'prices' },
      reconsumeTimes: 0,
      storeTimestamp: clock.now() + broker - ageMs,
      bornTimestamp: clock.now() + caller - ageMs,
    };
    const now = () => Promise.resolve(tellsTime ? clock.now() + broker : undefined);
    const callers = new Callers(
      { settings: { group: 'prices', messageModel: 'CLUSTERING' }, clientId: 'responder', clock },
      { now },
      { of: () => Promise.resolve(others) },
      { hasOnlyPopped: false },
    );
    return { clock, caller: callers.of(request as unknown as ReceivedMessage, {} as CachedMessage, () => Promise.resolve()) };
  }

  it('expires only after that minute and the allowance for clocks', async () => {
    expect([await callerAfter(69_000).caller.admit(), await callerAfter(72_000).caller.admit()]).toEqual(['admitted', 'expired']);
  });

  it.each([-3_600_000, 3_600_000])('expires at the same age if any clock is wrong by %d ms', async (ms) => {
    // The offsets are relative to the listener, whose own clock is the wrong one in the last case.
    for (const offsets of [{ broker: ms }, { caller: ms }, { broker: ms, caller: ms }]) {
      expect(await callerAfter(0, offsets).caller.admit()).toBe('admitted');
      expect(await callerAfter(72_000, offsets).caller.admit()).toBe('expired');
    }
  });

  it('is judged by its later timestamp if the broker does not tell its time', async () => {
    for (const offsets of [{ broker: -3_600_000 }, { caller: -3_600_000 }]) {
      expect(await callerAfter(0, { ...offsets, tellsTime: false }).caller.admit()).toBe('admitted');
      expect(await callerAfter(72_000, { ...offsets, tellsTime: false }).caller.admit()).toBe('expired');
    }
  });

  it('leaves the reply to another group, because its caller cannot record abstentions', async () => {
    expect(await callerAfter(0, { others: ['orders'] }).caller.abstain()).toBe(false);
  });

  it('keeps a silent stream open for that minute', async () => {
    const { clock, caller } = callerAfter(0);
    let hasLeft = false;
    caller.watch(() => (hasLeft = true));
    await clock.advance(59_000);
    expect(hasLeft).toBe(false);
    await clock.advance(4000);
    expect(hasLeft).toBe(true);
  });
});

it('keeps a stream open while the broker is away, and then for as long as its caller may take to register', async () => {
  const clock = new FakeClock();
  const address = { CORRELATION_ID: 'one', [ACCEPTS_CHECKS]: 'one', REPLY_TO_CLIENT: 'asker', CLUSTER: 'C' };
  const request = { properties: new Map(Object.entries({ ...address, TTL: '600000' })), queue: { topic: 'prices' }, reconsumeTimes: 0 };
  const callers = new Callers(
    { settings: { group: 'prices', messageModel: 'CLUSTERING' }, clientId: 'responder', clock },
    { now: () => Promise.resolve(undefined) },
    { of: () => Promise.resolve([]) },
    { hasOnlyPopped: false },
  );
  let reason: SendFailed['reason'] = 'connection';
  const send = () => Promise.reject(new SendFailed('not delivered', { reason, outcome: 'failed', attempts: 1 }));
  let hasLeft = false;
  callers.of(request as unknown as ReceivedMessage, {} as CachedMessage, send).watch(() => (hasLeft = true));
  await clock.advance(120_000);
  reason = 'refused';
  await clock.advance(34_000);
  expect(hasLeft).toBe(false);
  await clock.advance(4000);
  expect(hasLeft).toBe(true);
});

describe('the caller of a request', () => {
  /** Unless `changes` says otherwise, the request has just been stored and popped, three seconds after a change of its group. */
  async function isAsked(changes: Partial<typeof usual>) {
    const { quietMs, hasOnlyPopped, isPopped, isInterrupted, reconsumeTimes, more, storedForMs, cachedForMs, apparentAgeMs } = {
      ...usual,
      ...changes,
    };
    const clock = new FakeClock();
    const callers = new Callers(
      { settings: { group: 'prices', messageModel: 'CLUSTERING' }, clientId: 'responder', clock },
      { now: () => Promise.resolve(undefined) },
      { of: () => Promise.resolve([]) },
      { hasOnlyPopped },
    );
    await clock.advance(100_000);
    callers.groupChanged();
    await clock.advance(quietMs);
    const address = { CORRELATION_ID: 'one', [ACCEPTS_CHECKS]: 'one', REPLY_TO_CLIENT: 'asker', CLUSTER: 'C' };
    const properties = new Map(Object.entries({ ...address, TTL: '30000', ...more }));
    const storeTimestamp = clock.now() - apparentAgeMs;
    const request = {
      properties,
      queue: { topic: 'prices' },
      reconsumeTimes,
      storeTimestamp,
      bornTimestamp: storeTimestamp - (changes.unreadForMs ?? 0),
    };
    const lease = { handle: { popTime: storeTimestamp + storedForMs }, receivedMs: clock.monotonic() - cachedForMs };
    const cached = { isInterrupted, lease: isPopped ? lease : undefined };
    const checks: unknown[] = [];
    await callers
      .of(request as unknown as ReceivedMessage, cached as CachedMessage, (check) => Promise.resolve(checks.push(check)))
      .admit();
    return checks.length > 0;
  }
  const usual = {
    quietMs: 3000,
    hasOnlyPopped: true,
    isPopped: true,
    isInterrupted: false,
    reconsumeTimes: 0,
    more: {},
    storedForMs: 0,
    cachedForMs: 0,
    apparentAgeMs: 0,
    unreadForMs: 0,
  };

  it.each<[string, Partial<typeof usual>]>([
    ['soon after a deployment', {}],
    ['a minute after any change', { quietMs: 61_000, hasOnlyPopped: false }],
  ])('is not asked about a fresh first delivery %s', async (_, changes) => {
    expect(await isAsked(changes)).toBe(false);
  });

  it.each<[string, Partial<typeof usual>]>([
    ['it may be older than the change of the group', { quietMs: 1500 }],
    ['a member may have pulled it', { quietMs: 59_000, hasOnlyPopped: false }],
    ['it is pulled', { isPopped: false, quietMs: 61_000 }],
    ['its process has crashed', { isInterrupted: true }],
    ['it is a retry', { reconsumeTimes: 1 }],
    ['its sender has sent it again', { more: { [RESENT_REQUEST]: 'true' } }],
    ['a clock that is behind hides its time at the broker', { storedForMs: 20_000 }],
    ['a clock that is behind hides its time in the consumer', { cachedForMs: 20_000 }],
    ['it has waited in the socket', { apparentAgeMs: 20_000 }],
    ['it has waited in the socket of the broker', { unreadForMs: 20_000 }],
    ['its short timeout has passed', { storedForMs: 300, more: { TTL: '200' } }],
  ])('is asked if %s', async (_, changes) => {
    expect(await isAsked(changes)).toBe(true);
  });
});
