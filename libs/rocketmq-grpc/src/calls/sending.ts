import {
  AUTO_CREATE_QUEUES,
  AUTO_CREATE_TOPIC,
  decodeRecallHandle,
  EndTransaction,
  formatHost,
  FROM_GRPC_CLIENT,
  isDlqTopic,
  isRetryTopic,
  need,
  parseOffsetMessageId,
  printProperties,
  PropertyName,
  RecallMessage,
  SendMessageV2,
  withTransactionType,
  type TransactionType,
} from 'rocketmq-core/internal/protocol';
import type { Cluster } from '../cluster/cluster.js';
import { halfPlaceOf, transactionIdOf } from '../messages/handles.js';
import { messageTypeOf } from '../messages/message-type.js';
import { type SentMessage, sentMessageOf } from '../messages/sent-message.js';
import { Code, TransactionResolution, TransactionSource } from '../wire/enums.js';
import { limited, NAME_LENGTH_MAX, topicOf } from '../wire/names.js';
import type { Decoded, Encodable } from '../wire/schema.js';
import { OK, overallStatus, refuse, type Status, statusOf, succeeded } from '../wire/status.js';
import { type Caller, type CallParts, type NamedNeed, toPublish, unary } from './method.js';

type Entry = Encodable<'SendResultEntry'> & { readonly status: Status };

const verdicts: Readonly<Record<number, TransactionType>> = {
  [TransactionResolution.COMMIT]: 'commit',
  [TransactionResolution.ROLLBACK]: 'rollback',
};

function needsOfSend({ messages }: Decoded<'SendMessageRequest'>): NamedNeed[] {
  const [first = refuse(Code.MESSAGE_CORRUPTED, 'the request contains no messages')] = limited(messages, 'messages');
  const needs = toPublish(first);
  return messages.every(({ topic }) => topic?.name === first.topic?.name)
    ? needs
    : refuse(Code.MESSAGE_CORRUPTED, 'all messages in a request must have the same topic');
}

/** As for a remoting batch, the limit holds for all bodies together. */
function sentMessagesOf(messages: readonly Decoded<'Message'>[], topic: string, { call }: Caller, { host }: Cluster): SentMessage[] {
  const { maxMessageSize, timerMaxDelaySec } = host.config;
  const terms = {
    topic,
    clientAddress: formatHost(call.channel.remote),
    nowMs: host.runtime.clock.now(),
    bodySizeMax: maxMessageSize,
    delayMsMax: timerMaxDelaySec * 1000,
  };
  return messages.map((message) => {
    const sent = sentMessageOf(message, terms);
    terms.bodySizeMax -= sent.body.length;
    return sent;
  });
}

async function checkTypes(topic: string, types: readonly string[], { cluster, settings }: CallParts): Promise<void> {
  if (!settings.enableTopicMessageTypeCheck || isRetryTopic(topic) || isDlqTopic(topic)) return;
  const accepted = await cluster.typeOf(await cluster.route(topic));
  const other = accepted === 'MIXED' ? undefined : types.find((type) => type !== accepted);
  if (other === undefined) return;
  const remedy = `on brokers with enableMixedMessageType=true, "rocketmq updateTopic -c ${cluster.host.config.brokerClusterName} -t ${topic} -a +message.type=MIXED" makes the topic accept all message types`;
  refuse(
    Code.MESSAGE_PROPERTY_CONFLICT_WITH_TYPE,
    `the topic ${topic} accepts ${accepted} messages, but this message has the type ${other}: ${remedy}`,
  );
}

async function send(
  topic: string,
  { messageId, body, bornTimestamp, properties }: SentMessage,
  { call, client }: Caller,
  cluster: Cluster,
): Promise<Entry> {
  const isHalf = properties.has(PropertyName.TRAN_MSG);
  if (isHalf) client.membership.publish(topic);
  let brokerName = '';
  const answer = await client.link.forward(topic, SendMessageV2, call, (route) => {
    const queue = route.queueFor(properties.get(PropertyName.SHARDING_KEY), (name) => cluster.isHealthy(route, name));
    brokerName = queue.brokerName;
    const header = {
      producerGroup: topic,
      topic,
      defaultTopic: AUTO_CREATE_TOPIC,
      defaultTopicQueueNums: AUTO_CREATE_QUEUES,
      queueId: queue.queueId,
      sysFlag: withTransactionType(0, isHalf ? 'prepared' : 'none'),
      bornTimestamp,
      flag: 0,
      properties: printProperties(properties),
      reconsumeTimes: 0,
    };
    return { brokerName, header, body };
  });
  const { header } = succeeded(answer);
  const queueOffset = need(header, 'queueOffset');
  const half = isHalf ? parseOffsetMessageId(need(header, 'msgId')) : undefined;
  const transactionId = half && transactionIdOf({ brokerName, queueOffset, physicalOffset: half.physicalOffset });
  return { status: OK, messageId, offset: queueOffset, transactionId, recallHandle: header.recallHandle };
}

export const sendMethods = {
  /** Several messages are sent one after the other. Those after a failed one fail too, so that repeating them keeps the order. */
  SendMessage: unary('SendMessage', needsOfSend, async (request, caller, parts) => {
    const topic = topicOf(request.messages[0]?.topic);
    const messages = sentMessagesOf(request.messages, topic, caller, parts.cluster);
    await checkTypes(
      topic,
      messages.map(({ properties }) => messageTypeOf(properties)),
      parts,
    );
    const entries: Entry[] = [];
    try {
      for (const message of messages) {
        entries.push(await send(topic, message, caller, parts.cluster));
        // The client may have repeated the batch and gone on, so that the rest would be stored behind later messages.
        if (caller.call.isOver) break;
      }
    } catch (error) {
      for (const { messageId } of messages.slice(entries.length)) entries.push({ status: statusOf(error), messageId });
    }
    return { status: overallStatus(entries), entries };
  }),

  EndTransaction: unary('EndTransaction', toPublish, async (request, { call, client }) => {
    const topic = topicOf(request.topic);
    const { brokerName, queueOffset, physicalOffset } = halfPlaceOf(request.transactionId);
    const header = {
      topic,
      producerGroup: topic,
      tranStateTableOffset: queueOffset,
      commitLogOffset: physicalOffset,
      commitOrRollback: withTransactionType(0, verdicts[request.resolution] ?? 'none'),
      fromTransactionCheck: request.source === TransactionSource.SOURCE_SERVER_CHECK,
      // Python's SDK names the newest id of a message object, which a program may have sent again in another transaction.
      msgId: client.identity.language === 'PYTHON' ? '' : request.messageId.slice(0, NAME_LENGTH_MAX),
    };
    const ext = new Map([[FROM_GRPC_CLIENT, 'true']]);
    succeeded(await client.link.forward(topic, EndTransaction, call, () => ({ brokerName, header, ext })));
    return { status: OK };
  }),

  RecallMessage: unary('RecallMessage', toPublish, async ({ topic: resource, recallHandle }, { call, client }, parts) => {
    const topic = topicOf(resource);
    await checkTypes(topic, ['DELAY'], parts);
    const { brokerName } = decodeRecallHandle(recallHandle) ?? refuse(Code.BAD_REQUEST, 'the recall handle is invalid');
    const header = { topic, recallHandle, producerGroup: topic };
    const answer = await client.link.forward(topic, RecallMessage, call, () => ({ brokerName, header }));
    return { status: OK, messageId: succeeded(answer).header.msgId };
  }),
};
