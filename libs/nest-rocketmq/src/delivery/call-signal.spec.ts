import { FakeClock } from 'rocketmq-core/testing';
import { HandlerTimeoutError } from '../errors.js';
import { CallSignal } from './call-signal.js';

describe.each([
  ['a concurrent', false],
  ['an ordered', true],
])('%s call with a time limit', (_, waits) => {
  async function callFor(durationMs: number) {
    const clock = new FakeClock();
    const limit = new CallSignal({ call: new AbortController(), name: 'Orders.take', timeoutMs: 100, clock });
    const handler = () => new Promise((resolve) => void clock.after(durationMs, () => resolve('done')));
    const ended = limit.run(handler, waits, (timed) => timed()).catch((error: unknown) => error);
    await clock.advance(durationMs);
    const result = await ended;
    await clock.advance(100);
    return { limit, result };
  }

  it('returns its value and never fires its signal if it ends in time', async () => {
    const { limit, result } = await callFor(99);
    expect([result, limit.signal.aborted]).toEqual(['done', false]);
  });

  it('fails if it is late, and gives that error to a signal that is first read afterwards', async () => {
    const { limit, result } = await callFor(101);
    expect(result).toBeInstanceOf(HandlerTimeoutError);
    expect(limit.signal.reason).toBe(result);
  });
});
