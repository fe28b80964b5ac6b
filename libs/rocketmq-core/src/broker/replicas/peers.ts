import { decodeKVTable, GetBrokerRuntimeInfo, ResponseCode } from '../../protocol/index.js';
import type { RemotingClient } from '../../remoting/index.js';
import type { Clock } from '../../runtime/index.js';
import type { SetMember } from './controller-client.js';

/** What another replica says about itself. Apache's replicas count as healthy, and do not give their time. */
export interface Peer extends SetMember {
  readonly isSuspect: boolean;
  readonly isDamaged: boolean;
  readonly minOffset: number;
  readonly logSize: number;
  /** The time of its machine minus the monotonic time here. */
  readonly clockOriginMs: number | undefined;
}

/** Also bounds the error of a measured time. */
const TIMEOUT_MS = 1000;

/** Never rejects. @returns the members that have answered in time */
export async function askPeers(members: readonly SetMember[], client: Pick<RemotingClient, 'invoke'>, clock: Clock): Promise<Peer[]> {
  const ask = async (member: SetMember): Promise<Peer | undefined> => {
    const askedMs = clock.monotonic();
    const { code, body } = await client.invoke(member.address, GetBrokerRuntimeInfo, {}, { timeoutMs: TIMEOUT_MS });
    const tookMs = clock.monotonic() - askedMs;
    if (code !== ResponseCode.SUCCESS || tookMs > TIMEOUT_MS) return undefined;
    const { table } = decodeKVTable(body);
    const timeMs = Number(table.get('machineTimestamp'));
    const minOffset = Math.max(0, Number(table.get('commitLogMinOffset')));
    return {
      ...member,
      isSuspect: (table.get('storeSuspect') ?? '') !== '',
      isDamaged: table.get('storeDamaged') === 'true',
      minOffset,
      logSize: Number(table.get('commitLogMaxOffset')) - minOffset,
      clockOriginMs: Number.isFinite(timeMs) ? timeMs - askedMs - tookMs / 2 : undefined,
    };
  };
  // A replaced machine is registered twice at one address.
  const distinct = members.filter((member) => member === members.find(({ address }) => address === member.address));
  const peers = await Promise.all(distinct.map((member) => ask(member).catch(() => undefined)));
  return peers.filter((peer) => peer !== undefined);
}
