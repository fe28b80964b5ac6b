import { isDeepStrictEqual } from 'node:util';
import {
  encodePopTable,
  floorOf,
  nextDataVersion,
  type ConsumerOffsetSerializeWrapper,
  type DataVersion,
  type PopTableContent,
} from '../../protocol/index.js';
import { rowWithin } from './copy-marks.js';
import type { PopQueueState } from './pop-queue-state.js';
import { OrderedRetries } from './ordered-retries.js';
import { PopTable } from './pop-table.js';
import { keyOf, type QueuePosition } from './queue-position.js';
import { replaceAllRows } from './replace-rows.js';

export type { QueuePosition };

/** The version moves after this many commits. As Java: BrokerConfig.consumerOffsetUpdateVersionStep. */
const COMMITS_PER_VERSION = 500;

/** `topic@group` -> queue id -> offset. */
type Offsets = ReadonlyMap<string, ReadonlyMap<number, number>>;

/** The content of consumerOffset.json. */
export interface OffsetSnapshot {
  readonly dataVersion: DataVersion;
  readonly offsets: Offsets;
  /** The resets from which no consumer has resumed at the master yet. */
  readonly resets?: Offsets | undefined;
  /** The floor of each row is its offset in `offsets`, except after `withFloorsWithin`. */
  readonly pop?: PopTableContent | undefined;
}

export const offsetBody = ({ dataVersion, offsets, resets, pop }: OffsetSnapshot): ConsumerOffsetSerializeWrapper => ({
  dataVersion,
  offsetTable: offsets,
  ...(resets !== undefined && resets.size > 0 && { pendingResetTable: resets }),
  ...(pop !== undefined && { popTable: encodePopTable(pop) }),
});

function copyOf(offsets: Offsets = new Map()): Map<string, Map<number, number>> {
  // Plain loops, because the constructor of Map copies several times more slowly.
  const copy = new Map<string, Map<number, number>>();
  offsets.forEach((queues, key) => {
    const row = new Map<number, number>();
    queues.forEach((queueOffset, queueId) => row.set(queueId, queueOffset));
    copy.set(key, row);
  });
  return copy;
}

/** A snapshot that does not follow later changes, so that it can be encoded in slices and still show one moment. */
export const frozen = (snapshot: OffsetSnapshot): OffsetSnapshot => ({
  ...snapshot,
  offsets: copyOf(snapshot.offsets),
  resets: copyOf(snapshot.resets),
});

/**
 * Sets the offset of each row to the floor that is safe for a log which ends at `logEnd`. Apache's slaves take the offsets
 * whatever their log has. Ours take the rows, which stay as they are.
 */
export function withFloorsWithin(snapshot: OffsetSnapshot, logEnd: number | undefined): OffsetSnapshot {
  if (snapshot.pop === undefined || logEnd === undefined) return snapshot;
  const offsets = copyOf(snapshot.offsets);
  for (const row of snapshot.pop.entries) put(offsets, keyOf(row.topic, row.group), [row.queueId, floorOf(rowWithin(row, logEnd))]);
  return { ...snapshot, offsets };
}

// Names of topics and groups contain no @. A key in a file with more than one, or without any, is not valid and is ignored.
function partsOf(key: string): { topic: string; group: string } | undefined {
  const at = key.indexOf('@');
  return at < 0 || key.includes('@', at + 1) ? undefined : { topic: key.slice(0, at), group: key.slice(at + 1) };
}

export function* positionsOf({ offsets }: OffsetSnapshot): Iterable<readonly [position: QueuePosition, queueOffset: number]> {
  for (const [key, queues] of offsets) {
    const pair = partsOf(key);
    if (pair !== undefined) for (const [queueId, queueOffset] of queues) yield [{ ...pair, queueId }, queueOffset];
  }
}

/**
 * How far each group has consumed. A commit may move an offset back, as a reset does. All methods are synchronous, so no request sees half of a
 * change. As Java: ConsumerOffsetManager.
 */
export class OffsetTable {
  /** A row commits its own floor. Any other change of the offset drops the row, with its leases; but see `leasesAfterReset`. */
  readonly popRows: PopTable;
  readonly orderedRetries = new OrderedRetries((position) => this.query(position));
  private offsets = new Map<string, Map<number, number>>();
  /** How far messages were delivered, committed or not. Memory only. */
  private readonly pulled = new Map<string, Map<number, number>>();
  /** `pulled` as it was when a member of the group vanished, until the group has committed that far. */
  private readonly interrupted = new Map<string, Map<number, number>>();
  /** Offsets that an administrator set and from which no consumer has resumed yet. */
  private resets = new Map<string, Map<number, number>>();
  /** A slave keeps those of its master for the time after a promotion. Served now, each copy would send a consumer back again. */
  private copiedResets: Offsets | undefined;
  private version: DataVersion;
  private commits = 0;
  private changeCount = 0;

  constructor(
    private readonly now: () => number,
    private readonly brokerRole: 'ASYNC_MASTER' | 'SYNC_MASTER' | 'SLAVE' = 'ASYNC_MASTER',
  ) {
    this.version = { stateVersion: 0, timestamp: now(), counter: 0 };
    this.popRows = new PopTable(now, (row) => this.commitFloor(row));
  }

  /** Grows with every change, so that a saver knows whether there is something to save. */
  get changes(): number {
    return this.changeCount;
  }

  /**
   * When an administrator last set offsets back; 0: never. It is the `stateVersion` of the table, so that files and slaves carry it. Of two tables,
   * the one that is higher here is the newer one even where its offsets are lower.
   */
  get rewoundMs(): number {
    return this.version.stateVersion;
  }

  noteRewind(timeMs = Math.max(this.now(), this.rewoundMs + 1)): void {
    this.version = nextDataVersion(this.version, this.now(), timeMs);
    this.changeCount += 1;
  }

  commit(position: QueuePosition, queueOffset: number): void {
    this.popRows.drop(position);
    if (this.isReset(position)) put(this.resets, keyOf(position.topic, position.group), [position.queueId, queueOffset]);
    this.set(keyOf(position.topic, position.group), position.queueId, queueOffset);
  }

  private commitFloor({ key, position, floor }: PopQueueState): void {
    this.set(key, position.queueId, floor);
  }

  private set(key: string, queueId: number, queueOffset: number): void {
    put(this.offsets, key, [queueId, queueOffset]);
    this.changeCount += 1;
    this.commits += 1;
    if (this.commits % COMMITS_PER_VERSION === 0) {
      this.version = nextDataVersion(this.version, this.now(), this.rewoundMs);
    }
  }

  /**
   * Sets the offset at which the group continues. The reset is pending until a consumer has resumed from there; see `ResetFences`.
   * As Java: ConsumerOffsetManager.assignResetOffset.
   */
  reset(position: QueuePosition, queueOffset: number): void {
    const leases = this.popRows.find(position)?.leasesAfterReset(queueOffset) ?? [];
    // A queue with messages in flight is popped, so no pull waits for the reset.
    if (leases.length > 0) return void this.popRows.put(position, { cursor: queueOffset, leases });
    put(this.resets, keyOf(position.topic, position.group), [position.queueId, queueOffset]);
    if (queueOffset < this.query(position)) this.noteRewind();
    this.commit(position, queueOffset);
  }

  /** Whether an administrator reset the queue and no consumer has resumed from the new offset yet. */
  isReset({ group, topic, queueId }: QueuePosition): boolean {
    return this.resets.size > 0 && this.resets.get(keyOf(topic, group))?.has(queueId) === true;
  }

  /** Ends a pending reset. @returns its offset */
  takeReset({ group, topic, queueId }: QueuePosition): number | undefined {
    const key = keyOf(topic, group);
    const queues = this.resets.get(key);
    const queueOffset = queues?.get(queueId);
    if (queues?.delete(queueId) !== true) return undefined;
    if (queues.size === 0) this.resets.delete(key);
    this.changeCount += 1;
    return queueOffset;
  }

  /** Copies the offsets of group `from` to group `to`. @returns false when there are none */
  clone(topic: string, from: string, to: string): boolean {
    const queues = this.offsets.get(keyOf(topic, from));
    if (queues === undefined) return false;
    if ([...queues].some(([queueId, queueOffset]) => queueOffset < this.query({ group: to, topic, queueId }))) this.noteRewind();
    this.popRows.dropWhere((position) => position.topic === topic && position.group === to);
    this.offsets.set(keyOf(topic, to), new Map(queues));
    this.resets.delete(keyOf(topic, to));
    this.changeCount += 1;
    return true;
  }

  /** @returns -1 when the group never committed there */
  query({ group, topic, queueId }: QueuePosition): number {
    return this.offsets.get(keyOf(topic, group))?.get(queueId) ?? -1;
  }

  notePulled({ group, topic, queueId }: QueuePosition, queueOffset: number): void {
    put(this.pulled, keyOf(topic, group), [queueId, queueOffset]);
  }

  /** A member of the group has vanished, possibly because of a message that it had pulled. */
  noteInterruption(group: string, topics: Iterable<string>): void {
    for (const topic of topics) {
      const key = keyOf(topic, group);
      for (const [queueId, end] of this.pulled.get(key) ?? [])
        put(this.interrupted, key, [queueId, Math.max(end, this.interrupted.get(key)?.get(queueId) ?? 0)]);
    }
  }

  /** Whether a member has vanished, and no other has caught up with it in this queue. */
  hasLostReader({ group, topic, queueId }: QueuePosition): boolean {
    return this.interrupted.get(keyOf(topic, group))?.has(queueId) === true;
  }

  /** Whether a member that has vanished may have had the message at this offset. */
  isInterrupted(position: QueuePosition, queueOffset: number): boolean {
    if (this.interrupted.size === 0) return false;
    const key = keyOf(position.topic, position.group);
    const ends = this.interrupted.get(key);
    const end = ends?.get(position.queueId);
    if (ends === undefined || end === undefined) return false;
    if (Math.max(0, this.query(position)) < end) return queueOffset < end;
    ends.delete(position.queueId);
    if (ends.size === 0) this.interrupted.delete(key);
    return false;
  }

  /** @returns the committed offset when the group has not pulled since the broker started; -1 when there is none either */
  queryPulled(position: QueuePosition): number {
    const cursor = this.popRows.find(position)?.cursor;
    return cursor ?? this.pulled.get(keyOf(position.topic, position.group))?.get(position.queueId) ?? this.query(position);
  }

  /** Undefined when the group has no offset for the topic. */
  ofTopic(group: string, topic: string): ReadonlyMap<number, number> | undefined {
    return this.offsets.get(keyOf(topic, group));
  }

  topicsOf(group: string): string[] {
    const end = keyOf('', group);
    return [...this.offsets.keys()].filter((key) => key.endsWith(end)).flatMap((key) => partsOf(key)?.topic ?? []);
  }

  groupsOf(topic: string): string[] {
    const start = keyOf(topic, '');
    return [...this.offsets.keys()].filter((key) => key.startsWith(start)).flatMap((key) => partsOf(key)?.group ?? []);
  }

  /** The queues of a topic in which groups have committed or pulled. */
  readersOf(topic: string): QueuePosition[] {
    const start = keyOf(topic, '');
    return [this.offsets, this.pulled].flatMap((table) => {
      const keys = [...table.keys()].filter((key) => key.startsWith(start));
      return keys.flatMap((key) => {
        const pair = partsOf(key);
        return pair === undefined ? [] : Array.from(table.get(key)?.keys() ?? [], (queueId) => ({ ...pair, queueId }));
      });
    });
  }

  pairs(): { topic: string; group: string }[] {
    return Array.from(this.offsets.keys(), partsOf).filter((pair) => pair !== undefined);
  }

  /** @returns a function that restores the offsets, except for queues that have a newer one */
  removeTopic(topic: string): () => void {
    return this.removeWhere((pair) => pair.topic === topic);
  }

  /** @param topic default: all topics */
  removeGroup(group: string, topic?: string): void {
    this.removeWhere((pair) => pair.group === group && (topic ?? pair.topic) === pair.topic);
  }

  restore(snapshot: OffsetSnapshot): void {
    this.offsets = copyOf(snapshot.offsets);
    this.popRows.replace(snapshot.pop?.entries ?? [], () => true);
    this.version = snapshot.dataVersion;
    if (this.brokerRole === 'SLAVE') this.copiedResets = snapshot.resets;
    else this.resets = copyOf(snapshot.resets);
  }

  /** Takes the offsets of the chosen groups from the table of the master. */
  replace({ dataVersion, offsets, resets, pop }: OffsetSnapshot, isChosen: (group: string) => boolean): void {
    const isReplaced = (key: string) => isChosen(key.slice(key.indexOf('@') + 1));
    const wanted = new Map([...this.offsets].filter(([key]) => !isReplaced(key)));
    for (const [key, queues] of offsets) if (isReplaced(key)) wanted.set(key, new Map(queues));
    this.changeCount += replaceAllRows(this.offsets, wanted).length;
    if (this.popRows.replace(pop?.entries ?? [], isChosen)) this.changeCount += 1;
    if (!isDeepStrictEqual(resets, this.copiedResets)) this.changeCount += 1;
    this.copiedResets = resets;
    for (const key of this.resets.keys()) if (isReplaced(key)) this.resets.delete(key);
    this.version = dataVersion;
  }

  /**
   * For the file and for other replicas. Offsets with a row are copied, so that both stay those of this moment while the text is written.
   * @param logEnd see `PopTableContent`
   */
  snapshotWithRows(logEnd: number): OffsetSnapshot {
    const entries = this.popRows.entries();
    if (entries.length === 0) return this.snapshot();
    const offsets = new Map(this.offsets);
    for (const key of new Set(entries.map(({ topic, group }) => keyOf(topic, group)))) offsets.set(key, new Map(offsets.get(key)));
    return { ...this.snapshot(), offsets, pop: { logEnd, entries } };
  }

  /** Without the rows of groups that pop. It follows later changes. */
  snapshot(): OffsetSnapshot {
    const resets = this.brokerRole === 'SLAVE' ? this.copiedResets : this.resets;
    return { dataVersion: this.version, offsets: this.offsets, resets };
  }

  private removeWhere(matches: (pair: { topic: string; group: string }) => boolean): () => void {
    this.popRows.dropWhere(matches);
    this.orderedRetries.dropWhere(matches);
    const removed: (() => void)[] = [];
    for (const table of [this.offsets, this.pulled, this.interrupted, this.resets]) {
      for (const [key, queues] of table) {
        const pair = partsOf(key);
        if (pair === undefined || !matches(pair)) continue;
        table.delete(key);
        removed.push(() => table.set(key, new Map([...queues, ...(table.get(key) ?? [])])));
      }
    }
    this.changeCount += 1;
    return () => {
      for (const putBack of removed) putBack();
      this.changeCount += 1;
    };
  }
}

function put(table: Map<string, Map<number, number>>, key: string, [queueId, queueOffset]: readonly [number, number]): void {
  const queues = table.get(key);
  if (queues === undefined) table.set(key, new Map([[queueId, queueOffset]]));
  else queues.set(queueId, queueOffset);
}
