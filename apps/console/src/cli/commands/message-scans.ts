import { defaulted, defineCommand, optional, required, unsupported } from '../definition/command.js';
import { UsageError } from '../definition/errors.js';
import { boolean, charset, integer, listOf, name, time } from '../definition/values.js';
import { topicOption } from './lookups.js';
import { bodyOf, headersOf } from './message-report.js';
import { scanQueues } from './queue-scan.js';

const printOptions = {
  topic: topicOption,
  subExpression: optional('s', listOf(name, '||'), 'select only messages with one of these tags, such as "TagA || TagB"'),
  beginTimestamp: optional('b', time, 'select only messages stored at or after this time'),
  endTimestamp: optional('e', time, 'select only messages stored at or before this time'),
  charsetName: optional('c', charset, 'the character set of the message bodies (default: UTF-8)'),
};

const printMsg = defineCommand({
  name: 'printMsg',
  summary: 'Print the messages in a topic',
  options: {
    ...printOptions,
    printBody: defaulted('d', boolean, 'print the message bodies', true),
    lmqParentTopic: unsupported('l', 'light message queues'),
  },
  async *run({ printBody, charsetName, ...scan }, session) {
    for await (const message of scanQueues(session, scan)) yield { ...headersOf(message), ...(printBody && bodyOf(message, charsetName)) };
  },
});

const printMsgByQueue = defineCommand({
  name: 'printMsgByQueue',
  summary: 'Print the messages in a queue, or count them by tag',
  options: {
    ...printOptions,
    brokerName: required('a', name, 'the broker name'),
    queueId: required('i', integer(), 'the queue id'),
    printMsg: defaulted('p', boolean, 'print the messages', false),
    printBody: defaulted('d', boolean, 'also print the message bodies (with -p true)', false),
    calculate: defaulted('f', boolean, 'count the messages by tag', false),
  },
  async *run({ printMsg, printBody, calculate, charsetName, ...scan }, session) {
    if (!printMsg && !calculate) throw new UsageError('add -p true to print the messages, or -f true to count them');
    const counts = new Map<string, number>();
    for await (const message of scanQueues(session, scan)) {
      if (calculate && message.tags !== undefined) counts.set(message.tags, (counts.get(message.tags) ?? 0) + 1);
      if (printMsg) yield { ...headersOf(message), ...(printBody && bodyOf(message, charsetName)) };
    }
    if (calculate) yield [...counts].map(([tag, count]) => ({ tag, count })).sort((a, b) => b.count - a.count);
  },
});

const consumeMessage = defineCommand({
  name: 'consumeMessage',
  summary: 'Print messages without changing any consumer offset',
  options: {
    topic: topicOption,
    brokerName: optional('b', name, 'read only from the broker with this name'),
    queueId: optional('i', integer(), 'read only from the queue with this id (requires -b)'),
    offset: optional('o', integer(), 'start reading at this queue offset (requires -b and -i)'),
    consumerGroup: optional('g', name, 'the consumer group to use for reading'),
    beginTimestamp: optional('s', time, 'select only messages stored at or after this time'),
    endTimestamp: printOptions.endTimestamp,
    MessageNumber: defaulted('c', integer(1), 'the maximum number of messages to print', 128),
  },
  async *run({ MessageNumber: limit, ...scan }, session) {
    if (scan.queueId !== undefined && scan.brokerName === undefined) throw new UsageError('-i requires -b');
    if (scan.offset !== undefined && scan.queueId === undefined) throw new UsageError('-o requires -b and -i');
    let printed = 0;
    for await (const message of scanQueues(session, scan)) {
      if (printed++ === limit)
        return session.notice({
          kind: 'truncated',
          source: scan.topic,
          message: `stopped after ${limit} messages; use -c to raise the limit`,
        });
      yield { ...headersOf(message), ...bodyOf(message) };
    }
  },
});

export const scanCommands = [printMsg, printMsgByQueue, consumeMessage];
