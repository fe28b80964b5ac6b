import { randomBytes } from 'node:crypto';
import type { ReceivedMessage } from 'rocketmq-core/client';
import { attemptOf } from 'rocketmq-core/internal/client';
import { REDRIVEN_FROM } from 'rocketmq-core/internal/protocol';
import type { RocketMQConnection } from '../../connection/rocketmq.connection.js';
import type { ListenerSettings, ScheduleTick } from '../../listener/listener-options.js';
import type { RunningSchedule } from '../../listener/running-schedule.js';
import type { MessageOptions } from '../../sending/message-options.js';
import { draftOf, outgoingMessage } from '../../sending/outgoing.js';
import { causeText } from '../../supervision/driver-errors.js';
import type { OutboxMessage } from '../outbox/outbox-store.js';
import type { rowMaker } from '../outbox/stored-message.js';
import { nextTick, type Calendar } from './calendar.js';
import { withTickKey } from './firing.js';
import { NameClash } from './name-clash.js';
import { clusterIn, visit, type CallRecord, type ClusterRecord, type ScheduleRecord } from './schedule-record.js';
import { markOf, propertiesOf, type TickMark } from './tick-mark.js';
import type { TimerParts } from './timer-parts.js';
import { timerOf, timerRowOf, type StoredTimer, type TimerRows } from './timer-store.js';

const RETRY_MS = 1000;
/** Another process may end a problem, so its record is read again after this time. */
const RECHECK_MS = 60_000;
/** Shows that the calendar of this process is still in use, while another version ticks. A test would pay for it in each `advance`. */
const PRESENCE_MS = 30 * 60_000;
const SKEW_MAX_MS = 3_600_000;
const FAILURE_LENGTH_MAX = 500;
const ID_BYTES = 8;

/** @returns undefined for all tags */
export const tagOf = ({ selector }: ListenerSettings) =>
  'tag' in selector && selector.tag.trim() !== '*' ? selector.tag.trim() : undefined;

/** A topic with a type accepts only messages of that type. */
function optionsRequiredBy(type: ListenerSettings['topicType'], name: string, dueAt: number): MessageOptions {
  if (type === 'fifo') return { shardingKey: name };
  if (type === 'delay') return { deliverAt: dueAt };
  if (type === 'priority') return { priority: 0 };
  return {};
}

/** The record of a schedule, with the entry for the cluster of this process. */
interface Reading {
  readonly record: ScheduleRecord;
  readonly cluster: ClusterRecord;
}

export interface ScheduleParts extends TimerParts {
  readonly connection: RocketMQConnection;
  readonly rowOf: ReturnType<typeof rowMaker>;
}

/** The schedule of one listener. The process that locks its record first after a tick makes the row of the ticks due. */
export class ListenerSchedule implements RunningSchedule {
  /** When this process has to call `store`. */
  visitAt: number;
  /** The next tick. It is undefined until the table has the calendar of this process. */
  nextAt: number | undefined;
  /** Why the ticks cannot be stored. */
  error: string | undefined;
  /** Whether the group had no offsets when this process started it. */
  isGroupNew = false;
  /** The brokers of the topic at that time. They identify the cluster if other processes have other addresses for its name servers. */
  brokers: readonly string[] = [];
  private readonly declaredAt: number;
  private readonly name: string;
  private readonly recordName: string;
  private readonly clash: NameClash;
  private readonly foreignIds = new Set<string>();
  /** The entries of the record whose ticks have arrived here, and which are therefore this cluster under another address. */
  private readonly ownSuffixes = new Set<string>();
  private readonly begun = new WeakSet<ReceivedMessage>();
  private last: Reading | undefined;
  private loading: Promise<Reading> | undefined;

  constructor(
    readonly listener: ListenerSettings,
    readonly calendar: Calendar,
    private readonly parts: ScheduleParts,
  ) {
    const destination = `${listener.topics[0]}:${tagOf(listener) ?? ''}`;
    this.name = `${parts.scope}#${destination}`;
    this.recordName = `${parts.scope}^${destination}`;
    this.declaredAt = parts.connection.clock.now();
    this.visitAt = this.declaredAt;
    this.clash = new NameClash(listener, parts.connection);
  }

  get scope(): string {
    return this.parts.scope + (this.last?.cluster.suffix ?? '');
  }

  get lastCall(): CallRecord | undefined {
    return this.last?.cluster.call;
  }

  get problems(): readonly string[] {
    const failure = this.lastCall?.failure;
    return [failure && `the last call of ${this.listener.name} has failed: ${failure}`, this.clash.problem].filter(
      (text) => text !== undefined,
    );
  }

  /** @throws InvalidInput if the relay could not send a tick */
  async check(): Promise<void> {
    await this.messageOf(this.name, this.declaredAt, { id: '', count: 0, suffix: '' });
  }

  /** Stores the tick that is due, if any. Never rejects. */
  async store(): Promise<void> {
    const { connection, due } = this.parts;
    try {
      const { name, dueAt, nextAt, firedUntil } = await this.change((reading, rows) => this.tick(reading, rows));
      this.nextAt = nextAt;
      this.error = this.silenceOf(name, firedUntil, nextAt);
      this.visitAt = Math.min(nextAt, connection.options.testRun === undefined ? connection.clock.now() + PRESENCE_MS : Infinity);
      if (this.error !== undefined || this.lastCall?.failure !== undefined) this.recheckSoon();
      if (dueAt !== undefined) due.expect(dueAt, name);
    } catch (error) {
      this.visitAt = connection.clock.now() + RETRY_MS;
      this.error = `the schedule of ${this.listener.name} cannot tick: ${causeText(error)}`;
    }
  }

  /** Adds the group to the record. */
  load(): Promise<Reading> {
    this.loading ??= this.change((reading) => reading).finally(() => {
      this.loading = undefined;
    });
    return this.loading;
  }

  async skips(message: ReceivedMessage): Promise<boolean> {
    const mark = markOf(message);
    if (mark === undefined || message.properties.has(REDRIVEN_FROM)) return false;
    // Processes that share a group are one listener, whichever table they use, and no other would get the tick.
    if (await this.isForeign(mark)) return this.listener.scheduleName !== undefined || mark.group !== this.listener.group;
    const { cluster } = this.last ?? (await this.load());
    const start = cluster.groups.find(({ group }) => group === this.listener.group);
    return attemptOf(message) === 1 && mark.count <= (start?.count ?? 0);
  }

  async admits(message: ReceivedMessage): Promise<boolean> {
    const { scheduleName } = this.listener;
    const mark = markOf(message);
    if (scheduleName !== undefined && this.last === undefined) await this.load();
    if (mark === undefined) return true;
    const isSkipped = await this.skips(message);
    if (mark.id === this.last?.record.id && mark.suffix !== this.last.cluster.suffix) this.ownSuffixes.add(mark.suffix);
    if (scheduleName !== undefined) await this.clash.examine(message, mark, isSkipped);
    return !isSkipped;
  }

  async isCovered(message: ReceivedMessage): Promise<boolean> {
    const record = await this.readRecord();
    const call = record?.clusters.find((cluster) => this.isOwn(cluster))?.call;
    const mark = markOf(message);
    if (call === undefined || call.messageId === message.messageId) return false;
    if (mark !== undefined && mark.id === record?.id) {
      // A tick that was still in the outbox also stands for those that were dropped behind it.
      const standsForLater = record.count > call.count && message.bornTimestamp > call.startedAt;
      return mark.count <= call.count && !standsForLater;
    }
    return attemptOf(message) > 1 && message.bornTimestamp < call.startedAt;
  }

  beginCall(message: ReceivedMessage): Promise<void> {
    return this.recordCall(message, this.parts.connection.clock.now(), undefined);
  }

  async deferCall(message: ReceivedMessage): Promise<() => Promise<void>> {
    const startedAt = this.parts.connection.clock.now();
    const count = (await this.readRecord())?.count ?? 0;
    // Without the record, the waiting ticks only cause one more call.
    return () => this.recordCall(message, startedAt, count).catch(() => undefined);
  }

  private async readRecord(): Promise<ScheduleRecord | undefined> {
    const row = await this.parts.store.transact((rows) => rows.get(this.recordName));
    return row && (JSON.parse(row.content) as ScheduleRecord);
  }

  /** @param count the number of the last tick that the call covers, or undefined for the latest one */
  private async recordCall(message: ReceivedMessage, startedAt: number, count: number | undefined): Promise<void> {
    await this.change(({ record, cluster }) => {
      cluster.call = { messageId: message.messageId, count: count ?? record.count, startedAt, failure: cluster.call?.failure };
    });
    this.begun.add(message);
  }

  async endCall(message: ReceivedMessage, failure: string | undefined): Promise<void> {
    if (!this.begun.delete(message)) return;
    const end = { endedAt: this.parts.connection.clock.now(), failure: failure?.slice(0, FAILURE_LENGTH_MAX) };
    // The end is only shown, so the result of the call does not depend on it.
    await this.change(({ cluster }) => {
      if (cluster.call?.messageId === message.messageId) cluster.call = { ...cluster.call, ...end };
    }).catch(() => undefined);
    if (this.lastCall?.failure !== undefined) this.recheckSoon();
  }

  private recheckSoon(): void {
    this.visitAt = Math.min(this.visitAt, this.parts.connection.clock.now() + RECHECK_MS);
  }

  private isOwn({ names, suffix }: ClusterRecord): boolean {
    return this.ownSuffixes.has(suffix) || this.parts.destinations.accepts(names) || names.some((name) => this.brokers.includes(name));
  }

  /** The record may have been deleted and written again since this process has read it. */
  private async isForeign({ id }: TickMark): Promise<boolean> {
    if (id === this.last?.record.id) return false;
    if (!this.foreignIds.has(id) && (await this.load()).record.id !== id) this.foreignIds.add(id);
    return this.foreignIds.has(id);
  }

  /** Runs the work with the locked record, and stores that record. */
  private async change<T>(work: (reading: Reading, rows: TimerRows) => T | Promise<T>): Promise<T> {
    const { store, destinations } = this.parts;
    const { group } = this.listener;
    const { reading, result } = await store.transact(async (rows) => {
      const row = await rows.lock(this.recordName);
      const record = row === undefined ? this.newRecord() : (JSON.parse(row.content) as ScheduleRecord);
      const cluster = clusterIn(record, [...destinations.own, ...this.brokers], (one) => this.isOwn(one));
      if (!cluster.groups.some((one) => one.group === group)) cluster.groups.push({ group, count: this.startIn(record) });
      const done = { reading: { record, cluster }, result: await work({ record, cluster }, rows) };
      await rows.put([{ name: this.recordName, dueAt: null, content: JSON.stringify(record), body: Buffer.alloc(0) }]);
      return done;
    });
    this.last = reading;
    return result;
  }

  /** A group starts only once, even if its entry is lost, as when two clusters turn out to be one. */
  private startIn(record: ScheduleRecord): number {
    const known =
      this.last?.record.id === record.id ? this.last.cluster.groups.find(({ group }) => group === this.listener.group) : undefined;
    return known?.count ?? (this.isGroupNew ? record.count : 0);
  }

  /** A running process restores the identity of a record that somebody has deleted, so that the waiting ticks still run. */
  private newRecord(): ScheduleRecord {
    const { id = randomBytes(ID_BYTES).toString('hex'), count = 0 } = this.last?.record ?? {};
    return { id, count, clusters: [] };
  }

  private async tick({ record, cluster }: Reading, rows: TimerRows) {
    const { calendar, declaredAt, nextAt: expectedAt } = this;
    const { clock } = this.parts.connection;
    const name = this.name + cluster.suffix;
    const row = await rows.lock(name);
    const old: Partial<StoredTimer> = row === undefined ? {} : timerOf(row);
    const own = { calendar, declaredAt, isFirst: expectedAt === undefined, expectedAt: expectedAt ?? Infinity, nowMs: clock.now() };
    const { tick, nextAt, firedUntil } = visit(cluster, old, own);
    if (tick !== undefined) record.count += 1;
    const dueAt = old.dueAt ?? tick;
    const waiting = tick === undefined && dueAt !== undefined ? old.message : undefined;
    const message = waiting ?? (await this.messageOf(name, dueAt ?? firedUntil, { ...record, suffix: cluster.suffix }));
    await rows.put([timerRowOf({ name, dueAt, message, calendar, isDeclared: true, firedUntil })]);
    return { name, dueAt, nextAt, firedUntil };
  }

  /** @returns the problem of a schedule whose next ticks have all fired early */
  private silenceOf(name: string, firedUntil: number, nextAt: number): string | undefined {
    const nowMs = this.parts.connection.clock.now();
    if (firedUntil - nowMs <= SKEW_MAX_MS) return undefined;
    const second = nextTick(this.calendar, nextTick(this.calendar, nowMs) ?? nowMs) ?? Infinity;
    if (nextAt <= second) return undefined;
    return (
      `the schedule of ${this.listener.name} cannot tick until ${new Date(firedUntil).toISOString()}, because a process with a wrong clock has ` +
      `ticked it ahead. Correct the clocks, and delete the row ${name} from the timers' table`
    );
  }

  /** The relay runs the interceptors of this message. */
  private async messageOf(name: string, dueAt: number, mark: Pick<TickMark, 'id' | 'count' | 'suffix'>): Promise<OutboxMessage> {
    const { listener } = this;
    const { connection, destinations, rowOf } = this.parts;
    const { topics, codec, topicType: type, group } = listener;
    const tick: ScheduleTick = { dueAt: new Date(dueAt).toISOString() };
    const options = { ...optionsRequiredBy(type, name, dueAt), properties: propertiesOf({ ...mark, group, hops: 0 }) };
    const draft = draftOf({ topic: String(topics[0]), tag: tagOf(listener), codec, type }, tick, options);
    return withTickKey(rowOf(await outgoingMessage(draft, connection), draft.options.shardingKey, destinations.own), name, connection);
  }
}
