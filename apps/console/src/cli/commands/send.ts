import { randomInt } from 'node:crypto';
import { isSendFailed, type MessageQueue } from 'rocketmq-core/client';
import { defaulted, defineCommand, multiple, optional, required } from '../definition/command.js';
import { NotFound, UsageError } from '../definition/errors.js';
import type { Session } from '../definition/session.js';
import { boolean, duration, integer, name, nameAndValue, text, time } from '../definition/values.js';
import { findBrokers, findRoute, topicOption } from './lookups.js';
import { placeOf } from './rows.js';

const PRODUCER_GROUP = 'rocketmq-cli';

/** Needs only the route, because a user who may send need not have the permission to read offsets. */
async function writeQueue(session: Session, topic: string, brokerName: string, queueId: number | undefined): Promise<MessageQueue> {
  const count = (await findRoute(session, topic)).queueDatas.find((data) => data.brokerName === brokerName)?.writeQueueNums ?? 0;
  if (count === 0) await findBrokers(session, { brokerName });
  if ((queueId ?? 0) >= count) throw new NotFound(`topic ${topic} has no queue ${queueId ?? 0} on ${brokerName}`);
  return { topic, brokerName, queueId: queueId ?? randomInt(count) };
}

export const sendMessage = defineCommand({
  name: 'sendMessage',
  summary: 'Send a message',
  options: {
    topic: topicOption,
    body: required('p', text, 'the message body; use - to read it from stdin'),
    key: optional('k', name, 'the message keys, separated by spaces'),
    tags: optional('c', name, 'the message tag'),
    broker: optional('b', name, 'send the message to the broker with this name'),
    qid: optional('i', integer(), 'send the message to the queue with this id (requires -b)'),
    property: multiple('H', nameAndValue, 'set a message property'),
    delay: optional('', duration, 'deliver the message after this delay, such as 30s'),
    deliverAt: optional('', time, 'deliver the message at this time'),
    delayLevel: optional('', integer(1), 'delay the message using this delay level'),
    shardingKey: optional('', name, 'the sharding key; messages with the same sharding key are sent to the same queue'),
    msgTraceEnable: defaulted('m', boolean, 'record a message trace', false),
  },
  async run({ topic, body, key, tags, broker, qid, property = [], delay, deliverAt, delayLevel, shardingKey, msgTraceEnable }, session) {
    if (qid !== undefined && broker === undefined) throw new UsageError('-i requires -b');
    if (shardingKey !== undefined && broker !== undefined) throw new UsageError('--shardingKey and -b cannot be used together');
    const timing = { delayMs: delay, deliverAt, delayTimeLevel: delayLevel };
    if (Object.values(timing).filter((value) => value !== undefined).length > 1)
      throw new UsageError('use only one of --delay, --deliverAt and --delayLevel');
    const message = {
      topic,
      tags,
      ...timing,
      properties: Object.fromEntries(property),
      keys: key?.split(/ +/),
      body: await session.valueOrStdin(body),
    };
    const queue = broker === undefined ? undefined : await writeQueue(session, topic, broker, qid);
    const client = session.createClient({ enableMsgTrace: msgTraceEnable });
    await client.start();
    const producer = client.producer({ group: PRODUCER_GROUP, isBuiltIn: true });
    await producer.start();
    const sent = await producer.send(message, { queue, shardingKey, signal: session.signal }).catch((error: unknown) => {
      // The ids let the operator look for an unconfirmed message before sending it again.
      if (isSendFailed(error) && error.result !== undefined) return error.result;
      throw error;
    });
    const { status, messageId, offsetMessageId, queueOffset } = sent;
    if (status !== 'SEND_OK') session.fail(`the broker received the message, but has not confirmed that it is durable: ${status}`);
    return { status, messageId, offsetMessageId, ...placeOf(sent.queue), queueOffset };
  },
});
