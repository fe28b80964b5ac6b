const BLOCKS = 4096;
const sharedIntegers = (count: number) => new Int32Array(new SharedArrayBuffer(4 * count));

/** What all threads of a store know about the disk. It only guides their prefetching, so a lost update does no harm. */
export const createBlockTable = () => ({ names: sharedIntegers(BLOCKS), misses: sharedIntegers(BLOCKS), savedReads: sharedIntegers(1) });
export type BlockTable = ReturnType<typeof createBlockTable>;

/**
 * The program of a reader thread. It is text instead of a file, so that bundlers and test runners do not have to find it.
 *
 * A request consists of a descriptor, followed by the position and the length of each range. The thread reads the ranges into its shared
 * memory, back to back, and replies whether it has read every byte.
 *
 * The kernel does not read ahead of scattered reads, and many disks allow only a few thousand reads per second. So when a block of 1 MiB
 * costs six reads from the disk, the thread brings the whole block into the page cache. The reads that this saves pay for fetching
 * further blocks at their first miss.
 *
 * Only its duration shows that a read has missed the cache. A single slow read proves nothing, because the thread may have been preempted.
 * On some file systems every call is slow, so the thread repeats the read first, and leaves the block alone unless the repeat is much faster.
 */
export const READER_PROGRAM = `
const { readSync } = require('node:fs');
const { performance } = require('node:perf_hooks');
const { parentPort, workerData: { memory, names, misses, savedReads } } = require('node:worker_threads');

const BLOCK_SIZE = 1024 * 1024;
const MISS_MS = 0.05;
const MISSES_MAX = 6;
const BLOCK_COST = 5;
const SAVED_READS_MAX = 1024;
const CACHE_GAIN_MIN = 3;
const FETCHED = -1;
const NO_GAIN = -2;
const blockOf = (position) => Math.floor(position / BLOCK_SIZE);
const nameOf = (request, at) => (request[0] * 1031 + blockOf(request[at])) | 0;
let scratch;
let lastFetched;
let hitsSinceMiss = Infinity;

function noteHit(name) {
  const slot = name & ${BLOCKS - 1};
  if (name !== lastFetched) hitsSinceMiss += 1;
  if (names[slot] === name && misses[slot] === FETCHED && savedReads[0] < SAVED_READS_MAX) savedReads[0] += 1;
}

function gainsFromCache(request, at, durationMs) {
  const startMs = performance.now();
  readSync(request[0], scratch, 0, request[at + 1], request[at]);
  return (performance.now() - startMs) * CACHE_GAIN_MIN <= durationMs;
}

function noteMiss(request, at, durationMs) {
  const name = nameOf(request, at);
  const slot = name & ${BLOCKS - 1};
  if (names[slot] !== name || misses[slot] === FETCHED) misses[slot] = 0;
  else if (misses[slot] === NO_GAIN) return;
  names[slot] = name;
  let expected = ++misses[slot];
  for (let next = at + 2; next < request.length && nameOf(request, next) === name; next += 2) expected += 1;
  if (expected < MISSES_MAX) {
    if (savedReads[0] < BLOCK_COST) return;
    savedReads[0] -= BLOCK_COST;
  }
  scratch ??= new Uint8Array(BLOCK_SIZE);
  // The first repeat may have been preempted too.
  const isGain = gainsFromCache(request, at, durationMs) || gainsFromCache(request, at, durationMs);
  misses[slot] = isGain ? FETCHED : NO_GAIN;
  if (!isGain) return;
  readSync(request[0], scratch, 0, BLOCK_SIZE, blockOf(request[at]) * BLOCK_SIZE);
  lastFetched = name;
}

function readRanges(request) {
  let startMs = performance.now();
  for (let at = 1, size = 0; at < request.length; size += request[at + 1], at += 2) {
    if (readSync(request[0], memory, size, request[at + 1], request[at]) < request[at + 1]) return false;
    const endMs = performance.now();
    if (endMs - startMs < MISS_MS) {
      noteHit(nameOf(request, at));
      startMs = endMs;
    } else {
      if (hitsSinceMiss < 4) noteMiss(request, at, endMs - startMs);
      hitsSinceMiss = 0;
      startMs = performance.now();
    }
  }
  return true;
}

parentPort.on('message', (request) => {
  try {
    parentPort.postMessage(readRanges(request));
  } catch {
    parentPort.postMessage(false);
  }
});
`;
