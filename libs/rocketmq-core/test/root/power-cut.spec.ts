import { jest } from '@jest/globals';
import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { StoreConfig } from '../../src/store/index.js';
import { SeededRandom } from '../../testing/index.js';
import { compileCore } from '../kit/compiled-core.js';
import { SEARCH_TIMEOUT_MS, seed, sizes } from '../kit/sizes.js';
import { Disks, type Disk } from './disks.js';
import { Ledger } from './ledger.js';
import { NOTE_SIZE } from './notes.js';
import { makePlan, planQueues, type Plan } from './plan.js';
import { PowerSwitch } from './power-switch.js';
import { readBack } from './read-back.js';
import { SavedNumbers } from './saved-numbers.js';
import { writeUntilCut, type Writing } from './writer.js';

/** Parallel disks: a run mostly waits for a process to start and for a disk. */
const DISKS_AT_ONCE = 2;
const CONTROL_CYCLES = sizes.controlCuts;
const CAUGHT_LEAST = CONTROL_CYCLES - 1;
/** After this many lives a disk is replaced, so that cuts also hit the first start of a store. */
const LIVES_PER_DISK = 10;
const DISK_MIB = 256;
const LANES = 16;
/** They fill several files. One life of each disk has this many. */
const APPENDS_MAX = 1500;
const DELAY_US_MAX = 15_000;
const SAVES_ENDLESS = 1e9;
// The last two keep more of the unsynced data, which is allowed.
const JOURNALS = ['data=ordered', 'data=writeback', 'data=ordered,nodelalloc', 'data=journal'] as const;

jest.setTimeout(SEARCH_TIMEOUT_MS);

describe('a power cut', () => {
  const random = new SeededRandom(seed);
  const plan: Plan = makePlan(random);
  let disks: Disks | undefined;
  let power: PowerSwitch;
  let common: Pick<Writing, 'compiled' | 'plan' | 'flaw'>;

  beforeAll(async () => {
    disks = await Disks.make();
    const { folder } = disks;
    power = await PowerSwitch.build(folder);
    common = { compiled: join(folder, 'core'), plan: join(folder, 'plan.json'), flaw: 'none' };
    await compileCore(common.compiled);
    writeFileSync(common.plan, JSON.stringify(plan));
  });
  afterAll(() => disks?.dispose());

  const configOf = (folder: string, flushDiskType: StoreConfig['flushDiskType']): Partial<StoreConfig> => ({
    storePathRootDir: folder,
    flushDiskType,
    // Small files and short intervals, so that every life creates files and moves the checkpoint.
    mappedFileSizeCommitLog: 1024 * 1024,
    mappedFileSizeConsumeQueue: 20 * 100,
    flushIntervalCommitLog: 10,
    flushIntervalConsumeQueue: 20,
    flushConsumeQueueThoroughInterval: 100,
  });

  /** With few appends, the cut hits the first ones of a life. Without appends, it hits the start of the store. */
  const appendsBeforeCut = (chance: SeededRandom) => chance.below([1, 10, 300, APPENDS_MAX][chance.below(4)] ?? 1);
  const notesOf = (disk: Disk) => `${disk.path}.notes`;

  /** Runs one writer after the other on a disk, each until its power is cut. Checks the content from time to time. */
  async function liveOn(disk: Disk, chance: SeededRandom, flush: StoreConfig['flushDiskType']) {
    const ledger = new Ledger(plan, LANES, flush === 'ASYNC_FLUSH');
    const saved = new SavedNumbers();
    const folder = join(disk.path, 'store');
    let segments = 0;
    // Journals and kinds of loss take turns, so that each disk sees them all.
    const turn = chance.below(12);
    const longLife = 1 + chance.below(LIVES_PER_DISK);
    for (let life = 1; life <= LIVES_PER_DISK; life += 1) {
      await disk.mount(JOURNALS[(turn + life) % JOURNALS.length]);
      // The syncs of a save make renames in other folders durable too, and would hide that the store misses a sync.
      const saves = life % 2 === 0 ? { count: SAVES_ENDLESS, pauseMs: 0 } : undefined;
      const notesPath = notesOf(disk);
      const writing = { ...common, notes: notesPath, folder: disk.path, life, store: configOf(folder, flush), laneCount: LANES, saves };
      // A writer that saves does this once before it opens the store.
      const appends = life === longLife ? APPENDS_MAX : appendsBeforeCut(chance);
      const size = NOTE_SIZE * (1 + (saves === undefined ? 0 : 1) + appends);
      const loses = (turn + life) % 3 === 0 ? 'data' : 'all';
      const notes = await writeUntilCut(writing, power, { path: disk.path, size, delayUs: chance.below(DELAY_US_MAX), loses });
      await disk.unmount();
      ledger.add(life, notes);
      saved.add(notes);
      // Without a check in between, the second of two cuts may hit the recovery from the first.
      if (life < LIVES_PER_DISK && chance.below(3) === 0) continue;
      await disk.mount();
      const { messages, faults } = await readBack(configOf(folder, flush), planQueues);
      faults.push(...ledger.check(messages), ...saved.check(disk.path));
      expect({ seed, life, loses, faults }).toEqual({ seed, life, loses, faults: [] });
      segments = readdirSync(join(folder, 'commitlog')).length;
      await disk.unmount();
    }
    return { acknowledged: ledger.acknowledged, lost: ledger.lost, saves: saved.acknowledged, segments };
  }

  it.each(['SYNC_FLUSH', 'ASYNC_FLUSH'] as const)('takes nothing that %s has promised, and invents nothing', async (flush) => {
    const cuts = sizes.powerCuts[flush];
    const sum = { acknowledged: 0, lost: 0, saves: 0, segments: 0 };
    let number = 0;
    const nextDisks = async (): Promise<void> => {
      while (number < cuts / LIVES_PER_DISK) {
        number += 1;
        const chance = new SeededRandom(seed + number);
        const disk = await mustHave(disks).ext4(DISK_MIB);
        const { acknowledged, lost, saves, segments } = await liveOn(disk, chance, flush);
        await mustHave(disks).discard(disk);
        sum.acknowledged += acknowledged;
        sum.lost += lost;
        sum.saves += saves;
        sum.segments += segments;
        if (number % 20 === 0) report(`${flush}, ${number * LIVES_PER_DISK} of ${cuts} cuts`);
      }
    };
    await Promise.all(Array.from({ length: DISKS_AT_ONCE }, nextDisks));
    report(
      `${flush}, ${cuts} cuts: ${sum.acknowledged} messages acknowledged, ${sum.lost} of them lost; ${sum.segments} segments; ${sum.saves} saves`,
    );
    expect(sum.acknowledged).toBeGreaterThan(cuts * 10);
    // Every second writer saves before the cut.
    expect(sum.saves).toBeGreaterThanOrEqual(cuts / 2);
    // A new disk already contains a saved number.
    expect(sum.segments).toBeGreaterThan(cuts / LIVES_PER_DISK);
    if (flush === 'SYNC_FLUSH') expect(sum.lost).toBe(0);
  });

  /** Saves and then waits for the cut, so that no other sync makes the last rename durable. */
  async function saveAndHold(disk: Disk, life: number, saved: SavedNumbers, flaw: Writing['flaw']): Promise<string[]> {
    await disk.mount();
    const count = 1 + random.below(5);
    const writing = {
      ...common,
      notes: notesOf(disk),
      flaw,
      folder: disk.path,
      life,
      store: {},
      laneCount: 0,
      saves: { count, pauseMs: 0 },
    };
    const size = NOTE_SIZE * (1 + count);
    saved.add(await writeUntilCut(writing, power, { path: disk.path, size, delayUs: random.below(1000), loses: 'all' }));
    await disk.unmount();
    await disk.mount();
    const faults = saved.check(disk.path);
    await disk.unmount();
    return faults;
  }

  it('leaves the last configuration that was saved', async () => {
    const disk = await mustHave(disks).ext4(DISK_MIB);
    const saved = new SavedNumbers();
    for (let life = 1; life <= sizes.powerCutsOfConfiguration; life += 1) {
      const faults = await saveAndHold(disk, life, saved, 'none');
      expect({ seed, life, faults }).toEqual({ seed, life, faults: [] });
    }
    await mustHave(disks).discard(disk);
    report(`configuration, ${sizes.powerCutsOfConfiguration} cuts: ${saved.acknowledged} saves`);
  });

  describe('the harness itself', () => {
    it('finds a store whose syncs do nothing', async () => {
      let caught = 0;
      let lost = 0;
      for (let cycle = 0; cycle < CONTROL_CYCLES; cycle += 1) {
        const disk = await mustHave(disks).ext4(DISK_MIB);
        await disk.mount();
        const store = configOf(join(disk.path, 'store'), 'SYNC_FLUSH');
        const writing = {
          ...common,
          notes: notesOf(disk),
          flaw: 'no datasync',
          folder: disk.path,
          life: 1,
          store,
          laneCount: LANES,
        } as const;
        const how = { path: disk.path, size: NOTE_SIZE * (50 + random.below(1000)), delayUs: random.below(DELAY_US_MAX) };
        const notes = await writeUntilCut(writing, power, { ...how, loses: cycle % 2 === 0 ? 'all' : 'data' });
        await disk.unmount();
        await disk.mount();
        const ledger = new Ledger(plan, LANES, false);
        ledger.add(1, notes);
        const faults = await readBack(store, planQueues).then(
          ({ messages, faults }) => [...faults, ...ledger.check(messages)],
          (error: unknown) => [String(error)],
        );
        await mustHave(disks).discard(disk);
        if (faults.length > 0) caught += 1;
        lost += ledger.lost;
      }
      report(`control without datasync: ${caught} of ${CONTROL_CYCLES} caught, ${lost} messages lost`);
      expect(caught).toBeGreaterThanOrEqual(CAUGHT_LEAST);
    });

    it('finds a save that does not sync its folder', async () => {
      let caught = 0;
      for (let cycle = 0; cycle < CONTROL_CYCLES; cycle += 1) {
        const disk = await mustHave(disks).ext4(DISK_MIB);
        if ((await saveAndHold(disk, 1, new SavedNumbers(), 'no folder sync')).length > 0) caught += 1;
        await mustHave(disks).discard(disk);
      }
      report(`control without folder sync: ${caught} of ${CONTROL_CYCLES} caught`);
      expect(caught).toBeGreaterThanOrEqual(CAUGHT_LEAST);
    });
  });
});

function mustHave(disks: Disks | undefined): Disks {
  if (disks === undefined) throw new Error('no disks');
  return disks;
}

/** Prints the figures of a run. */
function report(text: string): void {
  process.stderr.write(`${text} (seed ${seed})\n`);
}
