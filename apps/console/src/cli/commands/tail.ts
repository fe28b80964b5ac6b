import { isNoPermission, isOperationFailed, type MessageQueue, type ReceivedMessage, type TopicQueue } from 'rocketmq-core/client';
import { messageTest } from 'rocketmq-core/internal/client';
import { sleep, SystemClock } from 'rocketmq-core/internal/runtime';
import { defaulted, defineCommand, flag, optional } from '../definition/command.js';
import type { Session } from '../definition/session.js';
import { charset, integer, name } from '../definition/values.js';
import { findQueues, topicOption } from './lookups.js';
import { bodyOf, headersOf } from './message-report.js';

const POLL_MS = 250;

const keyOf = ({ brokerName, queueId }: MessageQueue) => `${queueId} ${brokerName}`;

/** Reads what arrives in a topic, without a group, so that it leaves nothing behind in the cluster. */
class Follower {
  private readonly offsets: Map<string, number>;
  /** The store time of the last message of each queue, when it was last seen. */
  private readonly lastTimes: Map<string, number>;
  private readonly startedAt = Date.now();

  constructor(
    private readonly session: Session,
    private readonly topic: string,
    queues: readonly TopicQueue[],
  ) {
    this.lastTimes = new Map(queues.map(({ queue, lastUpdateTimestamp }) => [keyOf(queue), lastUpdateTimestamp]));
    this.offsets = new Map(queues.map(({ queue, maxOffset }) => [keyOf(queue), maxOffset]));
  }

  willRead({ queue, queueOffset }: ReceivedMessage): boolean {
    return queueOffset >= (this.offsets.get(keyOf(queue)) ?? Infinity);
  }

  /** Ends only by the signal of the session: a server that is away is reported and asked again. */
  async *messages(): AsyncIterable<ReceivedMessage> {
    const { session } = this;
    const clock = new SystemClock();
    const report = (error: unknown) => {
      if (!isOperationFailed(error) || error.reason === 'aborted' || isNoPermission(error)) throw error;
      session.fail(error);
      return [];
    };
    for (;;) {
      const queues = await session.admin.catalog
        .queues(this.topic, { signal: session.signal })
        .then((found) => session.itemsOf(found), report);
      const arrived: ReceivedMessage[] = [];
      for (const queue of queues) arrived.push(...(await this.nextBatch(queue).catch(report)));
      yield* arrived.sort((a, b) => a.storeTimestamp - b.storeTimestamp || a.physicalOffset - b.physicalOffset);
      if (arrived.length === 0) await sleep(clock, POLL_MS, session.signal);
    }
  }

  /** A recreated queue, or one of a broker that lost its store, begins with a message that is younger than the last known one. */
  private async hasRestarted({ queue, minOffset, lastUpdateTimestamp }: TopicQueue): Promise<boolean> {
    const { admin, signal } = this.session;
    const lastTime = this.lastTimes.get(keyOf(queue)) ?? 0;
    if (lastTime <= 0 || lastUpdateTimestamp <= lastTime || minOffset > 0) return false;
    const [first] = (await admin.messages.read(queue, 0, { limit: 1, signal })).messages;
    return first !== undefined && first.storeTimestamp > lastTime;
  }

  private async nextBatch(state: TopicQueue): Promise<readonly ReceivedMessage[]> {
    const { queue, maxOffset, lastUpdateTimestamp } = state;
    if (await this.hasRestarted(state)) this.offsets.set(keyOf(queue), 0);
    this.lastTimes.set(keyOf(queue), lastUpdateTimestamp);
    const { admin, signal } = this.session;
    // A queue that appears later may be an old one, of a broker that was away.
    const offset = this.offsets.get(keyOf(queue)) ?? (await admin.offsets.search(queue, this.startedAt, { signal }));
    const { messages, nextOffset } =
      offset === maxOffset ? { messages: [], nextOffset: offset } : await admin.messages.read(queue, offset, { signal, lazyBodies: true });
    this.offsets.set(keyOf(queue), nextOffset);
    return messages;
  }
}

export const tail = defineCommand({
  name: 'tail',
  summary: 'Print the latest messages in a topic, and optionally follow new ones',
  options: {
    topic: topicOption,
    last: defaulted('l', integer(0, 1024), 'the number of recent messages to print', 10),
    follow: flag('f', 'keep printing new messages until you press Ctrl-C'),
    tag: optional('', name, 'print only messages with this tag'),
    key: optional('k', name, 'print only messages with this key'),
    text: optional('', { ...name, placeholder: 'text' }, 'print only messages whose body contains this text'),
    charset: optional('', charset, 'the character set of the message bodies (default: UTF-8)'),
  },
  lineFields: ['storeTime', 'tags', 'keys', 'body', 'bodyBase64'],
  async *run({ topic, last, follow, tag, key, text, charset }, session) {
    const reportOf = (message: ReceivedMessage) => ({ ...headersOf(message), ...bodyOf(message, charset) });
    const follower = new Follower(session, topic, await findQueues(session, { topic }));
    if (last > 0) {
      const page = await session.admin.messages.browse(topic, { tag, key, text, limit: last, signal: session.signal });
      if (page.ended !== 'all' && page.items.length < last)
        session.notice({ kind: 'truncated', source: topic, message: `only the last ${page.scanned} messages were searched` });
      else if (page.items.length === 0 && !follow) session.output.note('no results');
      for (const message of session.itemsOf(page).toReversed()) if (!follow || !follower.willRead(message)) yield reportOf(message);
    }
    if (!follow) return;
    const matches = messageTest({ tag, key, text });
    for await (const message of follower.messages()) if (matches(message)) yield reportOf(message);
  },
});
