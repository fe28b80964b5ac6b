import { encodeHeartbeatData, HeartBeat, isRetryTopic, MASTER_ID, ResponseCode, type TopicRouteData } from '../../protocol/index.js';
import type { NameServers } from '../../remoting/index.js';
import { CallRefused, isNoPermission } from '../errors.js';
import type { BrokerCalls } from './calls.js';
import type { ConsumerGroup } from './group-table.js';
import type { RouteTable } from './route-table.js';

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

/**
 * A proxy of Apache in place of the name server shows a topic only to users with a policy for it, but takes a heartbeat without groups from every
 * user.
 */
async function assertKnownUser(refusal: unknown, { nameServers, timeoutMs }: AccessCheckParts): Promise<undefined> {
  if (!isNoPermission(refusal)) throw refusal;
  const body = encodeHeartbeatData({ clientID: '', heartbeatFingerprint: 0, withoutSub: false, producerDataSet: [], consumerDataSet: [] });
  const { code } = await nameServers.invoke(HeartBeat, {}, { body, timeoutMs });
  // A name server does not know this request. Its refusal of the route may concern the credentials.
  if (code !== ResponseCode.SUCCESS) throw refusal;
}

export interface StartCheckParts {
  readonly table: Pick<RouteTable, 'subscribeQueues' | 'masterAddress'>;
  readonly calls: Pick<BrokerCalls, 'maxOffset' | 'consumerOffset'>;
  readonly timeoutMs: number;
}

/**
 * Finds out whether a new group may ask for the offset at which it begins. Apache's brokers up to 5.5.0 take a heartbeat with `Sub`, but tell the end
 * of a queue or its offset at a time only with `Get`. One queue of each topic is asked.
 * @throws CallRefused with code 16. Other failures prove nothing.
 */
export async function checkStartAccess(consumer: ConsumerGroup, { table, calls, timeoutMs }: StartCheckParts): Promise<void> {
  const { group, consumeFromWhere, messageModel, subscribed } = consumer;
  // Whether a broadcasting consumer is new stands only in its own file.
  if (consumeFromWhere === 'CONSUME_FROM_FIRST_OFFSET' || messageModel === 'BROADCASTING') return;
  const onlyCommitted = consumeFromWhere === 'CONSUME_FROM_TIMESTAMP';
  const check = async (topic: string) => {
    const [queue] = table.subscribeQueues(topic);
    const address = queue && table.masterAddress(queue.brokerName);
    if (queue === undefined || address === undefined) return;
    try {
      if ((await calls.consumerOffset(address, { group, queue, onlyCommitted }, { timeoutMs })) === undefined)
        await calls.maxOffset(address, queue, { timeoutMs });
    } catch (error) {
      if (!isNoPermission(error)) return;
      const remark = `a new group with ${consumeFromWhere} needs Get on its topic: ${error.message}`;
      throw new CallRefused(`the start of group ${group}`, address, { code: ResponseCode.NO_PERMISSION, remark });
    }
  };
  await Promise.all(subscribed.filter(({ topic }) => !isRetryTopic(topic)).map(({ topic }) => check(topic)));
}
