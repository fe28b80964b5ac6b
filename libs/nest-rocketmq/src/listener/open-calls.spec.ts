import { FakeClock } from 'rocketmq-core/internal/testing';
import { CallState } from './call-state.js';
import { OpenCalls } from './open-calls.js';

const contextWith = (state: object = {}) => ({ callState: Object.assign(new CallState(), { call: {} }, state) });

describe('a call that has run for a minute', () => {
  it.each([
    ['is no stall while other calls finish', {}, {}, true, false],
    ['is a stall if it is ordered, although other calls finish', {}, { isOrderly: true }, true, true],
    ['is a stall if other messages are only put back', {}, {}, false, true],
    ['is no stall if it streams a response', { response: { isStreaming: true } }, {}, false, false],
    ['is no stall after it was aborted', { call: { isAborted: true } }, {}, false, false],
    ['is a stall after it was aborted, if no other call can start', { call: { isAborted: true } }, { isFull: true }, false, true],
  ])('%s', async (...[, state, rule, hasOtherFinished, isStalled]) => {
    const clock = new FakeClock();
    const calls = new OpenCalls(clock);
    const other = contextWith();
    for (const context of [contextWith(state), other]) calls.begin(context, clock.monotonic());
    await clock.advance(60_000);
    calls.end(other, hasOtherFinished);
    expect(calls.stall({ afterMs: 60_000, isOrderly: false, isFull: false, ...rule }) !== undefined).toBe(isStalled);
  });
});
