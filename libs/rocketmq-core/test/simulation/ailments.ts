import { UpdateConsumerOffset } from '../../src/protocol/index.js';
import { PROPERTY_CRC_SIZE } from '../../src/protocol/message/record.js';
import { ENTRY_SIZE } from '../../src/store/consume-queue/entry-layout.js';
import { segmentName } from '../../src/store/index.js';
import { UNIT_SIZE } from '../../src/store/timer/log-layout.js';
import { writeAt } from '../../testing/disk-pictures.js';
import type { AgingStage } from './aging.js';
import { faults, pick } from './faults.js';
import type { Machine } from './machine.js';
import { CONSUMER_GROUP, TOPIC } from './sender.js';
import type { Workload } from './workload.js';

interface Stage extends AgingStage {
  readonly workload: Workload;
  readonly awaitSend: (what: string) => Promise<void>;
}

/** `victim` is any machine, the master included. */
type Case = Stage & { readonly victim: Machine; readonly master: Machine };

const OFFSETS = '/store/config/consumerOffset.json';
const OTHER_FILES = [
  'checkpoint',
  'epochFileCheckpoint',
  'config/topics.json',
  'config/subscriptionGroup.json',
  'config/delayOffset.json',
  'config/replicaRole.json',
  'config/timermetrics',
  'config/timercheck',
  'timerwheel',
];

/** @returns whether the file has the original byte again */
function flip({ victim, random, note }: Case, path: string, position: number, bit = random.below(8)): () => boolean {
  const read = () => victim.files.readFileSync(path)?.[position];
  const original = read() ?? 0;
  note(`bit ${bit} of byte ${position} in ${path} flips`);
  victim.isDamaged = true;
  writeAt(victim.files, path, position, Buffer.from([original ^ (1 << bit)]));
  return () => read() === original;
}

function elect(scene: Case): void {
  faults['manual election']({ ...scene, others: scene.machines.filter((one) => one !== scene.victim) });
}

/** Lets the scrub, a start or the consumers of a new master find the damage first. */
async function expose(scene: Case): Promise<void> {
  const { victim, random, advance, workload } = scene;
  const finder = pick(random, ['scrub', 'start', 'election', 'election']);
  if (finder === 'start') faults.kill({ ...scene, others: [] })();
  if (finder === 'election' && !victim.isLeading) elect(scene);
  await advance(500);
  workload.rewind();
}

async function awaitRepair(scene: Case, isRepaired: () => boolean): Promise<void> {
  await expose(scene);
  await scene.waitFor('the damage is repaired', isRepaired);
}

/** Few random flips hit a body that consumers read before the scrub or a start does. A new master reads old records from its files. */
async function flipBodyAtNewMaster(scene: Case): Promise<void> {
  const { victim, auditor, workload, waitFor } = scene;
  const { physicalOffset = 0, body = '' } = auditor.acknowledged.find((message) => auditor.isInPlace(message)) ?? {};
  elect(scene);
  await waitFor('the machine leads', () => victim.isLeading);
  const { bytes, path, position } = victim.segmentAt(physicalOffset);
  const isRepaired = flip(scene, path, bytes.indexOf(`${body} `, position));
  workload.rewind();
  await waitFor('the damage is repaired', isRepaired);
}

async function awaitSuccessor({ machines, master, waitFor, awaitSend }: Case): Promise<void> {
  await waitFor('another machine leads', () => machines.some((one) => one !== master && one.isLeading));
  await awaitSend('sends go on without the sick disk');
}

/** What goes wrong inside one machine of a healthy set. Each resolves when the set has coped. */
const ailments = {
  async 'a bit flips in the log'(scene) {
    const { victim, random, auditor } = scene;
    if (!victim.isLeading && random.below(2) === 0) return flipBodyAtNewMaster(scene);
    const { bytes, path, position } = victim.segmentAt(pick(random, auditor.acknowledged).physicalOffset);
    await awaitRepair(scene, flip(scene, path, position + random.below(bytes.readInt32BE(position) - PROPERTY_CRC_SIZE)));
  },
  async 'a bit flips in a queue'(scene) {
    const { victim, random, waitFor } = scene;
    const path = `/store/consumequeue/${TOPIC}/0/${segmentName(0)}`;
    const entryAt = random.below(4) * ENTRY_SIZE;
    await waitFor('the entry is written', () => (victim.files.readFileSync(path)?.readInt32BE(entryAt + 8) ?? 0) > 0);
    const isRepaired = flip(scene, path, entryAt + random.below(ENTRY_SIZE));
    // The newest entries of a queue are read from memory.
    victim.restart();
    await scene.advance(4000);
    await awaitRepair(scene, isRepaired);
  },
  async 'a bit flips in the offsets while the set is down'(scene) {
    const { victim, master, machines, operator, waitFor, awaitFullSet } = scene;
    const digitAt = ({ files }: Machine) => /(?<="T@G":\{\s*0:)1\b/.exec(files.readFileSync(OFFSETS)?.toString() ?? '')?.index;
    const isSaved = () => machines.every((one) => digitAt(one) !== undefined);
    void operator.call(master, UpdateConsumerOffset, { consumerGroup: CONSUMER_GROUP, topic: TOPIC, queueId: 0, commitOffset: 1 });
    await waitFor('all machines have saved the offset', isSaved);
    for (const machine of machines) machine.kill();
    flip(scene, OFFSETS, digitAt(victim) ?? 0, 3);
    for (const machine of machines) machine.start();
    await awaitFullSet();
    await waitFor('all machines have the right offset', isSaved);
  },
  async 'a bit flips in another file'(scene) {
    const { victim, random, advance, workload } = scene;
    const index = `index/${victim.files.listSync('/store/index')[0]}`;
    const path = pick(
      random,
      [...OTHER_FILES, index].map((name) => `/store/${name}`).filter((one) => victim.files.existsSync(one)),
    );
    // The index may then lack keys, but must cost no message.
    if (path.endsWith(index)) workload.failedIndexes.add(victim.host);
    flip(scene, path, random.below((victim.files.readFileSync(path)?.findLastIndex((byte) => byte !== 0) ?? 0) + 1));
    await expose(scene);
    await scene.awaitFullSet();
    victim.restart();
    await advance(4000);
  },
  async 'a bit flips in the timer'(scene) {
    const { victim, master, random, workload, advance } = scene;
    workload.deferred?.sendLongDelays(master);
    workload.defers = false;
    await advance(3000);
    const path = `/store/timerlog/${victim.files.listSync('/store/timerlog').toSorted().at(-1)}`;
    const end = victim.files.readFileSync(path)?.findLastIndex((byte) => byte !== 0) ?? 0;
    flip(scene, path, Math.max(0, end - random.below(6 * UNIT_SIZE)));
    // The newest units are read from memory.
    if (victim.isLeading) victim.restart();
    else elect(scene);
    await advance(10_000);
  },
  async 'a segment cannot be read'(scene) {
    const { victim } = scene;
    const { path } = victim.segmentAt(0);
    const isAside = () => victim.files.listSync('/store').some((name) => /^aside-\d+$/.test(name));
    elect(scene);
    await scene.waitFor('the machine leads', () => victim.isLeading);
    victim.isDamaged = true;
    victim.files.readFault = (read) => (read === path && !isAside() ? 'EIO' : undefined);
    scene.workload.rewind();
    await scene.waitFor('the store is moved aside', isAside);
  },
  async 'a segment disappears'({ victim, random, waitFor }) {
    const { path } = victim.segmentAt(0);
    victim.isDamaged = true;
    if (random.below(2) === 0) victim.kill();
    victim.files.removeSync(path);
    victim.start();
    await waitFor('the segment is back', () => victim.files.existsSync(path));
  },
  async 'the disk of the master refuses writes'(scene) {
    scene.master.diskFault = ({ kind }) => (kind === 'write' ? 'EROFS' : undefined);
    await awaitSuccessor(scene);
    scene.master.diskFault = undefined;
  },
  async 'the syncs of the master hang'(scene) {
    const release = scene.master.files.holdSyncs();
    await awaitSuccessor(scene);
    release();
  },
  async 'the clock of the master is wrong until it is stopped'({ master, random, advance, awaitFullSet }) {
    master.running?.process.jump(pick(random, [-8, 8, 8]) * 3_600_000);
    await advance(3000);
    master.kill();
    await advance(4000);
    master.start();
    await awaitFullSet();
  },
} satisfies Record<string, (scene: Case) => Promise<void>>;

export type Ailment = keyof typeof ailments;

/** Every 16th seed ails. */
export function ailmentOf(seed: number): Ailment {
  const names = Object.keys(ailments) as Ailment[];
  return names[Math.floor(seed / 16) % names.length] ?? 'a bit flips in the log';
}

export async function ail(stage: Stage, ailment: Ailment): Promise<void> {
  const { machines, random, workload, auditor, awaitFullSet, advance } = stage;
  await awaitFullSet();
  workload.defers = true;
  await advance(4000 + random.below(4000));
  const master = machines.find(({ isLeading }) => isLeading);
  if (master === undefined || auditor.violation !== undefined) return;
  const victim = pick(random, machines);
  stage.note(`AILMENT: ${ailment}; victim ${victim.host}, master ${master.host}`);
  await ailments[ailment]({ ...stage, victim, master });
  await awaitFullSet();
  victim.isDamaged = false;
  workload.defers = false;
  await stage.waitFor('awaited messages arrive', () => auditor.awaited.size === 0, 1000);
}
