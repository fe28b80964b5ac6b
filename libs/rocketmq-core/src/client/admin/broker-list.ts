import {
  ABSENT_BROKERS,
  AbsentBrokers,
  type BrokerData,
  type Command,
  decodeClusterInfo,
  decodeTopicRouteData,
  MASTER_ID,
  ResponseCode,
} from '../../protocol/index.js';
import type { Answer } from '../../remoting/index.js';
import type { ScopedBroker } from './broker-scope.js';

/** One response has both the registered and the absent brokers, so a broker that is restarting is in one of the lists. */
export interface BrokerList {
  readonly sets: readonly BrokerData[];
  /** Undefined if the name server forgets stopped brokers. */
  readonly absent: readonly ScopedBroker[] | undefined;
}

/** Reads the route of a topic or, without a topic, the list of all brokers. @returns undefined for a refusal */
export function brokerListOf({ code, body, ext }: Answer<Command>, topic: string | undefined): BrokerList | undefined {
  const field = ext.get(ABSENT_BROKERS);
  const absent = field === undefined ? undefined : AbsentBrokers.decode(field).brokers;
  if (code === ResponseCode.TOPIC_NOT_EXIST) return { sets: [], absent };
  if (code !== ResponseCode.SUCCESS) return undefined;
  const sets = topic === undefined ? [...decodeClusterInfo(body).brokerAddrTable.values()] : decodeTopicRouteData(body).brokerDatas;
  return { sets, absent };
}

/** Ranks what a name server knows of a broker: nothing, a record, a registered slave, or a registered master. */
function rankOf({ sets, absent = [] }: BrokerList, name: string): number {
  const set = sets.find(({ brokerName }) => brokerName === name);
  const isRecorded = absent.some(({ brokerName }) => brokerName === name);
  if (set === undefined) return isRecorded ? 1 : 0;
  // A route can show an acting master, which is a slave, under the id of the master.
  return isRecorded || !set.brokerAddrs.has(MASTER_ID) ? 2 : 3;
}

/**
 * Adds what only another name server knows. A registration outranks a record, because a name server that has just restarted lists every broker as
 * absent until that broker registers again.
 */
export function completed(list: BrokerList, other: BrokerList): BrokerList {
  const isFromOther = ({ brokerName }: { readonly brokerName: string }) => rankOf(other, brokerName) > rankOf(list, brokerName);
  const merged = <T extends { readonly brokerName: string }>(own: readonly T[] = [], others: readonly T[] = []) => [
    ...own.filter((broker) => !isFromOther(broker)),
    ...others.filter(isFromOther),
  ];
  return { sets: merged(list.sets, other.sets), absent: (list.absent ?? other.absent) && merged(list.absent, other.absent) };
}
