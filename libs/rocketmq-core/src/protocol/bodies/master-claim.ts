// What masters and name servers tell each other so that a name has one master; see docs/formats/extensions.md.
import { boolean, list, long, string } from './body-kinds.js';
import { always, defineBody, maybe, type BodyOf } from './define-body.js';

/**
 * An ext field of a master's registration that contains a `MasterClaim`. The response has the claim as the name server has recorded it. A name server
 * that judges claims also echoes the field in its response to GET_BROKER_CLUSTER_INFO.
 */
export const MASTER_CLAIM = 'masterClaim';

/** An ext field of the response that refuses a master because another one has its name. */
export const NAME_TAKEN = 'nameTaken';

/** An ext field of the response that accepts a master if the last one had another store. */
export const NAME_REGAINED = 'nameRegained';

/** A master has the term 0 until it is first accepted, so a newcomer never displaces a live one, whatever its clock says. */
export const FIRST_TERM = 1;

/** An ext field of GET_BROKER_HA_STATUS, by which a promoted slave tells its master that it takes over when that master ends. */
export const AWAITS_NAME = 'awaitsName';

export const MasterClaim = defineBody('MasterClaim', {
  /** Together with the address, it identifies the process. */
  bootTimestamp: always(long, 0),
  /** Whether the store has belonged to a replica set with failover. */
  hasEpochs: always(boolean, false),
  /** The end of the commit log now, and when this process opened it. They are present together with `starts`. */
  logEnd: maybe(long),
  logEndAtStart: maybe(long),
  /** The last starts of the store as a master, the latest first. Absent for elected masters, and if the broker could not read them. */
  starts: maybe(list(string)),
  /** Empty for elected masters, and if the broker could not read or create its id. */
  storeId: always(string, ''),
  /** A master that succeeds another one gets a higher term from the name server. */
  term: always(long, 0),
});
export type MasterClaim = BodyOf<typeof MasterClaim>;

export type StoreLineage = Pick<MasterClaim, 'storeId' | 'starts' | 'logEnd' | 'logEndAtStart'>;

/**
 * Whether a store is the one that was seen earlier, and not a copy. A copy from before that start lacks the start, and one from a later time lacks the
 * end of the log. Without starts, the ids decide.
 */
export function continuesStore({ storeId, starts, logEndAtStart = Infinity }: StoreLineage, earlier: StoreLineage): boolean {
  const seenStart = earlier.starts?.[0];
  if (storeId !== earlier.storeId) return false;
  if (seenStart === undefined || starts === undefined || starts[0] === seenStart) return true;
  return starts.includes(seenStart) && logEndAtStart >= (earlier.logEnd ?? 0);
}

export const nameTakenRemark = (brokerName: string, holder: { readonly address: string; readonly cluster: string }): string =>
  `brokerName=${brokerName} is already used by ${holder.address} in the cluster ${holder.cluster}: ` +
  'give this broker another brokerName or stop the other master, and then restart this broker';
