import { FakeClock } from 'rocketmq-core/internal/testing';
import { PauseWatch } from './pause-watch.js';

it.each([
  [800, [], [0, 0]],
  [2000, [{ level: 'warn', pauseMs: 2100 }], [1, 2.1]],
])('PauseWatch turns a pause of %d ms into the log lines %j and the metrics %j', async (pauseMs, expectedLines, values) => {
  let pausedMs = 0;
  const clock = new (class extends FakeClock {
    override monotonic = () => super.monotonic() + pausedMs;
  })();
  const lines: object[] = [];
  const watch = new PauseWatch(clock, { log: (level, _, fields) => void lines.push({ level, ...fields }) });
  watch.start();
  await clock.advance(2000);
  pausedMs = pauseMs;
  await clock.advance(2000);
  await watch.stop();
  expect(lines).toMatchObject(expectedLines);
  expect(watch.metrics().map(({ samples }) => samples[0]?.value)).toEqual(values);
});
