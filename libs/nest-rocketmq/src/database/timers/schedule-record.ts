// A schedule has a row for the ticks of each cluster, and one row with this record. The record is separate, because 0.13.0 erases the fields that
// it does not know from the others. Its JSON is a format, and a writer keeps the fields that it does not know.
import { isDeepStrictEqual } from 'node:util';
import { sha256 } from '../../common/sha256.js';
import { nextTick, type Calendar } from './calendar.js';
import { afterFiring, JUMP_MS, progressFrom, tickAhead, type Progress } from './progress.js';
import type { StoredTimer } from './timer-store.js';

/** Two calendars can tick side by side for this long, as during a deployment, before the one that is not seen counts as replaced. */
const DEPLOYMENT_MS = 3_600_000;
/** An embedded broker may get another address, or be another cluster, at each start. */
const KEPT_MAX = 32;
const SUFFIX_LENGTH = 12;

interface KnownCalendar {
  readonly calendar: Calendar;
  /** It has no earlier ticks. */
  since: number;
  seenAt: number;
  /** A tick that it had missed when another calendar was deployed. It fires if this calendar returns before its next tick. */
  owed?: { readonly tick: number; readonly until: number } | undefined;
}

/** The last call of a method with `@Scheduled`. */
export interface CallRecord {
  readonly messageId: string;
  /** The call stands for the ticks up to this one. */
  readonly count: number;
  readonly startedAt: number;
  readonly endedAt?: number;
  readonly failure?: string | undefined;
}

export interface ClusterRecord {
  /** Ends the name of its row. It is empty for the first cluster, which keeps the row and the ids of 0.13.0. */
  readonly suffix: string;
  names: readonly string[];
  progress?: Progress;
  /** In the order of their deployment. */
  calendars: KnownCalendar[];
  /** Each group skips the ticks up to its `count`. */
  readonly groups: { readonly group: string; readonly count: number }[];
  call?: CallRecord;
}

export interface ScheduleRecord {
  /** Tells the schedule from one with the same topic and tag in another table. */
  readonly id: string;
  /** How many ticks have fired. */
  count: number;
  clusters: ClusterRecord[];
}

/** Finds or adds the cluster of a process. Entries that turn out to be one cluster are joined. @param isOwn recognizes an entry */
export function clusterIn(record: ScheduleRecord, names: readonly string[], isOwn: (cluster: ClusterRecord) => boolean): ClusterRecord {
  const [cluster, ...others] = record.clusters.filter(isOwn);
  if (cluster === undefined) {
    const suffix = record.clusters.length === 0 ? '' : `#${sha256('hex', names.join(' ')).slice(0, SUFFIX_LENGTH)}`;
    const added = { suffix, names, calendars: [], groups: [] };
    if (record.clusters.length >= KEPT_MAX) record.clusters.splice(1, 1);
    record.clusters.push(added);
    return added;
  }
  for (const { progress, calendars } of others) {
    if (progress === undefined || progress.firedUntil <= (cluster.progress?.firedUntil ?? 0)) continue;
    cluster.progress = progress;
    cluster.calendars = calendars;
  }
  record.clusters = record.clusters.filter((one) => !others.includes(one));
  const former = [cluster, ...others].flatMap((one) => one.names).filter((name) => !names.includes(name));
  cluster.names = [...new Set([...names, ...former])].slice(0, Math.max(KEPT_MAX, names.length));
  return cluster;
}

/** A process looks at its schedule when it starts, and at the time of each tick. */
export interface Visit {
  readonly calendar: Calendar;
  readonly declaredAt: number;
  readonly isFirst: boolean;
  /** The `nextAt` of the process's last visit. */
  readonly expectedAt: number;
  readonly nowMs: number;
}

const entryOf = ({ calendars }: ClusterRecord, wanted: Calendar) => calendars.find(({ calendar }) => isDeepStrictEqual(calendar, wanted));

/** The row is missing at first, and is ahead of the record if a process of 0.13.0 has written it. */
function progressOf(cluster: ClusterRecord, { firedUntil, calendar }: Partial<StoredTimer>, sinceMs: number): Progress {
  if (firedUntil === undefined) {
    cluster.calendars = [];
    return progressFrom(sinceMs);
  }
  if (cluster.progress !== undefined && cluster.progress.firedUntil >= firedUntil) return cluster.progress;
  for (const known of cluster.calendars) known.owed = undefined;
  const known = calendar && entryOf(cluster, calendar);
  if (known !== undefined) known.seenAt = firedUntil;
  else if (calendar !== undefined) cluster.calendars.push({ calendar, since: 0, seenAt: firedUntil });
  return { ...cluster.progress, firedUntil };
}

/** Updates the calendars that may still be in use. @returns that of the process */
function ownCalendar(cluster: ClusterRecord, { firedUntil }: Progress, { calendar, declaredAt, isFirst, nowMs }: Visit): KnownCalendar {
  for (const known of cluster.calendars) if ((known.owed?.until ?? 0) <= nowMs) known.owed = undefined;
  cluster.calendars = cluster.calendars.filter(({ seenAt, owed }) => seenAt >= firedUntil - DEPLOYMENT_MS || owed !== undefined);
  const own = entryOf(cluster, calendar) ?? { calendar, since: declaredAt, seenAt: nowMs };
  const at = cluster.calendars.indexOf(own);
  if (at < 0) cluster.calendars = [...cluster.calendars.slice(1 - KEPT_MAX), own];
  // The later ones have been rolled back. Any process that still has one adds it again.
  else if (isFirst) cluster.calendars.length = at + 1;
  if (own.since > nowMs + JUMP_MS) own.since = nowMs;
  own.seenAt = nowMs;
  if (isFirst) for (const other of cluster.calendars.filter((one) => one !== own)) noteMissedTick(other, firedUntil, nowMs);
  return own;
}

function noteMissedTick(known: KnownCalendar, firedUntil: number, nowMs: number): void {
  const tick = nextTick(known.calendar, Math.max(firedUntil, known.since)) ?? Infinity;
  if (tick <= nowMs) known.owed ??= { tick, until: nextTick(known.calendar, nowMs) ?? nowMs };
}

function dueTick(own: KnownCalendar, { firedUntil, merged }: Progress, { expectedAt, nowMs }: Visit): number | undefined {
  const tick = nextTick(own.calendar, Math.max(firedUntil, own.since)) ?? Infinity;
  if (tick <= nowMs) return tick;
  const wasMergedEarly = merged !== undefined && nowMs < firedUntil && expectedAt > merged.from && expectedAt <= merged.to;
  return wasMergedEarly && expectedAt <= nowMs ? expectedAt : own.owed?.tick;
}

/**
 * Decides whether the process fires a tick, and changes the cluster's record accordingly. A process fires only ticks of its own calendar, but each
 * tick stands for the earlier ones of all calendars.
 * @param row the cluster's row, which is empty if it does not exist
 */
export function visit(cluster: ClusterRecord, row: Partial<StoredTimer>, given: Visit) {
  const { calendar, declaredAt, isFirst, expectedAt, nowMs } = given;
  // If somebody has deleted the row, the ticks that this process has already seen must not fire again.
  const before = progressOf(cluster, row, Math.min(isFirst ? declaredAt : expectedAt - 1, nowMs));
  const own = ownCalendar(cluster, before, given);
  const tick = dueTick(own, before, given);
  const progress = tick === undefined ? before : afterFiring(before, tick, nowMs);
  cluster.progress = progress;
  for (const known of cluster.calendars)
    if (tick !== undefined && (known === own || (known.owed?.tick ?? 0) >= tick)) known.owed = undefined;
  const nextAt = tickAhead(calendar, { ...progress, firedUntil: Math.max(progress.firedUntil, own.since) }, nowMs) ?? Infinity;
  return { tick, nextAt, firedUntil: progress.firedUntil };
}
