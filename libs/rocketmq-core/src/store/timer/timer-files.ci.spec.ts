import { crashPolicies, type MemoryFileSystem } from '../../../testing/memory-file-system.js';
import { SeededRandom } from '../../../testing/seeded-random.js';
import { SlowReadFileSystem } from '../../../testing/slow-read-file-system.js';
import { sampleOf, sizes } from '../../../test/kit/sizes.js';
import { filesOn, newDisk } from '../../../test/kit/timer-files.js';
import { isDelete, isRoll, outMsOf, UNIT_SIZE, type TimerUnit } from './log-layout.js';
import { decodeTimerCheckpoint } from './timer-checkpoint-file.js';
import type { TimerEntry, TimerFiles } from './timer-files.js';

const NOW = 1_700_000_000_000;
const LOG = '/store/timerlog/00000000000000000000';
const flushNothing = () => Promise.resolve();

const someEntry = { outMs: NOW + 5000, writeTimeMs: NOW, isDelete: false, size: 90, topicHash: 7 };
const entry = (n: number, more: Partial<TimerEntry> = {}): TimerEntry => ({ ...someEntry, physicalOffset: n * 100, ...more });

async function unitsAt(timer: TimerFiles, timeMs: number): Promise<(TimerUnit | undefined)[]> {
  const { units } = await timer.chain(timeMs, timer.lastPositionAt(timeMs), Infinity);
  return Promise.all(units.toReversed().map(async ({ position }) => timer.unit(position)));
}
const physicalOffsets = async (timer: TimerFiles, timeMs: number) => (await unitsAt(timer, timeMs)).map((unit) => unit?.physicalOffset);

describe('the files of the timer', () => {
  it('does not exist before the first message', () => {
    const disk = newDisk();
    const timer = filesOn(disk);
    expect(timer.open(() => undefined)).toBeUndefined();
    expect(timer.nextAt(0, NOW)).toBeUndefined();
    expect(timer.countAt(NOW)).toBe(0);
    expect(disk.listSync('/store')).toEqual(['config']);
    timer.add(entry(1));
    timer.commit();
    expect(disk.statSync('/store/timerwheel')?.size).toBe(1000 * 2 * 32);
    expect(disk.statSync(LOG)?.size).toBe(4096);
    timer.close();
  });

  it('hands the messages of a tick out in the order in which they came', async () => {
    const timer = filesOn(newDisk());
    [1, 2, 3].forEach((n) => timer.add(entry(n)));
    timer.add(entry(4, { outMs: NOW + 6000 }));
    timer.commit();
    expect(timer.nextAt(NOW, NOW + 10_000)).toBe(NOW + 5000);
    expect(await physicalOffsets(timer, NOW + 5000)).toEqual([100, 200, 300]);
    expect(timer.countAt(NOW + 5000)).toBe(3);
    expect(timer.waitingCount).toBe(4);
    timer.clear(NOW + 5000);
    expect(timer.waitingCount).toBe(1);
    expect(timer.nextAt(NOW, NOW + 10_000)).toBe(NOW + 6000);
    expect(timer.nextAt(NOW, NOW + 6000)).toBeUndefined();
    timer.close();
  });

  it('hands a long chain out in pieces', async () => {
    const timer = filesOn(newDisk());
    [1, 2, 3].forEach((n) => timer.add(entry(n)));
    timer.commit();
    const last = timer.lastPositionAt(NOW + 5000);
    const first = await timer.chain(NOW + 5000, last, 2);
    expect(first).toMatchObject({ units: [{ position: 2 * UNIT_SIZE }, { position: UNIT_SIZE }], next: 0 });
    expect(await timer.chain(NOW + 5000, first.next, 2)).toMatchObject({ units: [{ position: 0 }], next: -1 });
    timer.close();
  });

  it('marks a recall and counts it against its target', async () => {
    const timer = filesOn(newDisk());
    timer.add(entry(1));
    timer.add(entry(2, { isDelete: true }));
    timer.commit();
    const [first, second] = await unitsAt(timer, NOW + 5000);
    expect([first, second].map((unit) => unit !== undefined && isDelete(unit))).toEqual([false, true]);
    expect([timer.countAt(NOW + 5000), timer.waitingCount]).toEqual([0, 0]);
    timer.close();
  });

  it.each([
    [499, false, 499],
    [500, true, 250],
    [665, true, 250],
    [666, true, 500],
    [5000, true, 500],
  ])('a message due in %d ticks: rolled %s, in the slot of %d', async (ticks, rolled, slot) => {
    const timer = filesOn(newDisk());
    timer.add(entry(1, { outMs: NOW + ticks * 1000 }));
    timer.commit();
    expect(timer.nextAt(NOW, NOW + 10_000_000)).toBe(NOW + slot * 1000);
    const unit = await timer.unit(0);
    expect(unit !== undefined && isRoll(unit)).toBe(rolled);
    timer.close();
  });

  it('marks the end of a full log file and goes on in the next', async () => {
    const disk = newDisk();
    const timer = filesOn(disk);
    for (let n = 0; n < 100; n++) timer.add(entry(n));
    timer.commit();
    const perFile = Math.floor((4096 - 16) / UNIT_SIZE);
    const first = disk.readFileSync(LOG) ?? Buffer.alloc(0);
    expect(first.readInt32BE(perFile * UNIT_SIZE)).toBe(4096 - perFile * UNIT_SIZE);
    expect(first.readInt32BE(perFile * UNIT_SIZE + 12)).toBe(-875286124);
    expect(await physicalOffsets(timer, NOW + 5000)).toEqual(Array.from({ length: 100 }, (_, n) => n * 100));
    timer.close();
  });

  it('keeps a file in which a message waits although one that was written again behind it is gone', async () => {
    const disk = newDisk();
    const timer = filesOn(disk);
    const perFile = Math.floor((4096 - 16) / UNIT_SIZE);
    timer.add(entry(1));
    for (let n = 2; n < perFile; n++) timer.add(entry(n * 10, { outMs: NOW + 100_000 }));
    timer.commit();
    await timer.keepOnly(NOW + 5000, [0]);
    timer.add(entry(5000));
    await timer.flush({ readTimeMs: NOW, queueOffset: perFile }, flushNothing, NOW);
    await timer.removeExpired(1000);
    expect(await physicalOffsets(timer, NOW + 100_000)).toHaveLength(perFile - 2);
    await timer.removeExpired(100_000);
    expect(disk.existsSync(LOG)).toBe(false);
    timer.close();
  });

  it.each(sampleOf(crashPolicies, sizes.rechainPoliciesOneIn))('loses no unit in a crash during a rewrite (%s)', async (policy) => {
    const disk = newDisk();
    for (const folder of ['/', '/store']) disk.syncFolderSync(folder);
    const timer = filesOn(disk, { logFileSize: 1024 * 1024 });
    const count = 5000;
    for (let n = 0; n < count; n++) timer.add(entry(n));
    timer.commit();
    await timer.flush({ readTimeMs: NOW, queueOffset: count }, flushNothing, NOW);
    const pictures: MemoryFileSystem[] = [];
    const takePicture = () => void pictures.push(disk.picture(policy, new SeededRandom(pictures.length + 1)));
    disk.fault = takePicture;
    const delivered = 500;
    await timer.keepOnly(
      NOW + 5000,
      Array.from({ length: count - delivered }, (_, i) => (delivered + i) * UNIT_SIZE),
    );
    takePicture();
    expect(pictures.length).toBeGreaterThan(4);
    for (const picture of pictures) {
      const again = filesOn(picture, { logFileSize: 1024 * 1024 });
      again.open(() => undefined);
      const found = new Set(await physicalOffsets(again, NOW + 5000));
      expect(Array.from({ length: count - delivered }, (_, i) => (delivered + i) * 100).filter((offset) => !found.has(offset))).toEqual([]);
      again.close();
    }
    expect(await physicalOffsets(timer, NOW + 5000)).toEqual(Array.from({ length: count - delivered }, (_, i) => (delivered + i) * 100));
    timer.close();
  });

  it('finds everything again after a clean end', async () => {
    const disk = newDisk();
    const timer = filesOn(disk);
    for (let n = 0; n < 100; n++) timer.add(entry(n, { outMs: NOW + 5000 + (n % 3) * 1000 }));
    timer.commit();
    await timer.flush({ readTimeMs: NOW, queueOffset: 100 }, flushNothing, NOW);
    timer.close();
    const again = filesOn(disk);
    expect(again.open(() => undefined)).toMatchObject({ readTimeMs: NOW, queueOffset: 100, deliveredBelow: 100 });
    expect([5000, 6000, 7000].map((ms) => again.countAt(NOW + ms))).toEqual([34, 33, 33]);
    expect(again.waitingCount).toBe(100);
    expect((await physicalOffsets(again, NOW + 6000)).slice(0, 3)).toEqual([100, 400, 700]);
    again.add(entry(500));
    again.commit();
    expect((await physicalOffsets(again, NOW + 5000)).at(-1)).toBe(50_000);
    again.close();
  });

  it('does not count the slots that Apache leaves behind after their delivery', async () => {
    const disk = newDisk();
    const timer = filesOn(disk);
    timer.add(entry(1));
    timer.add(entry(2, { outMs: NOW + 7000 }));
    await timer.flush({ readTimeMs: NOW + 6000, queueOffset: 2 }, flushNothing, NOW + 6000);
    timer.close();
    const again = filesOn(disk);
    again.open(() => undefined);
    expect(again.waitingCount).toBe(1);
    // One revolution later, a new message takes the old slot.
    again.add(entry(3, { writeTimeMs: NOW + 2_000_000, outMs: NOW + 2_005_000 }));
    expect(again.waitingCount).toBe(2);
    again.close();
  });

  it('takes units into the wheel that a crash kept out of it, and knows their messages', async () => {
    const disk = newDisk();
    const timer = filesOn(disk);
    timer.add(entry(1));
    timer.commit();
    await timer.flush({ readTimeMs: NOW, queueOffset: 1 }, flushNothing, NOW);
    timer.add(entry(2));
    timer.add(entry(3, { outMs: NOW + 7000 }));
    timer.commit();
    const again = filesOn(disk);
    const start = again.open(() => undefined);
    expect(start).toMatchObject({ queueOffset: 1 });
    expect([100, 200, 300, 400].map((offset) => start?.isWaiting(offset))).toEqual([false, true, true, false]);
    expect(await physicalOffsets(again, NOW + 5000)).toEqual([100, 200]);
    expect([again.countAt(NOW + 5000), again.waitingCount]).toEqual([2, 3]);
    expect(await physicalOffsets(again, NOW + 7000)).toEqual([300]);
    again.close();
  });

  it('counts everything as waiting when a crash came before the first checkpoint', async () => {
    const disk = newDisk();
    const timer = filesOn(disk);
    timer.add(entry(1, { outMs: NOW + 3000 }));
    timer.add(entry(2));
    timer.commit();
    const again = filesOn(disk);
    expect(again.open(() => undefined)).toMatchObject({ readTimeMs: 0, oldestMs: NOW + 3000, queueOffset: 0 });
    expect(await physicalOffsets(again, NOW + 3000)).toEqual([100]);
    again.close();
  });

  it('does not revive what was delivered', async () => {
    const disk = newDisk();
    const timer = filesOn(disk);
    timer.add(entry(1));
    timer.commit();
    timer.clear(NOW + 5000);
    await timer.flush({ readTimeMs: NOW + 6000, queueOffset: 1 }, flushNothing, NOW);
    const again = filesOn(disk);
    again.open(() => undefined);
    expect(again.nextAt(NOW, NOW + 100_000)).toBeUndefined();
    again.close();
  });

  it('builds a lost wheel from the log', async () => {
    const disk = newDisk();
    const timer = filesOn(disk);
    for (let n = 0; n < 200; n++) timer.add(entry(n));
    timer.commit();
    await timer.flush({ readTimeMs: NOW, queueOffset: 200 }, flushNothing, NOW);
    timer.close();
    disk.removeSync('/store/timerwheel');
    const again = filesOn(disk);
    expect(again.open(() => undefined)).toMatchObject({ queueOffset: 200 });
    expect(await physicalOffsets(again, NOW + 5000)).toHaveLength(200);
    again.close();
  });

  it('goes back in the queue when the log has lost units', async () => {
    const disk = newDisk();
    const timer = filesOn(disk);
    [0, 1, 2, 3].forEach((n) => timer.add(entry(n)));
    timer.commit();
    await timer.flush({ readTimeMs: NOW, queueOffset: 4 }, flushNothing, NOW);
    timer.close();
    disk.openSync(LOG, 'write').writeSync(Buffer.alloc(UNIT_SIZE * 2), UNIT_SIZE * 2);
    const again = filesOn(disk);
    // The message of unit 1 has expired from the commit log.
    expect(again.open((unit) => (unit.physicalOffset === 0 ? 0 : undefined))).toMatchObject({ queueOffset: 1, deliveredBelow: 4 });
    expect(await physicalOffsets(again, NOW + 5000)).toEqual([0, 100]);
    again.close();
  });

  it('makes messages durable before the log, the log before the wheel, the wheel before the checkpoint', async () => {
    const disk = newDisk();
    const timer = filesOn(disk);
    timer.add(entry(1));
    timer.commit();
    const order: string[] = [];
    disk.fault = ({ kind, path }) => void (kind === 'sync' && order.push(path));
    await timer.flush({ readTimeMs: NOW, queueOffset: 1 }, () => Promise.resolve(void order.push('messages')), NOW);
    expect(order).toEqual(['messages', LOG, '/store/timerwheel', '/store/config/timercheck']);
    expect(decodeTimerCheckpoint(disk.readFileSync('/store/config/timercheck') ?? Buffer.alloc(0))).toMatchObject({
      readTimeMs: NOW,
      queueOffset: 1,
      masterQueueOffset: 1,
      logFlushedPosition: UNIT_SIZE,
    });
    timer.close();
  });

  it('writes neither wheel nor checkpoint when the log cannot be made durable', async () => {
    const disk = newDisk();
    const timer = filesOn(disk);
    timer.add(entry(1));
    timer.commit();
    disk.fault = ({ kind, path }) => (kind === 'sync' && path === LOG ? 'EIO' : undefined);
    await expect(timer.flush({ readTimeMs: NOW, queueOffset: 1 }, flushNothing, NOW)).rejects.toThrow(/EIO/);
    disk.fault = undefined;
    expect(decodeTimerCheckpoint(disk.readFileSync('/store/config/timercheck') ?? Buffer.alloc(0)).queueOffset).toBe(0);
    expect(disk.readFileSync('/store/timerwheel')?.some((byte) => byte !== 0)).toBe(false);
    // The changes are still in memory, and the next flush writes them.
    expect(await physicalOffsets(timer, NOW + 5000)).toEqual([100]);
    timer.close();
  });

  it('writes units again whose sync has failed', async () => {
    const disk = newDisk();
    for (const folder of ['/', '/store']) disk.syncFolderSync(folder);
    const timer = filesOn(disk);
    timer.add(entry(1));
    timer.commit();
    disk.fault = ({ kind, path }) => (kind === 'sync' && path === LOG ? 'EIO' : undefined);
    await expect(timer.flush({ readTimeMs: NOW, queueOffset: 1 }, flushNothing, NOW)).rejects.toThrow(/EIO/);
    disk.fault = undefined;
    await timer.flush({ readTimeMs: NOW, queueOffset: 1 }, flushNothing, NOW);
    const again = filesOn(disk.crash('nothing', new SeededRandom(1)));
    expect(again.open(() => undefined)).toMatchObject({ queueOffset: 1 });
    expect(await physicalOffsets(again, NOW + 5000)).toEqual([100]);
    again.close();
  });

  it('leaves out units whose records the commit log has lost', async () => {
    const disk = newDisk();
    const timer = filesOn(disk);
    timer.add(entry(1));
    timer.commit();
    await timer.flush({ readTimeMs: NOW, queueOffset: 1 }, flushNothing, NOW);
    [2, 3, 4].forEach((n) => timer.add(entry(n)));
    timer.commit();
    const again = filesOn(disk);
    const start = again.open(() => undefined, 290);
    expect([200, 300, 400].map((offset) => start?.isWaiting(offset))).toEqual([true, false, false]);
    expect(await physicalOffsets(again, NOW + 5000)).toEqual([100, 200]);
    again.add(entry(3, { outMs: NOW + 7000 }));
    again.commit();
    const third = filesOn(disk);
    third.open(() => undefined, 390);
    expect([await physicalOffsets(third, NOW + 5000), await physicalOffsets(third, NOW + 7000)]).toEqual([[100, 200], [300]]);
    expect(third.waitingCount).toBe(3);
    third.close();
  });

  it('durably erases units that follow a hole in the log', async () => {
    const disk = newDisk();
    for (const folder of ['/', '/store']) disk.syncFolderSync(folder);
    const timer = filesOn(disk);
    timer.add(entry(0));
    timer.commit();
    await timer.flush({ readTimeMs: NOW, queueOffset: 1 }, flushNothing, NOW);
    for (let n = 1; n < 60; n++) timer.add(entry(n));
    timer.commit();
    const log = disk.openSync(LOG, 'write');
    log.writeSync(Buffer.alloc(512), 512);
    log.datasyncSync();
    const again = filesOn(disk);
    again.open(() => undefined);
    const before = await physicalOffsets(again, NOW + 5000);
    expect(before).toEqual(Array.from({ length: 10 }, (_, n) => n * 100));
    expect(
      disk
        .picture('nothing', new SeededRandom(1))
        .readFileSync(LOG)
        ?.subarray(10 * UNIT_SIZE)
        .some((byte) => byte !== 0),
    ).toBe(false);
    for (let n = 100; n < 111; n++) again.add(entry(n));
    again.commit();
    await again.flush({ readTimeMs: NOW, queueOffset: 111 }, flushNothing, NOW);
    again.close();
    const third = filesOn(disk);
    third.open(() => undefined);
    expect(await physicalOffsets(third, NOW + 5000)).toEqual([...before, ...Array.from({ length: 11 }, (_, n) => 10_000 + n * 100)]);
    third.close();
  });

  it('reads the wheel once at the start, and only units that the last flush did not cover', async () => {
    const disk = new SlowReadFileSystem();
    disk.makeFolderSync('/store/config');
    const bytesRead = new Map<string, number>();
    disk.onReadSync = (path, _, length) => void bytesRead.set(path, (bytesRead.get(path) ?? 0) + length);
    const readBy = (timer: TimerFiles) => {
      bytesRead.clear();
      timer.open(() => undefined);
      return { wheel: bytesRead.get('/store/timerwheel'), units: Math.floor((bytesRead.get(LOG) ?? 0) / UNIT_SIZE) };
    };
    const add = (timer: TimerFiles, from: number) => {
      for (let n = from; n < from + 20_000; n++) timer.add(entry(n, { outMs: NOW + 5000 + (n % 400) * 1000 }));
      timer.commit();
    };
    const sizes = { logFileSize: 8 * 1024 * 1024 };
    const first = filesOn(disk, sizes);
    add(first, 0);
    await first.flush({ readTimeMs: NOW, queueOffset: 20_000 }, flushNothing, NOW);
    first.close();
    const second = filesOn(disk, sizes);
    const afterCleanStop = readBy(second);
    expect(afterCleanStop.wheel).toBe(1000 * 2 * 32);
    expect(afterCleanStop.units).toBeLessThan(1200);
    add(second, 20_000);
    const third = filesOn(disk, sizes);
    const afterCrash = readBy(third);
    expect(afterCrash.wheel).toBe(1000 * 2 * 32);
    expect(afterCrash.units).toBeLessThan(21_200);
    expect([third.waitingCount, third.countAt(NOW + 5000)]).toEqual([40_000, 100]);
    third.close();
  });

  it('refuses a wheel that is too long', () => {
    const disk = newDisk();
    disk.openSync('/store/timerwheel', 'create').truncateSync(1000 * 2 * 32 + 1);
    expect(() => filesOn(disk).open(() => undefined)).toThrow(/timerwheel.*64001 bytes/);
  });

  it('builds a wheel again that is too short', async () => {
    const disk = newDisk();
    const timer = filesOn(disk);
    timer.add(entry(1));
    timer.commit();
    await timer.flush({ readTimeMs: NOW, queueOffset: 1 }, flushNothing, NOW);
    timer.close();
    disk.openSync('/store/timerwheel', 'write').truncateSync(1000);
    const again = filesOn(disk);
    again.open(() => undefined);
    expect(disk.statSync('/store/timerwheel')?.size).toBe(1000 * 2 * 32);
    expect(await physicalOffsets(again, NOW + 5000)).toEqual([100]);
    again.close();
  });

  it('keeps ticks of different turns of the wheel apart', async () => {
    const timer = filesOn(newDisk(), { slotsTotal: 100, rollWindowSlots: 40 });
    timer.add(entry(1));
    timer.commit();
    expect(timer.countAt(NOW + 5000 + 200_000)).toBe(0);
    expect(timer.nextAt(NOW + 6000, NOW + 5000 + 200_001)).toBeUndefined();
    expect(timer.nextAt(NOW - 10_000_000, NOW + 10_000)).toBe(NOW + 5000);
    const unit = await timer.unit(0);
    expect(unit && outMsOf(unit)).toBe(NOW + 5000);
    timer.close();
  });
});
