import { jest } from '@jest/globals';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, fstatSync, openSync, readSync, rmSync, watch, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { StoreConfig } from '../../src/store/index.js';
import { messageDraft } from '../../testing/store-fixtures.js';
import { SeededRandom } from '../../testing/index.js';
import { compileCore } from '../kit/compiled-core.js';
import { SEARCH_TIMEOUT_MS, seed, sizes } from '../kit/sizes.js';
import { fillDisk } from './ballast.js';
import { Disks, type Disk } from './disks.js';
import { Ledger } from './ledger.js';
import { NOTE_SIZE, NoteKind, readNotes, type Note } from './notes.js';
import { makePlan, planQueues } from './plan.js';
import { readQueues, realStore } from './read-back.js';
import type { Writing } from './writer.js';

const KILLS = sizes.killsOnFullDisk;
/** Each kill leaves a few megabytes more on the disk. */
const LIVES_PER_DISK = 4;
const DISK_MIB = 32;
const ROOM = 4 * 1024 * 1024;
const LANES = 8;

jest.setTimeout(SEARCH_TIMEOUT_MS);

describe('a broker that is killed while its disk is full', () => {
  const random = new SeededRandom(seed);
  const plan = makePlan(random);
  let disks: Disks;
  let common: Pick<Writing, 'compiled' | 'plan' | 'flaw' | 'laneCount' | 'notes'>;
  beforeAll(async () => {
    disks = await Disks.make();
    const { folder } = disks;
    common = {
      compiled: join(folder, 'core'),
      plan: join(folder, 'plan.json'),
      flaw: 'none',
      laneCount: LANES,
      notes: join(folder, 'notes'),
    };
    await compileCore(common.compiled);
    writeFileSync(common.plan, JSON.stringify(plan));
  });
  afterAll(() => disks.dispose());

  const configOf = (disk: Disk, flushDiskType: StoreConfig['flushDiskType']): Partial<StoreConfig> => ({
    storePathRootDir: join(disk.path, 'store'),
    flushDiskType,
    mappedFileSizeCommitLog: 1024 * 1024,
    mappedFileSizeConsumeQueue: 20 * 100,
    flushIntervalConsumeQueue: 20,
    flushConsumeQueueThoroughInterval: 100,
  });

  /** Writes until appends are refused, and is then killed. */
  async function writeUntilRefused(writing: Writing): Promise<Note[]> {
    const { notes } = writing;
    writeFileSync(notes, '');
    const child = spawn(process.execPath, [join(import.meta.dirname, 'writer-child.mjs'), JSON.stringify(writing)], {
      stdio: ['pipe', 'ignore', 'inherit'],
    });
    const watcher = watch(notes, () => {
      if (lastKind(notes) === NoteKind.REFUSED) child.kill('SIGKILL');
    });
    await once(child, 'close');
    watcher.close();
    return readNotes(notes, Infinity);
  }

  it('starts on the full disk, has lost nothing, and takes messages when there is room', async () => {
    let acknowledged = 0;
    for (let kill = 0; kill < KILLS; kill += LIVES_PER_DISK) {
      const flush = random.below(2) === 0 ? 'SYNC_FLUSH' : 'ASYNC_FLUSH';
      const disk = await disks.ext4(DISK_MIB);
      await disk.mount();
      const config = configOf(disk, flush);
      const ledger = new Ledger(plan, LANES, false);
      for (let life = 1; life <= LIVES_PER_DISK; life += 1) {
        const ballast = fillDisk(disk.path, ROOM);
        const notes = await writeUntilRefused({ ...common, folder: disk.path, life, store: config });
        ledger.add(life, { kept: notes.filter(({ kind }) => kind !== NoteKind.REFUSED), late: notes });
        const full = realStore(config);
        await full.open();
        const { messages, faults } = await readQueues(full, planQueues);
        await full.close();
        faults.push(...ledger.check(messages));
        expect({ seed, kill, life, faults }).toEqual({ seed, kill, life, faults: [] });
        rmSync(ballast);
        const store = realStore(config);
        await store.open();
        expect(await store.append(messageDraft({ topic: 'Room' }))).toMatchObject({ kind: 'ok' });
        await store.close();
      }
      acknowledged += ledger.acknowledged;
      await disk.unmount();
      await disks.discard(disk);
    }
    process.stderr.write(`${KILLS} kills on a full disk: ${acknowledged} messages acknowledged, none lost (seed ${seed})\n`);
    expect(acknowledged).toBeGreaterThan(KILLS * 100);
  });
});

/** Reads only the newest note, because a writer creates thousands of them. */
function lastKind(notes: string): number {
  const bytes = Buffer.alloc(NOTE_SIZE);
  const fd = openSync(notes, 'r');
  const count = Math.floor(fstatSync(fd).size / NOTE_SIZE);
  readSync(fd, bytes, 0, NOTE_SIZE, Math.max(0, count - 1) * NOTE_SIZE);
  closeSync(fd);
  return bytes.readDoubleLE(0);
}
