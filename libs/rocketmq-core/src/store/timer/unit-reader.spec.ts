import { SlowReadFileSystem } from '../../../testing/slow-read-file-system.js';
import { HandleCache } from '../segments/handle-cache.js';
import { SegmentList } from '../segments/segment-list.js';
import { UNIT_SIZE } from './log-layout.js';
import { TimerLog } from './timer-log.js';
import { UnitReader } from './unit-reader.js';

const FOLDER = '/timerlog';
/** More units than are kept in memory. */
const MANY = 30_000;

function openOn(files: SlowReadFileSystem, end: number): { log: TimerLog; reader: UnitReader } {
  const log = new TimerLog(
    new SegmentList({ files, handles: new HandleCache(files, 4), folder: FOLDER, segmentSize: 1000 * UNIT_SIZE + 16 }),
  );
  log.segments.load(true);
  log.startAt(end);
  return { log, reader: new UnitReader(log) };
}

/** @returns positions of units with consecutive physical offsets from `from` on */
function write(log: TimerLog, from: number, count: number): number[] {
  const positions = Array.from({ length: count }, (_, i) =>
    log.append({ prevPosition: -1, magic: 1, writeTimeMs: 0, delayMs: 0, physicalOffset: from + i, size: 1, topicHash: 0 }),
  );
  log.commit();
  return positions;
}

async function offsetsAt(reader: UnitReader, positions: readonly number[]): Promise<(number | undefined)[]> {
  const offsets: (number | undefined)[] = [];
  for (const position of positions) offsets.push((await reader.read(position))?.physicalOffset);
  return offsets;
}

describe('UnitReader', () => {
  let files: SlowReadFileSystem;
  beforeEach(() => {
    files = new SlowReadFileSystem();
    files.makeFolderSync(FOLDER);
  });
  const refuseSync = () => {
    files.onReadSync = (path) => {
      throw new Error(`${path} was read synchronously`);
    };
  };

  it.each(['forwards', 'back'])('reads units that were there before together with their neighbours, %s', async (way) => {
    const before = openOn(files, 0).log;
    const positions = write(before, 0, 2000);
    const { reader } = openOn(files, before.end);
    refuseSync();
    const offsets = Array.from({ length: 2000 }, (_, i) => i);
    if (way === 'back') [positions, offsets].forEach((list) => list.reverse());
    expect(await offsetsAt(reader, positions)).toEqual(offsets);
    expect(files.begun).toHaveLength(8);
  });

  it('has what came last in memory', () => {
    const { log, reader } = openOn(files, 0);
    const positions = write(log, 0, 100);
    refuseSync();
    expect(positions.map((position) => reader.read(position))).toMatchObject(positions.map((_, physicalOffset) => ({ physicalOffset })));
    expect(files.begun).toEqual([]);
  });

  it('finds units that were written behind those it has read', async () => {
    const before = openOn(files, 0).log;
    const [first = -1] = write(before, 0, 10);
    const { log, reader } = openOn(files, before.end);
    expect(await offsetsAt(reader, [first])).toEqual([0]);
    const [next = -1] = write(log, 10, 1);
    write(log, 11, MANY);
    expect(await offsetsAt(reader, [next])).toEqual([10]);
  });

  it('does not go through the thread pool for what was written lately', () => {
    const { log, reader } = openOn(files, 0);
    const [first = -1] = write(log, 0, MANY);
    expect(reader.read(first)).toMatchObject({ physicalOffset: 0 });
  });

  it.each(['forwards', 'back'])('reads the recent units of a burst %s with less than one read for every ten', async (way) => {
    const { log, reader } = openOn(files, 0);
    const positions = write(log, 0, MANY).slice(0, 3000);
    const offsets = positions.map((_, i) => i);
    if (way === 'back') [positions, offsets].forEach((list) => list.reverse());
    let syncReads = 0;
    files.onReadSync = () => void (syncReads += 1);
    expect(await offsetsAt(reader, positions)).toEqual(offsets);
    expect(syncReads + files.begun.length).toBeLessThan(positions.length / 10);
  });

  it('reads a unit whose neighbour cannot be read', async () => {
    const before = openOn(files, 0).log;
    const [first = -1, , third = -1] = write(before, 0, 200);
    const { reader } = openOn(files, before.end);
    files.unreadable = { path: FOLDER, from: first, to: first + UNIT_SIZE };
    expect(await offsetsAt(reader, [third])).toEqual([2]);
    await expect(offsetsAt(reader, [first])).rejects.toThrow('EIO');
  });

  it('finds nothing where nothing was committed', async () => {
    const { log, reader } = openOn(files, 0);
    write(log, 0, 1);
    const position = log.append({ prevPosition: -1, magic: 1, writeTimeMs: 0, delayMs: 0, physicalOffset: 1, size: 1, topicHash: 0 });
    expect(await offsetsAt(reader, [-1, 1, position, position + UNIT_SIZE])).toEqual([undefined, undefined, undefined, undefined]);
  });
});
