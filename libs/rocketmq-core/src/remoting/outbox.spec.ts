import { FakeClock, streamPair } from '../../testing/index.js';
import { Budget } from './budget.js';
import { defaultLimits } from './config.js';
import { Outbox, TurnFlush } from './outbox.js';

function outbox(promptSize: number, budget = new Budget(defaultLimits.outputBytesTotalMax), isPrompt = false) {
  const clock = new FakeClock();
  const [stream, peer] = streamPair(clock);
  const arrived: Buffer[] = [];
  peer.attach({ data: (bytes) => void arrived.push(bytes), drained: () => undefined, closed: () => undefined });
  stream.attach({ data: () => undefined, drained: () => box.drained(), closed: () => undefined });
  const writes: number[] = [];
  const write = stream.write.bind(stream);
  stream.write = (buffers, written) => {
    writes.push(buffers.length);
    write(buffers, written);
  };
  const box = new Outbox({ stream, turns: new TurnFlush(clock), budget, limits: defaultLimits, promptSize, isPrompt });
  return { box, stream, writes, clock, arrived: () => Buffer.concat(arrived).toString() };
}

describe('an outbox', () => {
  it('writes at the end of the turn what the turn has gathered', async () => {
    const { box, writes, clock, arrived } = outbox(Infinity);
    for (const text of ['abc', 'def', 'ghi', 'jkl']) box.add([Buffer.from(text)]);
    expect(writes).toEqual([]);
    await clock.settle();
    expect(writes).toEqual([4]);
    expect(arrived()).toBe('abcdefghijkl');
  });

  it('writes at once what is as much as does not wait, the rest at the end of the turn, all in order', async () => {
    const { box, writes, clock, arrived } = outbox(6);
    for (const text of ['abc', 'def', 'ghi', 'jkl', 'mno']) box.add([Buffer.from(text)]);
    expect(writes).toEqual([2, 2]);
    await clock.settle();
    expect(writes).toEqual([2, 2, 1]);
    expect(arrived()).toBe('abcdefghijklmno');
    box.add([Buffer.from('next turn')]);
    expect(writes).toEqual([2, 2, 1, 1]);
  });

  it('of a server writes the answers of a callback together, without waiting for another turn', async () => {
    const { box, writes } = outbox(Infinity, undefined, true);
    for (const text of ['abc', 'def']) box.add([Buffer.from(text)]);
    await Promise.resolve();
    expect(writes).toEqual([2]);
  });

  it('begins what waits when all outboxes together have room again', async () => {
    const budget = new Budget(1_000_000);
    const [greedy, other] = [outbox(Infinity, budget), outbox(Infinity, budget)];
    const begun: string[] = [];
    greedy.stream.clog();
    greedy.box.add([Buffer.alloc(1_000_000)]);
    other.box.whenAccepted(500_000, () => begun.push('large'));
    other.box.whenAccepted(300_000, () => begun.push('next'))();
    await greedy.clock.settle();
    expect([begun, other.box.accepts(1000)]).toEqual([[], true]);
    greedy.stream.unclog();
    await greedy.clock.settle();
    expect(begun).toEqual(['large']);
  });
});
