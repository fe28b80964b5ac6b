import { FakeClock } from '../../../testing/fake-clock.js';
import { crashPolicies, MemoryFileSystem, type CrashPolicy } from '../../../testing/memory-file-system.js';
import { SeededRandom } from '../../../testing/seeded-random.js';
import { SlowReadFileSystem } from '../../../testing/slow-read-file-system.js';
import { Words } from '../../base/index.js';
import { PropertyBytes } from '../../protocol/index.js';
import { silentLogger } from '../../runtime/index.js';
import { seedsOf } from '../../../test/kit/seeds.js';
import { searches } from '../../../test/kit/sizes.js';
import { indexHash } from './index-keys.js';
import { entryPosition, INDEX_SLOT_SIZE, indexFileSize, writeIndexEntry } from './index-layout.js';
import { MessageIndex } from './message-index.js';
import { SlotTable } from './slot-table.js';
import { endOfCheckpointed, restoreSlots } from './checkpointed-entries.js';

const NOW = 1_700_000_000_000;
/** Many messages share a key, so chains cross the checkpoint. */
const KEYS = 7;
const keyOf = (n: number) => `k${n % KEYS}`;
const hashOf = (n: number) => indexHash('orders', keyOf(n), 'key');
const idHashOf = (n: number) => indexHash('orders', `id${n}`, 'unique');

interface Sizes {
  readonly slotCount: number;
  readonly entryCount: number;
}

function indexOn(files: MemoryFileSystem, sizes: Sizes): MessageIndex {
  return new MessageIndex({ ...sizes, files, clock: new FakeClock(), logger: silentLogger, folder: '/index' });
}

function add(index: MessageIndex, from: number, to: number): void {
  for (let n = from; n <= to; n += 1)
    index.add({
      topic: 'orders',
      queueId: 0,
      queueOffset: n,
      physicalOffset: n * 100,
      size: 100,
      tagsCode: 0,
      storeTimestamp: NOW + n * 10,
      sysFlag: 0,
      properties: `UNIQ_KEY\u0001id${n}\u0002KEYS\u0001${keyOf(n)}\u0002`,
      propertyBytes: PropertyBytes.of(`UNIQ_KEY\u0001id${n}\u0002KEYS\u0001${keyOf(n)}\u0002`),
    });
}

/** Loads the index as recovery does. In this log every record has the key that its entry claims. */
function load(index: MessageIndex, checkpointed: number, logEnd: number): number {
  const isKeyOf = (at: number, keyHash: number) => at > 0 && at <= logEnd * 100 && [hashOf(at / 100), idHashOf(at / 100)].includes(keyHash);
  const { resumeAt } = index.load(1_000_000_000, { timestamp: 0, physicalOffset: checkpointed * 100, isKeyOf });
  return Math.max(1, Math.ceil(resumeAt / 100));
}

async function found(index: MessageIndex, keyHash: number): Promise<number[]> {
  const all: number[] = [];
  for await (const at of index.select({ keyHash, beginMs: 0, endMs: Number.MAX_SAFE_INTEGER })) all.push(at / 100);
  return all;
}

async function checkAll(index: MessageIndex, last: number): Promise<void> {
  const all = Array.from({ length: last }, (_, i) => last - i);
  const ofKeys: number[][] = [];
  for (let key = 0; key < KEYS; key += 1) ofKeys.push(await found(index, hashOf(key)));
  expect(ofKeys).toEqual(ofKeys.map((_, key) => all.filter((n) => n % KEYS === key)));
  const ofIds: number[][] = [];
  for (const n of all) ofIds.push(await found(index, idHashOf(n)));
  expect(ofIds).toEqual(all.map((n) => [n]));
}

describe('an index file behind a checkpoint', () => {
  it.each(crashPolicies)('leads to all messages after a crash that leaves %s, and another one', async (policy) => {
    for (const seed of seedsOf(searches.indexCrashes)) await crashTwice(policy, new SeededRandom(seed));
  });

  it('leads to all keys of a message whose entries continued in a lost file', async () => {
    // Two messages and the first key of the third fill a file.
    const sizes = { slotCount: 8, entryCount: 6 };
    const disk = new MemoryFileSystem();
    disk.makeFolderSync('/index');
    const index = indexOn(disk, sizes);
    add(index, 1, 4);
    expect(await index.flush()).toBe(true);
    index.close();
    const [, second] = disk.listSync('/index');
    disk.removeSync(`/index/${second}`);
    const again = indexOn(disk, sizes);
    add(again, load(again, 4, 4), 4);
    await checkAll(again, 4);
  });

  async function crashTwice(policy: CrashPolicy, random: SeededRandom): Promise<void> {
    const sizes = { slotCount: 1 + random.below(40), entryCount: 64 + random.below(200) };
    const disk = new MemoryFileSystem();
    disk.makeFolderSync('/index');
    disk.syncFolderSync('/');
    const checkpointed = 1 + random.below(60);
    const last = checkpointed + random.below(60);
    let index = indexOn(disk, sizes);
    add(index, 1, checkpointed);
    expect(await index.flush()).toBe(true);
    add(index, checkpointed + 1, last);
    await cutShort(disk, index, random);
    // The log has lost its end too.
    const logEnd = checkpointed + random.below(last - checkpointed + 1);

    const second = disk.crash(policy, random);
    index = indexOn(second, sizes);
    add(index, load(index, checkpointed, logEnd), logEnd);
    await checkAll(index, logEnd);
    await cutShort(second, index, random);

    const third = second.crash(policy, random);
    index = indexOn(third, sizes);
    add(index, load(index, checkpointed, logEnd), logEnd + 5);
    await checkAll(index, logEnd + 5);
  }

  /** A flush that stops at any of its writes, or never starts. */
  async function cutShort(disk: MemoryFileSystem, index: MessageIndex, random: SeededRandom): Promise<void> {
    const after = random.below(6);
    let count = 0;
    disk.fault = ({ kind }) => (kind === 'sync' || (kind === 'write' && (count += 1) > after) ? 'EIO' : undefined);
    if (random.below(4) === 0) index.drain();
    else await index.flush();
    disk.fault = undefined;
  }

  it('is not read up to its checkpoint', async () => {
    const sizes = { slotCount: 64, entryCount: 60_000 };
    const disk = new SlowReadFileSystem();
    disk.makeFolderSync('/index');
    const before = indexOn(disk, sizes);
    add(before, 1, 20_000);
    expect(await before.flush()).toBe(true);
    add(before, 20_001, 20_500);
    await before.flush();
    before.close();
    let bytes = 0;
    disk.onReadSync = (_, position, length) => (bytes += position < entryPosition(sizes, 40_001) ? length : 0);
    const after = indexOn(disk, sizes);
    expect(load(after, 20_000, 20_500)).toBe(20_001);
    // The header, the slots, and a few entries.
    expect(bytes).toBeLessThan(entryPosition(sizes, 100));
    disk.onReadSync = undefined;
    add(after, 20_001, 20_600);
    expect(await found(after, idHashOf(17))).toEqual([17]);
    expect(await found(after, hashOf(3))).toEqual(Array.from({ length: 20_600 }, (_, i) => 20_600 - i).filter((n) => n % KEYS === 3));
  });
});

describe('entries behind a checkpoint', () => {
  // Entry 20 spans two sectors.
  const sizes = { slotCount: 16, entryCount: 64 };
  const END = 20;
  const entry = (number: number, keyHash: number, previous: number) => ({
    number,
    entry: { keyHash, physicalOffset: number * 100, seconds: 0, previous },
  });

  function slotsWith(places: Readonly<Record<number, number>>): SlotTable {
    const slots = new SlotTable(Buffer.alloc(sizes.slotCount * INDEX_SLOT_SIZE));
    for (const [slot, number] of Object.entries(places)) slots.set(Number(slot), number);
    return slots;
  }

  it('say where each slot led before they came', () => {
    const slots = slotsWith({ 1: 19, 5: 22, 6: 21, 7: 23 });
    const newer = [entry(20, 5, 7), entry(21, 6, 2), entry(22, 5 + 16, 20), entry(23, 7, 0)];
    expect(restoreSlots({ slots, sizes, end: END }, newer)).toBe(3);
    expect([0, 1, 5, 6, 7].map((slot) => slots.get(slot))).toEqual([0, 19, 7, 2, 0]);
  });

  it.each([
    ['are missing', { 5: 21 }, [entry(20, 4, 3)]],
    ['may be torn, because none follows', { 5: 20 }, [entry(20, 5, 0)]],
    ['are torn, so that only a later one in their slot is there', { 5: 21 }, [entry(20, 0, 0), entry(21, 5, 20)]],
    ['are behind a slot that leads nowhere', { 5: -3 }, [entry(20, 4, 3)]],
  ])('do not say it when they %s', (_, places, newer) => {
    expect(restoreSlots({ slots: slotsWith(places), sizes, end: END }, newer)).toBeUndefined();
  });

  it('do not say it of another slot when the first part of one is missing', () => {
    const slots = slotsWith({ 0: 22, 6: 21 });
    const newer = [entry(20, 0, 7), entry(21, 6, 2), entry(22, 16, 3)];
    expect(restoreSlots({ slots, sizes, end: END }, newer)).toBe(2);
    expect(slots.get(0)).toBe(3);
  });

  it('are not taken for older ones when one of them is torn', () => {
    const bytes = Buffer.alloc(indexFileSize(sizes));
    for (let number = 1; number <= 40; number += 1)
      writeIndexEntry(new Words(bytes), entryPosition(sizes, number), entry(number, 5, 0).entry);
    // The entry that the binary search reads first.
    writeIndexEntry(new Words(bytes), entryPosition(sizes, 32), { ...entry(32, 5, 0).entry, physicalOffset: 300 });
    const read = (target: Buffer, position: number) => bytes.copy(target, 0, position);
    expect(endOfCheckpointed({ sizes, read }, 1050)).toBe(11);
    expect(endOfCheckpointed({ sizes, read }, 99)).toBe(1);
    writeIndexEntry(new Words(bytes), entryPosition(sizes, 2), { ...entry(2, 5, 0).entry, physicalOffset: 0 });
    expect(endOfCheckpointed({ sizes, read }, 99)).toBe(1);
  });
});
