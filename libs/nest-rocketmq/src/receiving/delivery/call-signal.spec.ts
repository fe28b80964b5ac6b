import { setImmediate as nextTurn } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { FakeClock } from 'rocketmq-core/internal/testing';
import { HandlerTimeoutError } from '../../common/errors.js';
import { CallSignal } from './call-signal.js';

describe.each([
  ['a concurrent', false],
  ['an ordered', true],
])('%s call with a time limit', (_, waits) => {
  async function callFor(durationMs: number) {
    const clock = new FakeClock();
    const limit = new CallSignal(new AbortController(), 'Orders.take', 100, clock);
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

describe('the signal of a call with a time limit', () => {
  const signalOf = (call: AbortController) => new CallSignal(call, 'Orders.take', 100, new FakeClock()).signal;

  it("has the consumer's reason, whether it is read before or after the consumer aborts the call", () => {
    const call = new AbortController();
    const early = signalOf(call);
    call.abort('shutdown');
    expect([early.reason, signalOf(call).reason]).toEqual(['shutdown', 'shutdown']);
  });

  it('is freed although the handler has not removed its abort listener', async () => {
    const signal = new WeakRef(signalOf(new AbortController()));
    signal.deref()?.addEventListener('abort', () => undefined);
    // A WeakRef keeps its target until the end of the turn.
    await nextTurn();
    setFlagsFromString('--expose-gc');
    (runInNewContext('gc') as () => void)();
    expect(signal.deref()).toBeUndefined();
  });
});
