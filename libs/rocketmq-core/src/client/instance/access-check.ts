import { encodeHeartbeatData, HeartBeat, MASTER_ID, ResponseCode, type TopicRouteData } from '../../protocol/index.js';
import type { NameServers } from '../../remoting/index.js';
import { CallRefused, isCallRefused, isNoPermission } from '../errors.js';
import { sendEmptyHeartbeat } from './empty-heartbeat.js';

export interface AccessCheckParts {
  /** The route of a topic that every broker has. */
  readonly route: () => Promise<TopicRouteData | undefined>;
  readonly nameServers: Pick<NameServers, 'invoke'>;
  /** Sends a heartbeat to a broker. */
  readonly beat: (address: string) => Promise<void>;
  readonly timeoutMs: number;
}

/** A cluster may have hundreds of brokers, which know the same users. */
const BROKERS_ASKED = 3;

/**
 * Finds out whether the cluster accepts the credentials of this client: one broker that accepts a heartbeat is enough.
 * @throws CallRefused when none accepts it and one of them refuses the user. Brokers that do not answer prove nothing.
 */
export async function checkAccess(parts: AccessCheckParts): Promise<void> {
  const route = await parts.route().catch((error: unknown) => assertKnownUser(error, parts));
  const masters = (route?.brokerDatas ?? [])
    .map(({ brokerAddrs }) => brokerAddrs.get(MASTER_ID))
    .filter((address) => address !== undefined);
  const attempts = await Promise.any(masters.slice(0, BROKERS_ASKED).map(parts.beat)).catch((error: AggregateError) => error);
  const refusal = attempts?.errors.find(isNoPermission);
  if (refusal !== undefined) throw refusal;
}

/** A proxy of Apache in place of the name server shows a topic only to users with a policy for it, but takes a heartbeat from every user. */
async function assertKnownUser(refusal: unknown, { nameServers, timeoutMs }: AccessCheckParts): Promise<undefined> {
  if (!isNoPermission(refusal)) throw refusal;
  await sendEmptyHeartbeat(async (data) => {
    const answer = await nameServers.invoke(HeartBeat, {}, { body: encodeHeartbeatData(data), timeoutMs });
    if (answer.code !== ResponseCode.SUCCESS) throw new CallRefused(HeartBeat.name, 'the name server', answer);
  }).catch((error: unknown) => {
    // A name server does not know this request. Its refusal of the route may concern the credentials.
    throw isCallRefused(error) ? refusal : error;
  });
}
