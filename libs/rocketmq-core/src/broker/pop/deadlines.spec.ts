import { FakeClock } from '../../../testing/index.js';
import { Deadlines } from './deadlines.js';

describe('deadlines', () => {
  it('end at their times with one timer, however they were moved and cancelled', async () => {
    const clock = new FakeClock();
    const startMs = clock.monotonic();
    const items = Array.from({ length: 200 }, (_, id) => ({ id, deadlineMs: 0, heapIndex: -1 }));
    const ended = new Map<number, number>();
    const deadlines = new Deadlines<(typeof items)[number]>(clock, ({ id }) => ended.set(id, clock.monotonic() - startMs));
    const wanted = new Map<number, number>();
    for (let step = 0; step < 700; step += 1) {
      const item = items[(step * 37) % items.length] as (typeof items)[number];
      const afterMs = 1 + ((step * step) % 97);
      wanted.set(item.id, afterMs);
      deadlines.set(item, startMs + afterMs);
      if (step % 3 === 0 && wanted.delete(item.id)) deadlines.cancel(item);
    }
    expect(clock.timerCount).toBe(1);
    await clock.advance(100);
    expect([ended, clock.timerCount]).toEqual([wanted, 0]);
  });

  it('set no timer after the stop', () => {
    const clock = new FakeClock();
    const deadlines = new Deadlines(clock, () => undefined);
    deadlines.set({ deadlineMs: 0, heapIndex: -1 }, clock.monotonic() + 10);
    deadlines.stop();
    deadlines.set({ deadlineMs: 0, heapIndex: -1 }, clock.monotonic() + 5);
    expect(clock.timerCount).toBe(0);
  });
});
