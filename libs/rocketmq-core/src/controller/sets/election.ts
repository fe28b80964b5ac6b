import { RequestRejected } from '../../base/index.js';
import { type ReplicaSet, ResponseCode } from '../../protocol/index.js';
import type { Liveness } from './heartbeat-table.js';

/**
 * Replaces a master that is dead or missing by the live in-sync replica with the longest log. As Java: DefaultElectPolicy.
 * @returns the same object when nothing changes
 */
export function elect(set: ReplicaSet, liveness: Liveness): ReplicaSet {
  if (set.masterId !== undefined && !liveness.isDead(set.masterId)) return set;
  const candidates = candidatesOf(set, liveness);
  const [best] = [...liveness.alive]
    .filter(([id]) => candidates.includes(id))
    .sort(([idA, a], [idB, b]) => b.epoch - a.epoch || b.maxOffset - a.maxOffset || a.electionPriority - b.electionPriority || idA - idB);
  return best === undefined ? withoutMaster(set) : withMaster(set, best[0], liveness);
}

/**
 * The choice of an operator. In a set without a master the replica may be silent: after a power cut it sends no heartbeats until it is chosen.
 * @throws RequestRejected
 */
export function designate(set: ReplicaSet, brokerId: number, liveness: Liveness): ReplicaSet {
  const refused = (reason: string) => new RequestRejected(ResponseCode.CONTROLLER_ELECT_MASTER_FAILED, `broker ${brokerId} ${reason}`);
  if (!set.replicas.has(brokerId)) throw refused('is not registered');
  if (set.syncStateSet.length > 0 && !set.syncStateSet.includes(brokerId))
    throw refused(`may lack acknowledged messages: only ${set.syncStateSet.join(', ')} are in sync`);
  if (set.masterId !== undefined && !liveness.alive.has(brokerId)) throw refused('sends no heartbeats');
  return set.masterId === brokerId ? set : withMaster(set, brokerId, liveness);
}

/** The sync-state set stays: it names the replicas that have every acknowledged message. As Java, the time without a master is an epoch. */
export function withoutMaster(set: ReplicaSet): ReplicaSet {
  return set.masterId === undefined ? set : { ...set, masterId: undefined, masterEpoch: set.masterEpoch + 1 };
}

/** A new set waits for all its replicas, because one of them may bring the store of a single broker. Apache elects the first that asks. */
function candidatesOf({ syncStateSet, replicas }: ReplicaSet, liveness: Liveness): readonly number[] {
  if (syncStateSet.length > 0) return syncStateSet;
  const ids = [...replicas.keys()];
  return liveness.isSettled && ids.every((id) => liveness.alive.has(id) || liveness.isDead(id)) ? ids : [];
}

/** The winner may have died since its last heartbeat. If it claims the set by itself, the others stay electable until it has done so. */
function withMaster(set: ReplicaSet, masterId: number, { alive }: Liveness): ReplicaSet {
  // Logs that were written under other controllers have epochs that these have not counted.
  const masterEpoch = Math.max(set.masterEpoch, ...[...alive.values()].map(({ epoch }) => epoch)) + 1;
  const keepsSet = set.syncStateSet.includes(masterId) && alive.get(masterId)?.claimsSet === true;
  const syncStateSet = keepsSet ? set.syncStateSet : [masterId];
  return { ...set, masterId, masterEpoch, syncStateSet, syncStateSetEpoch: set.syncStateSetEpoch + 1 };
}
