import { jest } from '@jest/globals';
import { FakeClock } from '../../../testing/index.js';
import { newDisk } from '../../../test/kit/timer-files.js';
import { TimerWheel } from './timer-wheel.js';
import { SLOT_SIZE } from './wheel-layout.js';

const NOW = 1_700_000_000_000;
const SLOTS_TOTAL = 20_000;
const TURN_MS = 2 * SLOTS_TOTAL * 1000;
const DUE_TIMES = Array.from({ length: 100 }, (_, at) => NOW + at * 10_000);

async function filledWheel() {
  const files = newDisk();
  const handle = files.openSync('/store/timerwheel', 'create');
  jest.spyOn(files, 'openSync').mockReturnValue(handle);
  const wheel = new TimerWheel({ files, clock: new FakeClock(), path: '/store/timerwheel', precisionMs: 1000, slotsTotal: SLOTS_TOTAL });
  wheel.open();
  for (const [position, timeMs] of DUE_TIMES.entries()) wheel.chain(timeMs, position, 1);
  wheel.takeChanges();
  await wheel.write();
  return { wheel, reads: jest.spyOn(handle, 'readSync') };
}

describe('the search for the next tick', () => {
  it.each([
    ['less than a revolution', TURN_MS / 2],
    ['several revolutions', 3 * TURN_MS],
  ])('reads one slot for each overdue tick after a stop of %s', async (_, stopMs) => {
    const { wheel, reads } = await filledWheel();
    const found = DUE_TIMES.map((timeMs) => wheel.nextAt(timeMs - 9000, NOW + stopMs));
    expect(found).toEqual(DUE_TIMES);
    expect(reads.mock.calls.map(([, , length]) => length)).toEqual(DUE_TIMES.map(() => SLOT_SIZE));
  });

  it('finds a tick that lies more than a revolution ahead', async () => {
    const { wheel } = await filledWheel();
    expect(wheel.nextAt(NOW - 2 * TURN_MS, NOW + 1000)).toBe(NOW);
    expect(wheel.nextAt(NOW - 2 * TURN_MS, NOW)).toBeUndefined();
  });
});
