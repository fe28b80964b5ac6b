import { type ClusterResult, type MessageConsumption, messageTest, type MessageTrace, type ReceivedMessage } from 'rocketmq-core/client';
import type { Consumption, MessagePlace, ParsedInput, Problem, TraceStep } from '../../api/index.js';
import { ApiError, problemOf } from '../api-error.js';
import type { ClusterView } from '../cluster/cluster-view.js';
import { withClient } from '../cluster/with-client.js';
import { exportCsv, messageColumns } from './csv-export.js';
import type { Handlers } from './handlers.js';
import { type Found, messageRow, pageOf } from './message-rows.js';
import { requireTopic } from './topics.js';

const PRODUCER_GROUP = 'rocketmq-console';
/** As Java: MessageStoreConfig.maxMsgsNumBatch, the most messages that a broker returns from its index. */
const INDEX_RESULTS_MAX = 64;

async function search(
  view: ClusterView,
  { topic, id, limit, cursor, ...filter }: ParsedInput<'GET messages'>,
): Promise<Found<ReceivedMessage>> {
  const { messages } = view.admin;
  const onlyPage = ({ items, failures }: ClusterResult<ReceivedMessage>) => ({
    items: items.filter(messageTest(filter)),
    failures,
    scanned: items.length,
    cursor: undefined,
  });
  await requireTopic(view, topic);
  if (id !== undefined) return onlyPage(await messages.byId(id, { topic }));
  if (filter.key !== undefined && cursor === undefined) {
    const indexed = await messages.byKey(topic, filter.key, { begin: filter.begin, end: filter.end, limit: INDEX_RESULTS_MAX });
    // The index has no paging, so a frequent key needs the scan.
    if (indexed.items.length < INDEX_RESULTS_MAX && indexed.items.length <= limit) return onlyPage(indexed);
  }
  return messages.browse(topic, { ...filter, limit, cursor });
}

async function messageAt({ admin }: ClusterView, { queueOffset, ...queue }: MessagePlace): Promise<ReceivedMessage> {
  const message = await admin.messages.at(queue, queueOffset);
  if (message === undefined) throw new ApiError('not-found', `queue ${queue.queueId} of ${queue.topic} has no message at ${queueOffset}`);
  return message;
}

function consumptionOf({ group, state, isOnline }: MessageConsumption): Consumption {
  if (state === 'pending') return { group, state: isOnline ? 'waiting' : 'offline' };
  return { group, state: state === 'retried' ? 'retrying' : state };
}

const stepOf = (record: MessageTrace): TraceStep => ({
  type: record.type,
  at: record.timestamp,
  group: record.group,
  clientHost: record.clientHost,
  ...('success' in record && { success: record.success }),
  ...('durationMs' in record && { durationMs: record.durationMs }),
  ...('reconsumeTimes' in record && { reconsumeTimes: record.reconsumeTimes }),
  ...('state' in record && { transactionState: record.state }),
});

export const messageHandlers = {
  'GET messages': async (query, view) => pageOf(await search(view, query), messageRow),

  'GET messages.csv': (query, view) =>
    exportCsv(
      view,
      messageColumns((message: ReceivedMessage) => message),
      (page) => search(view, { ...query, ...page }),
    ),

  async 'GET message'(place, view) {
    const message = await messageAt(view, place);
    const { body, properties, bornTimestamp: bornAt, bornHost, storeHost } = message;
    return { ...messageRow(message), bodyBase64: body.toString('base64'), properties: [...properties], bornAt, bornHost, storeHost };
  },

  async 'GET message/track'(place, view) {
    const message = await messageAt(view, place);
    const problems: Problem[] = [];
    const missing = (source: string) => (error: unknown) => {
      problems.push(problemOf(source, error));
      return [];
    };
    const [groups, trace] = await Promise.all([
      view.admin.messages.consumption(message).catch(missing(place.brokerName)),
      view.admin.traces.ofMessage(message.messageId).catch(missing('trace')),
    ]);
    return { groups: groups.map(consumptionOf), trace: trace.map(stepOf), problems };
  },

  async 'POST message'({ tag, ...message }, view) {
    await requireTopic(view, message.topic);
    // A lasting producer would appear among those of the applications, and miss a change that was just made to the topic.
    return withClient(view.connection, async (client) => {
      const producer = client.producer({ group: PRODUCER_GROUP, autoCreateTopic: false });
      await producer.start();
      const { messageId, status, queue, queueOffset } = await producer.send({ ...message, tags: tag });
      return { messageId, status, place: message.delayMs === undefined ? { ...queue, queueOffset } : undefined };
    });
  },
} satisfies Partial<Handlers>;
