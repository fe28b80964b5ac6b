import { FakeClock } from 'rocketmq-core/internal/testing';
import { CostlyReading } from './costly-reading.js';

it.each([
  ['repeats a fast reading for each caller', 5, true, [1, 2, 3, 4]],
  ['repeats the reading of a small table on a busy machine', 100, false, [1, 2, 3, 4]],
  ['reuses an equally slow reading of a large table', 100, true, [1, 2, 2, 3]],
  ['reuses a reading that was slow twice, for a minute at most', 2000, false, [1, 2, 2, 3]],
])('%s', async (_, durationMs, isLarge, expected) => {
  const clock = new FakeClock();
  let count = 0;
  const reading = new CostlyReading(
    clock,
    () => {
      clock.skip(durationMs);
      return Promise.resolve((count += 1));
    },
    () => isLarge,
  );
  const values = [await reading.read(), await reading.read(), await reading.read()];
  clock.skip(60_000);
  expect([...values, await reading.read()]).toEqual(expected);
});
