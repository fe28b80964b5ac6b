import { runInNewContext } from 'node:vm';
import { createBlockTable, READER_PROGRAM } from './reader-program.js';

const RECORD_SIZE = 1250;
const RECORDS = 640;
const BATCH = 32;
/** Cloud disks count a larger read as several. */
const DISK_READ_SIZE_MAX = 256 * 1024;

/** Runs the program on a model of a page cache before a disk with 3,000 reads per second. @returns the costs for each record */
function drain({ queues = 8, oneIn = 10, isCached = false, callMs = 0.002 }) {
  const cached: { from: number; to: number }[] = [];
  let [nowMs, calls, diskReads, bytes] = [0, 0, 0, 0];
  const readSync = (...[, , , length, from]: [number, Uint8Array, number, number, number]) => {
    bytes += length;
    // The thread is preempted now and then.
    nowMs += ++calls % 50 === 0 ? 3 : callMs;
    if (isCached || cached.findLast((range) => range.from <= from && from + length <= range.to) !== undefined) return length;
    cached.push({ from, to: from + length });
    diskReads += Math.ceil(length / DISK_READ_SIZE_MAX);
    nowMs += Math.ceil(length / DISK_READ_SIZE_MAX) / 3;
    return length;
  };
  const on = (_: string, read: (request: number[]) => void) => {
    for (let first = 0; first < RECORDS; first += BATCH)
      for (let queue = 0; queue < queues; queue += 1)
        read([3, ...Array.from({ length: BATCH }, (_, i) => [((first + i) * queues + queue) * oneIn * RECORD_SIZE, RECORD_SIZE]).flat()]);
  };
  const replies: boolean[] = [];
  const parentPort = { on, postMessage: (reply: boolean) => replies.push(reply) };
  const workerData = createBlockTable();
  runInNewContext(READER_PROGRAM, { require: () => ({ readSync, performance: { now: () => nowMs }, parentPort, workerData }) });
  expect(replies).toEqual(Array((queues * RECORDS) / BATCH).fill(true));
  return { diskReads: diskReads / (queues * RECORDS), bytes: bytes / (queues * RECORDS) };
}

describe('the program of a reader thread', () => {
  it('reads only the records while they are in the page cache', () => {
    expect(drain({ isCached: true })).toEqual({ diskReads: 0, bytes: RECORD_SIZE });
  });

  it.each([0.06, 1])('reads little more than the records if a cached read takes %d ms', (callMs) => {
    expect(drain({ isCached: true, callMs }).bytes).toBeLessThan(1.5 * RECORD_SIZE);
  });

  it.each([
    [10, 0.07],
    [50, 0.35],
  ])('reads whole blocks of a cold file for a topic with one message in %d', (oneIn, diskReadsMax) => {
    expect(drain({ oneIn }).diskReads).toBeLessThan(diskReadsMax);
  });

  it('reads only the records of a cold file if each block has few of them', () => {
    expect(drain({ queues: 1, oneIn: 200 })).toEqual({ diskReads: 1, bytes: RECORD_SIZE });
  });
});
