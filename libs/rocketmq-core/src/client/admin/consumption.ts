import {
  type ConsumerConnection,
  decodeGroupList,
  dlqTopic,
  type MessageExt,
  popRetryTopics,
  PropertyName,
  QueryTopicConsumeByWho,
  retryTopic,
  SCHEDULE_TOPIC,
  TIMER_TOPIC,
  topicProblem,
} from '../../protocol/index.js';
import { isNoPermission } from '../errors.js';
import type { ReceivedMessage } from '../message-types.js';
import type { AdminCall, AdminCallLimits } from './admin-call.js';
import { type BrokerAddress, mapConcurrently } from './cluster-result.js';
import type { GroupAdmin } from './groups.js';
import { deniedNotice, listWithNotices, noticesOf, type ResultNotice, type WithNotices } from './notices.js';
import type { StoreReader } from './store-reader.js';

/** What a group did with a message. Retries and dead letters count as far as their brokers answer and the user may read their topics. */
export interface MessageConsumption {
  readonly group: string;
  /**
   * - `pending`: the committed offset has not passed the message.
   * - `consumed`: it has. A reset, an SQL filter, or the tag filter of an offline group may have skipped the message.
   * - `filtered`: it has, and the group does not subscribe to the tag.
   * - `retried`: a consumer handed the message back, or did not acknowledge it in time; the retry may be waiting or done.
   * - `dead-letter`: the group gave the message up. A redrive does not change this state.
   * - `broadcast`: unknown, because the consumers keep their offsets.
   */
  readonly state: 'pending' | 'consumed' | 'filtered' | 'retried' | 'dead-letter' | 'broadcast';
  readonly isOnline: boolean;
  readonly consumeType: ConsumerConnection['consumeType'];
  /** How often the group handed the message back for a retry. */
  readonly retries: number;
  /** The verdict of `mqadmin`, which ignores retries. As Java: DefaultMQAdminExtImpl.messageTrackDetail. */
  readonly trackType: 'CONSUMED' | 'CONSUMED_BUT_FILTERED' | 'NOT_CONSUME_YET' | 'CONSUME_BROADCASTING' | 'PULL' | 'NOT_ONLINE' | 'UNKNOWN';
}

interface ConsumptionSource {
  readonly call: AdminCall;
  readonly store: StoreReader;
  readonly groups: Pick<GroupAdmin, 'connections'>;
  /** The broker of the message. */
  readonly address: string;
  readonly limits: AdminCallLimits;
}

const trackTypes = {
  pending: 'NOT_CONSUME_YET',
  consumed: 'CONSUMED',
  filtered: 'CONSUMED_BUT_FILTERED',
  broadcast: 'CONSUME_BROADCASTING',
} as const;
type OffsetState = keyof typeof trackTypes;

const failuresUnread = ({ brokerName }: BrokerAddress): ResultNotice => ({
  kind: 'assumed',
  source: brokerName,
  message: `some retries and dead letters on ${brokerName} could not be read, so a group that has failed may be shown as having consumed the message`,
});

export async function consumptionOf(
  message: ReceivedMessage,
  source: ConsumptionSource,
): Promise<readonly MessageConsumption[] & WithNotices> {
  const { call, store, groups, address, limits } = source;
  const notices: ResultNotice[] = [];
  const copiesIn = async (topic: string): Promise<readonly MessageExt[]> => {
    const found = await call.across({ topic }, limits, async ({ address: at }) => {
      const copies = await store.copies(at, topic, message.messageId, limits);
      // The newest copies decide the state, so only a broker that has returned none can mislead.
      if (copies.records.length === 0) notices.push(...copies.notices);
      return copies.records;
    });
    notices.push(...(found.notices ?? []), ...found.failures.map(failuresUnread));
    return found.items;
  };
  const { body } = await call.broker(address, QueryTopicConsumeByWho, { topic: message.queue.topic }, limits);
  const delayed = (await Promise.all([SCHEDULE_TOPIC, TIMER_TOPIC].map(copiesIn))).flat();
  const names = [...decodeGroupList(body).groupList].sort();
  const permitted = await ofPermittedGroups(names, async (group): Promise<MessageConsumption> => {
    const popRetries = popRetryTopics(group, call.nameInCluster(message.queue.topic));
    const [online, committed] = await Promise.all([
      groups.connections(group, address, limits),
      store.committed(address, message.queue, group, limits),
    ]);
    const [dead, ...retried] = await Promise.all([
      copiesIn(dlqTopic(group)),
      ...[retryTopic(group), ...popRetries].filter((topic) => topicProblem(topic) === undefined).map(copiesIn),
    ]);
    const waiting = delayed.filter(({ properties }) => properties.get(PropertyName.REAL_TOPIC) === call.nameInCluster(retryTopic(group)));
    const retries = Math.max(0, ...[...waiting, ...retried.flat()].map(({ reconsumeTimes }) => reconsumeTimes));
    const byOffset = offsetState(message, committed, online);
    const state = dead.length > 0 ? 'dead-letter' : retries > 0 ? 'retried' : byOffset;
    return {
      group,
      state,
      retries,
      isOnline: online !== undefined,
      consumeType: online?.consumeType,
      trackType: trackTypeOf(byOffset, online),
    };
  });
  return listWithNotices(permitted, noticesOf(deniedNotice('group', names.length - permitted.length), notices));
}

/** Other teams may consume the same topic. @throws CallRefused if the user may read none of the groups */
async function ofPermittedGroups<T>(groups: readonly string[], read: (group: string) => Promise<T>): Promise<T[]> {
  let refused = 0;
  const found = await mapConcurrently(groups, (group) =>
    read(group).catch((error: unknown) => {
      if (!isNoPermission(error) || ++refused === groups.length) throw error;
      return undefined;
    }),
  );
  return found.filter((one) => one !== undefined);
}

function offsetState(message: ReceivedMessage, committed: number, online: ConsumerConnection | undefined): OffsetState {
  if (online?.messageModel === 'BROADCASTING') return 'broadcast';
  if (committed <= message.queueOffset) return 'pending';
  const tags = online?.subscriptionTable.get(message.queue.topic)?.tagsSet ?? [];
  return tags.length === 0 || tags.some((tag) => tag === message.tags) ? 'consumed' : 'filtered';
}

function trackTypeOf(state: OffsetState, online: ConsumerConnection | undefined): MessageConsumption['trackType'] {
  if (online === undefined) return 'NOT_ONLINE';
  if (online.consumeType === 'CONSUME_ACTIVELY') return 'PULL';
  return online.consumeType === 'CONSUME_PASSIVELY' ? trackTypes[state] : 'UNKNOWN';
}
