import { isDeepStrictEqual } from 'node:util';
import { writeAt } from '../../testing/disk-pictures.js';
import { NOW, TimerBed } from '../../testing/timer-bed.js';
import { sampleOf, SEARCH_TIMEOUT_MS, sizes } from '../kit/sizes.js';
import { UNIT_SIZE } from '../../src/store/timer/log-layout.js';
import { SLOT_SIZE } from '../../src/store/timer/wheel-layout.js';

const LOG = '/store/timerlog/00000000000000000000';
const WHEEL = '/store/timerwheel';
const settings = { rollWindowSlots: 4 };
const slotOfSecond = (second: number) => ((NOW / 1000 + second) % 8000) * SLOT_SIZE;

/** One message is delivered. The third tick has three messages and a recall; the last message rolls in the fifth. */
async function stoppedTimer(): Promise<TimerBed> {
  const bed = await new TimerBed(undefined, settings).open();
  const dueAt = (second: number) => ({ TIMER_DELIVER_MS: String(NOW + second * 1000) });
  for (const [body, second] of Object.entries({ first: 1, a: 3, recalled: 3, b: 3 })) await bed.send(body, dueAt(second));
  await bed.send('recall', { ...dueAt(3), TIMER_DEL_UNIQKEY: 'recalled' });
  await bed.send('rolled', dueAt(7));
  await bed.send('c', dueAt(4));
  await bed.clock.advance(1100);
  await bed.close();
  return bed;
}

/** @returns what is delivered just before the third tick ends, and after the last */
async function deliveries(stopped: TimerBed, damage?: (running: TimerBed) => void): Promise<string[][]> {
  const bed = await new TimerBed(stopped, settings).open();
  damage?.(bed);
  await bed.send('new', { TIMER_DELIVER_MS: String(NOW + 3000) });
  await bed.clock.advance(1800);
  const early = await bed.delivered();
  await bed.clock.advance(6000);
  const all = await bed.delivered();
  await bed.close();
  return [early, all];
}

function flip({ disk }: TimerBed, path: string, bit: number): void {
  writeAt(disk, path, bit >> 3, Buffer.from([(disk.readFileSync(path)?.[bit >> 3] ?? 0) ^ (1 << (bit & 7))]));
}

const expected = [['first'], ['first', 'a', 'b', 'new', 'c', 'rolled']];

describe('a timer with damaged files delivers each message once, and none early', () => {
  it.each([
    ['its log', LOG, 0, 7 * UNIT_SIZE],
    ['its wheel', WHEEL, slotOfSecond(1), 4 * SLOT_SIZE],
  ])(
    'when a bit of %s has flipped',
    async (_, path, from, size) => {
      const wrong: string[] = [];
      for (const bit of sampleOf([...Array(size * 8).keys()], sizes.timerBitsOneIn)) {
        const bed = await stoppedTimer();
        flip(bed, path, from * 8 + bit);
        const found = await deliveries(bed);
        if (!isDeepStrictEqual(found, expected)) wrong.push(`bit ${bit}: ${JSON.stringify(found)}`);
      }
      expect(wrong).toEqual([]);
    },
    SEARCH_TIMEOUT_MS,
  );

  it.each([
    ['several units are erased', 0, Buffer.alloc(6 * UNIT_SIZE)],
    ['a huge size is met after a part of its tick is delivered', 3 * UNIT_SIZE + 36, Buffer.from([1])],
    ['a time looks like one of another precision', 4 * UNIT_SIZE + 16, Buffer.from([0x40])],
  ])('when %s', async (_, position, bytes) => {
    const bed = await stoppedTimer();
    writeAt(bed.disk, LOG, position, bytes);
    expect(await deliveries(bed)).toEqual(expected);
  });

  describe.each([2, 3, 4])('when the slot of second %i is erased', (second) => {
    const erase = ({ disk }: TimerBed) => writeAt(disk, WHEEL, slotOfSecond(second), Buffer.alloc(SLOT_SIZE));

    it('during a stop', async () => {
      const bed = await stoppedTimer();
      erase(bed);
      expect(await deliveries(bed)).toEqual(expected);
    });

    it('while it runs', async () => {
      expect(await deliveries(await stoppedTimer(), erase)).toEqual(expected);
    });

    it('before a restart', async () => {
      const bed = await new TimerBed(await stoppedTimer(), settings).open();
      erase(bed);
      await bed.close();
      expect(await deliveries(bed)).toEqual(expected);
    });
  });

  it('when a slave passes the damaged unit of a message that its master has not rolled', async () => {
    const stopped = await stoppedTimer();
    writeAt(stopped.disk, LOG, 5 * UNIT_SIZE, Buffer.alloc(UNIT_SIZE));
    stopped.clock.skip(4000);
    const bed = await new TimerBed(stopped, { ...settings, role: 'elected-slave' }).open();
    await bed.loop.follow({ readTimeMs: NOW + 5000, queueOffset: 7 });
    await bed.close();
    const master = await new TimerBed(bed, settings).open();
    await master.clock.advance(3000);
    expect(await master.delivered()).toEqual(['first', 'rolled']);
    await master.close();
  });
});

it('loses no message that became due during a stop when a bit of the checkpoint has flipped', async () => {
  for (const bit of sampleOf([...Array(48 * 8).keys()], sizes.timerBitsOneIn)) {
    const stopped = await stoppedTimer();
    flip(stopped, '/store/config/timercheck', bit);
    stopped.clock.skip(10_000);
    const [, all] = await deliveries(stopped);
    expect([bit, new Set(all)]).toEqual([bit, new Set(expected[1])]);
  }
});
