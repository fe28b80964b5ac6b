import { FakeClock } from '../../testing/fake-clock.js';
import { withLimitedWarnings } from './limited-warnings.js';

it('logs a hundred warnings a minute and every error, and counts the omitted warnings', async () => {
  const lines: unknown[] = [];
  const clock = new FakeClock();
  const logger = withLimitedWarnings({ log: (level, _, fields) => void lines.push([level, fields]) }, clock);
  for (let peer = 0; peer < 1000; peer += 1) logger.log('warn', 'connection refused', { peer });
  logger.log('error', 'the listening socket failed');
  await clock.advance(60_000);
  for (const peer of [1000, 1001]) logger.log('warn', 'connection refused', { peer });
  expect(lines.slice(99)).toEqual([
    ['warn', { peer: 99 }],
    ['error', undefined],
    ['warn', { peer: 1000, omittedBefore: 900 }],
    ['warn', { peer: 1001 }],
  ]);
});
