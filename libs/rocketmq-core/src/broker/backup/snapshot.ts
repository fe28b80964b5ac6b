// The state of a broker in a backup. docs/formats/backup.md
import { seal, userFileText } from '../../auth/index.js';
import type { BackupManifest } from '../../protocol/index.js';
import { joinInSlices, type Random } from '../../runtime/index.js';
import type { LogSnapshot, MessageStore, QueueStart } from '../../store/index.js';
import { isMaster, type BrokerConfig } from '../config/broker-config.js';
import { frozen } from '../offsets/offset-table.js';
import type { RoleParts } from '../roles/role-parts.js';
import { transactionCounts } from '../tables/count-loop.js';
import { groupText, modeText, offsetText, topicText } from '../tables/table-files.js';

export const BACKUP_FORMAT = 1;
const ROWS_PER_PIECE = 1000;

/** Tables that a store has as they are, in `config/`. */
export const configTables = [
  'topics.json',
  'subscriptionGroup.json',
  'consumerOffset.json',
  'messageRequestMode.json',
  'transactionMetrics.json',
  'delayOffset.json',
  'auth.json',
] as const;
export const backupTables = [...configTables, 'deletedTopics.json', 'queueEnds.json', 'timercheck', 'timermetrics'] as const;
export type BackupTable = (typeof backupTables)[number];

/** They name the queues, or give the files of a store their layout and meaning. */
export const storedSettings = [
  'brokerClusterName',
  'brokerName',
  'mappedFileSizeCommitLog',
  'mappedFileSizeConsumeQueue',
  'mappedFileSizeTimerLog',
  'messageIndexEnable',
  'maxHashSlotNum',
  'maxIndexNum',
  'messageDelayLevel',
  'timerWheelEnable',
  'timerPrecisionMs',
  'timerRollWindowSlot',
] as const satisfies readonly (keyof BrokerConfig)[];

export interface Snapshot {
  readonly manifest: BackupManifest;
  readonly tables: ReadonlyMap<string, Buffer>;
  readonly log: LogSnapshot;
}

export interface SnapshotParts extends Pick<RoleParts, 'config' | 'store' | 'tables' | 'users' | 'delays' | 'transactions' | 'clock'> {
  readonly random: Random;
}

/**
 * Invariant: all state is captured before the first await, and only encoded afterwards. Offsets, leases, delay levels, timer and transaction
 * checks pass a message only when its result is in the log, so the log of the same moment has every result that they rest on.
 * @param secret encrypts the users for their way over the network; without it they are left out
 * @throws OperationFailed `unavailable` when the store does not run
 */
export async function takeSnapshot(parts: SnapshotParts, secret: string | undefined): Promise<Snapshot> {
  const { config, store, users, clock, random } = parts;
  const texts = Object.entries(tablesOf(parts, secret));
  const log = store.snapshotLog();
  const manifest = {
    format: BACKUP_FORMAT,
    backupId: random.bytes(16).toString('hex'),
    takenAtMs: clock.now(),
    fromSlave: !isMaster(config),
    usersLeftOut: secret === undefined && users.table.all().length > 0,
    logStart: log.start,
    logEnd: log.end,
    settings: new Map(storedSettings.map((key) => [key, String(config[key])])),
  };
  const tables = new Map<string, Buffer>();
  for (const [name, text] of texts)
    if (text !== undefined) tables.set(name, Buffer.isBuffer(text) ? text : await joinInSlices(clock, text));
  return { manifest: { ...manifest, tables: new Map([...tables].map(([name, { length }]) => [name, length])) }, tables, log };
}

function tablesOf(parts: SnapshotParts, secret: string | undefined): Record<BackupTable, Buffer | Iterable<Buffer> | undefined> {
  const { store, tables, users, delays, transactions, random } = parts;
  return {
    'topics.json': topicText(tables.topics),
    'subscriptionGroup.json': groupText(tables.groups),
    'consumerOffset.json': offsetText(frozen(tables.offsetSnapshot())),
    'messageRequestMode.json': Buffer.concat([...modeText(tables.modes)]),
    'transactionMetrics.json': Buffer.concat([...transactionCounts.pieces(transactions.counts.snapshot())]),
    'auth.json': secret === undefined ? undefined : seal(userFileText(users.table.all()), secret, random),
    'deletedTopics.json': Buffer.from(store.deletionText()),
    'queueEnds.json': listText(queueEndsOf(store)),
    'delayOffset.json': Buffer.from(delays.levelText()),
    timercheck: delays.timerCheckpoint(),
    timermetrics: Buffer.concat([...delays.timerCountText()]),
  };
}

function queueEndsOf(store: MessageStore): QueueStart[] {
  const ends: QueueStart[] = [];
  for (const topic of store.topics())
    for (const queueId of store.queueIdsOf(topic)) ends.push({ topic, queueId, queueOffset: store.maxQueueOffset(topic, queueId) });
  return ends;
}

/** A JSON array in pieces. */
function* listText(rows: readonly object[]): Iterable<Buffer> {
  let text = '[';
  for (const [index, row] of rows.entries()) {
    text += `${index === 0 ? '' : ','}${JSON.stringify(row)}`;
    if ((index + 1) % ROWS_PER_PIECE !== 0) continue;
    yield Buffer.from(text);
    text = '';
  }
  yield Buffer.from(`${text}]`);
}
