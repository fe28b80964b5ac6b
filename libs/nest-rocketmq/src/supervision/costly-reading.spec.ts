import { FakeClock } from 'rocketmq-core/testing';
import { CostlyReading } from './costly-reading.js';

it.each([
  ['repeats a fast reading for each caller', 5, [1, 2, 3, 4]],
  ['reuses a reading that was slow twice, for a minute at most', 2000, [1, 2, 2, 3]],
])('%s', async (_, durationMs, expected) => {
  const clock = new FakeClock();
  let count = 0;
  const reading = new CostlyReading(clock, () => {
    clock.skip(durationMs);
    return Promise.resolve((count += 1));
  });
  const values = [await reading.read(), await reading.read(), await reading.read()];
  clock.skip(60_000);
  expect([...values, await reading.read()]).toEqual(expected);
});
