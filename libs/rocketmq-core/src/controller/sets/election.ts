import { INT32_MAX, RequestRejected } from '../../base/index.js';
import { type ReplicaSet, ResponseCode } from '../../protocol/index.js';
import type { Heartbeat, Liveness, LogEnd } from './heartbeat-table.js';

/**
 * Replaces a master that is dead or missing by the live in-sync replica with the longest log, as Java's DefaultElectPolicy does. Unlike there,
 * a log that is shorter than what was confirmed leads only when no replica has a longer one.
 * @returns the same object when nothing changes
 */
export function elect(set: ReplicaSet, liveness: Liveness): ReplicaSet {
  if (hasMaster(set, liveness)) return set;
  const candidates = candidatesOf(set, liveness);
  // Among equal logs, a replica without heartbeats comes last: its tables may be outdated.
  const priorityOf = (id: number) => liveness.alive.get(id)?.electionPriority ?? INT32_MAX + 1;
  const [best] = [...liveness.logs]
    .filter(([id]) => candidates.includes(id))
    .sort(
      ([idA, a], [idB, b]) =>
        b.epoch - a.epoch || b.maxOffset - a.maxOffset || gapOf(a, b) - gapOf(b, a) || priorityOf(idA) - priorityOf(idB) || idA - idB,
    );
  return best === undefined ? withoutMaster(set) : withMaster(set, best[0], liveness);
}

/** The offset before which a log lacks messages that have not expired. Each replica deletes expired ones at its own pace, so those do not count. */
const missingBefore = (log: LogEnd | undefined): number => (log?.startsLate === true ? (log.minOffset ?? 0) : 0);

/** How many of those bytes another log has. */
const gapOf = (log: LogEnd, other: LogEnd): number => Math.max(0, missingBefore(log) - (other.minOffset ?? 0));

/** A log with a later epoch shows that the controllers were restored from a backup. Its replica ignores their old epoch, so it needs a new one. */
function hasMaster({ masterId, masterEpoch }: ReplicaSet, liveness: Liveness): boolean {
  return masterId !== undefined && !liveness.isDead(masterId) && (liveness.alive.get(masterId)?.epoch ?? 0) <= masterEpoch;
}

/**
 * The choice of an operator. In a set without a master the replica may be silent: after a power cut it sends no heartbeats until it is chosen.
 * @param isTakeover the store of a single broker replaces an empty master, whose log starts at 0 without having any older messages
 * @throws RequestRejected
 */
export function designate(set: ReplicaSet, brokerId: number, liveness: Liveness, isTakeover = false): ReplicaSet {
  const refused = (reason: string) => new RequestRejected(ResponseCode.CONTROLLER_ELECT_MASTER_FAILED, `broker ${brokerId} ${reason}`);
  if (!set.replicas.has(brokerId)) throw refused('is not registered');
  if (set.syncStateSet.length > 0 && !set.syncStateSet.includes(brokerId))
    throw refused(`may be missing acknowledged messages: the sync-state set contains only ${set.syncStateSet.join(', ')}`);
  if (set.masterId !== undefined && !liveness.alive.has(brokerId)) throw refused('is not sending heartbeats');
  const start = isTakeover ? 0 : missingBefore(liveness.logs.get(brokerId));
  const alternatives = set.masterId === undefined ? completeOf(set, liveness) : [set.masterId];
  const fuller = alternatives.find((id) => (liveness.alive.get(id)?.minOffset ?? Infinity) < start);
  if (fuller !== undefined)
    throw refused(
      `lacks the messages before offset ${start}, which broker ${fuller} still has: restart it with an empty store and without syncFromLastFile`,
    );
  return set.masterId === brokerId ? set : withMaster(set, brokerId, liveness);
}

/** The sync-state set stays: it names the replicas that have every acknowledged message. As Java, the time without a master is an epoch. */
export function withoutMaster(set: ReplicaSet): ReplicaSet {
  return set.masterId === undefined ? set : { ...set, masterId: undefined, masterEpoch: set.masterEpoch + 1 };
}

/**
 * Notes how far the log is confirmed, so that a replica that returns from a backup is not taken for complete.
 * @returns the same object when nothing changes
 */
export function withConfirmOffset(set: ReplicaSet, liveness: Liveness): ReplicaSet {
  const master = masterReport(set, liveness);
  if (master === undefined) return set;
  // No further than the last heartbeat of any member, or an election would have to wait for its next one.
  const confirmOffset = Math.min(master.confirmOffset, ...set.syncStateSet.map((id) => liveness.alive.get(id)?.maxOffset ?? Infinity));
  return confirmOffset > (set.confirmOffset ?? 0) ? { ...set, confirmOffset } : set;
}

/**
 * Notes the end of the log of a master that no slave has joined, so that an eligible replica with that much can follow it.
 * @returns the same object when nothing changes
 */
export function withLoneEnd(set: ReplicaSet, liveness: Liveness): ReplicaSet {
  const master = masterReport(set, liveness);
  if (master?.loneSetEpoch !== set.syncStateSetEpoch || set.eligible === undefined || set.loneEnd !== undefined) return set;
  return { ...set, loneEnd: master.maxOffset };
}

/** The heartbeat of the master in its present epoch. Those of Apache do not count: its masters confirm bytes that a power cut takes. */
function masterReport({ masterId, masterEpoch }: ReplicaSet, { alive }: Liveness): Heartbeat | undefined {
  const master = masterId === undefined ? undefined : alive.get(masterId);
  return master?.epoch === masterEpoch && master.claimsSet ? master : undefined;
}

/** The live replicas that have all that was acknowledged or shown to consumers. */
function completeOf(
  { replicas, syncStateSet, confirmOffset = 0, eligible = [], loneEnd = Infinity }: ReplicaSet,
  { alive }: Liveness,
): number[] {
  const witnesses = [...alive].flatMap(([id, heartbeat]) => (replicas.has(id) && heartbeat.claimsSet ? [heartbeat] : []));
  const reaches = (id: number, end: number) => {
    const log = alive.get(id);
    return replicas.has(id) && log !== undefined && log.maxOffset >= end && !witnesses.some((witness) => disproves(witness, log));
  };
  return [...syncStateSet.filter((id) => reaches(id, confirmOffset)), ...eligible.filter((id) => reaches(id, loneEnd))];
}

/** Whether a replica has seen more confirmed than a log has. The saved state may not know that: it lags, or comes from a backup. */
const disproves = (witness: Heartbeat, log: LogEnd): boolean => witness.epoch >= log.epoch && witness.confirmOffset > log.maxOffset;

function candidatesOf(set: ReplicaSet, liveness: Liveness): readonly number[] {
  const { logs, isSettled, isAtRest } = liveness;
  const ids = [...set.replicas.keys()];
  const allIf = (isKnown: (id: number) => boolean) => (ids.every(isKnown) ? ids : []);
  // A new set waits for all its replicas, because one of them may bring the store of a single broker. Apache elects the first that asks.
  if (set.syncStateSet.length === 0) return isSettled ? allIf((id) => logs.has(id) || liveness.isDead(id)) : [];
  const complete = completeOf(set, liveness);
  if (complete.length > 0) return withOldestMessages(complete, set, liveness);
  // Each member that runs may have lost messages, so any replica may have the longest log.
  return isAtRest ? allIf((id) => logs.has(id) || isReplaced(set, id, liveness)) : [];
}

/**
 * Leaves out the candidates whose logs lack older messages that another one has. Under load, a member often fails to be a candidate only because
 * its last heartbeat is older than that of a witness, so it counts until the logs are at rest.
 */
function withOldestMessages(candidates: readonly number[], { syncStateSet }: ReplicaSet, liveness: Liveness): number[] {
  const { logs, isAtRest } = liveness;
  const awaited = isAtRest ? [] : syncStateSet.filter((id) => !liveness.isDead(id));
  const start = Math.min(...[...candidates, ...awaited].map((id) => logs.get(id)?.minOffset ?? 0));
  return candidates.filter((id) => missingBefore(logs.get(id)) <= start);
}

/** Whether another replica runs at the address of one that was not in sync. For a member only the operator knows that its disk is gone. */
function isReplaced({ replicas, syncStateSet }: ReplicaSet, brokerId: number, { logs }: Liveness): boolean {
  const addressOf = (id: number) => replicas.get(id)?.address;
  return !syncStateSet.includes(brokerId) && [...logs.keys()].some((id) => addressOf(id) === addressOf(brokerId));
}

/** The winner may have died since its last heartbeat. If it claims the set by itself, the others stay electable until it has done so. */
function withMaster(set: ReplicaSet, masterId: number, liveness: Liveness): ReplicaSet {
  const { alive, logs } = liveness;
  // Logs that were written under other controllers have epochs that these have not counted.
  const masterEpoch = Math.max(set.masterEpoch, ...[...logs.values()].map(({ epoch }) => epoch)) + 1;
  const keepsSet = set.syncStateSet.includes(masterId) && alive.get(masterId)?.claimsSet === true;
  const syncStateSet = keepsSet ? set.syncStateSet : [masterId];
  const confirmOffset = set.confirmOffset && Math.min(set.confirmOffset, logs.get(masterId)?.maxOffset ?? 0);
  const former = [...set.syncStateSet, ...(set.loneEnd === undefined ? [] : (set.eligible ?? []))].filter((id) => id !== masterId);
  const eligible = former.length > 0 && completeOf(set, liveness).includes(masterId) ? former : undefined;
  const syncStateSetEpoch = set.syncStateSetEpoch + 1;
  return { ...set, masterId, masterEpoch, syncStateSet, syncStateSetEpoch, confirmOffset, eligible, loneEnd: undefined };
}
