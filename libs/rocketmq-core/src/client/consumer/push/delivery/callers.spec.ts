import { FakeClock } from '../../../../../testing/index.js';
import { ACCEPTS_CHECKS } from '../../../../protocol/index.js';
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
