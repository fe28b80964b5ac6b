import { messageOf } from '../../src/base/index.js';
import { inspectRecord, RecordPosition, type InspectedRecord } from '../../src/protocol/index.js';
import { silentLogger } from '../../src/runtime/index.js';
import { writeAt } from '../../testing/disk-pictures.js';
import { MemoryFileSystem } from '../../testing/memory-file-system.js';
import { SeededRandom } from '../../testing/seeded-random.js';
import { type SeedPlan, seedsOf } from '../kit/seeds.js';
import { DamageBed, type Stored } from './damage-bed.js';
import { damageOne, flipInLog, kinds, pick, type FileKind } from './damages.js';
import { judge, type Outcome } from './judge.js';

interface Template {
  readonly disk: MemoryFileSystem;
  readonly stored: readonly Stored[];
  readonly withPropertyCrc: boolean;
  readonly checkpointed: number;
}

const LOG = '/store/commitlog';
const LINE_EVERY = 1000;
const CHECKPOINT = '/store/checkpoint';
const CHECKPOINT_OFFSET_AT = 40;

/** How the store was stopped. Apache's broker writes times to the checkpoint, and no offset before 5.5. */
const endings = ['killed', 'closed', 'closed, with times in the checkpoint', 'closed, without a checkpoint'] as const;
type Ending = (typeof endings)[number];

async function templateOf(withPropertyCrc: boolean, ending: Ending): Promise<Template> {
  const isClosed = ending !== 'killed';
  const files = new MemoryFileSystem();
  const bed = new DamageBed(files, silentLogger, withPropertyCrc);
  await bed.open(true);
  const stored = await bed.fill();
  if (isClosed) await bed.close(true);
  const disk = files.picture('everything', new SeededRandom(1));
  if (!isClosed) await bed.close(true);
  if (ending === 'closed, with times in the checkpoint') writeAt(disk, CHECKPOINT, CHECKPOINT_OFFSET_AT, Buffer.alloc(8));
  if (ending === 'closed, without a checkpoint') disk.removeSync(CHECKPOINT);
  const checkpointed = Number(disk.readFileSync(CHECKPOINT)?.readBigInt64BE(CHECKPOINT_OFFSET_AT) ?? 0n);
  return { disk, stored, withPropertyCrc, checkpointed: isClosed ? Infinity : checkpointed };
}

const templates = () =>
  Promise.all([true, false].flatMap((withPropertyCrc) => endings.map((ending) => templateOf(withPropertyCrc, ending))));

/** A closed store whose queues were removed, so that the start takes every place from the records. */
async function withoutQueues(hasExpired: boolean): Promise<Template> {
  const template = await templateOf(false, 'closed');
  const { disk, stored } = template;
  disk.removeFolderSync('/store/consumequeue');
  const [first, second] = disk.listSync(LOG).sort();
  if (hasExpired) disk.removeSync(`${LOG}/${first}`);
  return { ...template, checkpointed: -1, stored: stored.filter(({ physicalOffset }) => !hasExpired || physicalOffset >= Number(second)) };
}

/** @returns the records of each queue, including the broker's own queues */
function recordsByQueue(disk: MemoryFileSystem): InspectedRecord[][] {
  const queues = new Map<string, InspectedRecord[]>();
  for (const name of disk.listSync(LOG).sort()) {
    const bytes = Buffer.from(disk.readFileSync(`${LOG}/${name}`) ?? []);
    for (let found = inspectRecord(bytes, 0); found.kind === 'record'; found = inspectRecord(bytes, found.position + found.size)) {
      const key = `${found.topic}/${found.queueId}`;
      queues.set(key, [...(queues.get(key) ?? []), found]);
    }
  }
  return [...queues.values()];
}

/** Position and size in bytes of the fields that no checksum covers and that the store acts on, in a record with IPv4 hosts. */
const fields = {
  'queue id': () => [RecordPosition.queueId, 4],
  'queue offset': () => [RecordPosition.queueOffset, 8],
  'system flags': () => [RecordPosition.sysFlag + 3, 1],
  'store time': () => [RecordPosition.bornHost + 8, 8],
  topic: ({ size, topic, propertiesText }) => [size - propertiesText.length - 2 - topic.length, topic.length],
} satisfies Record<string, (record: InspectedRecord) => [number, number]>;

type Counts = Partial<Record<FileKind, Partial<Record<Outcome, number>>>>;

/** Tasks that the spec runs in a separate process. */
export const tasks = {
  /** Damages copies of a store, one for each seed, and one for each kind of file that the seeds have missed. */
  async damage(plan: SeedPlan, progress: (line: string) => void) {
    const all = await templates();
    const counts: Counts = {};
    let done = 0;
    const damageWith = async (seed: number, kind?: FileKind) => {
      const random = new SeededRandom(seed);
      // The store that was killed has every kind of file.
      const template = pick(kind === undefined ? all : all.slice(0, 1), random);
      const disk = template.disk.picture('everything', random);
      let damage = damageOne(disk, random, kind);
      while (damage === undefined) damage = damageOne(disk, random, kind);
      const outcome = await judge({ ...template, disk, damage }).catch((error: unknown) => {
        const { shape, path, at } = damage;
        throw new Error(`seed ${seed}, ${shape} of ${path} at ${at}: ${messageOf(error)}`, { cause: error });
      });
      const ofKind = (counts[damage.kind] ??= {});
      ofKind[outcome] = (ofKind[outcome] ?? 0) + 1;
      done += 1;
      if (done % LINE_EVERY === 0) progress(`${done} damages, seed ${seed}`);
    };
    for (const seed of seedsOf(plan)) await damageWith(seed);
    for (const kind of Object.keys(kinds) as FileKind[]) if (counts[kind] === undefined) await damageWith(plan.fixed.length, kind);
    return counts;
  },

  /** Flips one bit in a field of a record for each seed. The first and last records of a queue have the fewest neighbours to compare with. */
  async flipFields(plan: SeedPlan) {
    const all = await Promise.all([...endings.map((ending) => templateOf(false, ending)), withoutQueues(false), withoutQueues(true)]);
    const beds = all.map((template) => ({ template, queues: recordsByQueue(template.disk) }));
    const counts: Record<string, number> = {};
    for (const seed of seedsOf(plan)) {
      const random = new SeededRandom(seed);
      const { template, queues } = pick(beds, random);
      const queue = pick(queues, random);
      const record = pick([...queue.slice(0, 2), pick(queue, random), ...queue.slice(-2)], random);
      const [field, placeIn] = pick(Object.entries(fields), random);
      const [at, size] = placeIn(record);
      // Half of the flips hit the last byte, where they give the most plausible values.
      const bit = 8 * size - 1 - random.below(random.below(2) === 0 ? 8 : 8 * size);
      const disk = template.disk.picture('everything', random);
      const damage = flipInLog(disk, record.physicalOffset, 8 * at + bit);
      await judge({ ...template, disk, damage }).catch((error: unknown) => {
        const what = `bit ${bit} of the ${field} of ${record.topic}/${record.queueId}/${record.queueOffset} in store ${all.indexOf(template)}`;
        throw new Error(`seed ${seed}, ${what}: ${messageOf(error)}`, { cause: error });
      });
      counts[field] = (counts[field] ?? 0) + 1;
    }
    return counts;
  },

  /** Flips one bit in the queue id or the queue offset of each record after the checkpoint. No checksum covers these fields. */
  async misplace({ bits }: { bits: readonly number[] }) {
    const template = await templateOf(false, 'killed');
    const counts: Partial<Record<Outcome, number>> = {};
    for (const { physicalOffset } of template.stored.filter((one) => one.physicalOffset > template.checkpointed)) {
      for (const bit of bits) {
        const disk = template.disk.picture('everything', new SeededRandom(1));
        const damage = flipInLog(disk, physicalOffset, RecordPosition.queueId * 8 + bit);
        const outcome = await judge({ ...template, disk, damage }).catch((error: unknown) => {
          throw new Error(`bit ${bit} of the place of the record at ${physicalOffset}: ${messageOf(error)}`, { cause: error });
        });
        counts[outcome] = (counts[outcome] ?? 0) + 1;
      }
    }
    return counts;
  },
};
