import { Turns } from '../src/calls/turns.js';

it('begins a burst of calls in order, 64 in each turn of the event loop', async () => {
  const scheduled: (() => void)[] = [];
  const turns = new Turns({ nextTurn: (callback) => scheduled.push(callback) });
  const calls = [...Array(150).keys()];
  const begun: number[] = [];
  for (const call of calls) void turns.take().then(() => begun.push(call));
  for (const count of [0, 64, 128, 150]) {
    await Promise.resolve();
    expect(begun).toEqual(calls.slice(0, count));
    scheduled.shift()?.();
  }
  expect(scheduled).toEqual([]);
});
