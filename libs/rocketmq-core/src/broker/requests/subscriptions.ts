import { RequestRejected } from '../../base/index.js';
import {
  isRetryTopic,
  ListSubscriptions,
  need,
  popRetryTopics,
  RemoveSubscription,
  ResponseCode,
  SubscriptionList,
  type SubscriptionRow,
} from '../../protocol/index.js';
import { mapInSlices } from '../../runtime/index.js';
import { allSubscriptions, isRead, type Subscription } from '../retention/subscriptions.js';
import { doneCountOf } from '../stats/group-lags.js';
import { serve, type RequestParts, type Requests } from './serve.js';
import { anyBroker, groupChange, type ServedBy } from './served-by.js';

type Parts = Pick<RequestParts, 'clock' | 'consumers' | 'groups' | 'groupsSaved' | 'offsets' | 'offsetsSaved' | 'store' | 'topics'>;

const removal: ServedBy = { ...groupChange, change: () => ({ tables: ['groups', 'offsets'] }) };

/** Retry topics belong to their group, and end with it. */
const subscriptionsOf = (name: string | undefined, broker: Parts): Subscription[] =>
  allSubscriptions(broker).filter(({ group, topic }) => (name ?? group) === group && !isRetryTopic(topic));

function rowOf({ group, topic, isBroadcast }: Subscription, broker: Parts): SubscriptionRow {
  const { consumers, offsets, store, topics } = broker;
  if (isBroadcast) return { group, topic, lag: 0, state: 'broadcast' };
  let lag = 0;
  // A removal gives up the POP retries too.
  for (const name of [topic, ...popRetryTopics(group, topic)])
    for (let queueId = 0; queueId < (topics.find(name)?.readQueueNums ?? 0); queueId += 1) {
      const position = { group, topic: name, queueId };
      lag += Math.max(
        0,
        store.maxQueueOffset(name, queueId) - Math.max(0, offsets.query(position)) - doneCountOf(position, offsets, store),
      );
    }
  const idle = consumers.find(group) === undefined ? 'stopped' : 'dropped';
  return { group, topic, lag, state: isRead(group, topic, broker) ? 'active' : idle };
}

const listOf = (subscriptions: readonly SubscriptionRow[]) => ({
  code: ResponseCode.SUCCESS,
  body: SubscriptionList.encode({ subscriptions }),
});

/** The subscriptions for which retention keeps messages. */
export const subscriptionRequests = {
  ListSubscriptions: serve(ListSubscriptions, 'admin', anyBroker, async ({ header }, broker) =>
    listOf(await mapInSlices(broker.clock, subscriptionsOf(header.consumerGroup, broker), (one) => rowOf(one, broker))),
  ),

  /** Removes the offsets too, because they count as a subscription. */
  RemoveSubscription: serve(RemoveSubscription, 'admin', removal, async (request, broker) => {
    const { groups, offsets, store, groupsSaved, offsetsSaved } = broker;
    const [group, topic] = [need(request.header, 'consumerGroup'), need(request.header, 'topic')];
    const rows = subscriptionsOf(group, broker).flatMap((one) => (one.topic === topic ? [rowOf(one, broker)] : []));
    const config = groups.find(group);
    if (rows[0]?.state === 'active')
      throw new RequestRejected(
        ResponseCode.INVALID_PARAMETER,
        `a running consumer of the group ${group} subscribes to the topic ${topic}: stop it first`,
      );
    if (config === undefined || rows.length === 0) request.subject = 'unchanged';
    else {
      groups.put({ ...config, subscriptionDataSet: config.subscriptionDataSet?.filter((entry) => entry.topic !== topic) });
      offsets.removeGroup(group, topic);
      // Without its offsets, a POP retry topic would be read from its start if the group subscribed again.
      for (const retries of popRetryTopics(group, topic))
        for (const queueId of offsets.ofTopic(group, retries)?.keys() ?? [])
          offsets.commit({ group, topic: retries, queueId }, store.maxQueueOffset(retries, queueId));
    }
    await Promise.all([groupsSaved(), offsetsSaved()]);
    return listOf(rows);
  }),
} satisfies Requests<keyof Parts>;
