import type { MessageQueue, ReceivedMessage, TopicQueue } from 'rocketmq-core/client';
import { UsageError } from '../definition/errors.js';
import type { Session } from '../definition/session.js';
import { findQueues } from './lookups.js';
import { sumOf } from './rows.js';

interface Scan extends Partial<MessageQueue> {
  readonly topic: string;
  readonly offset?: number;
  readonly beginTimestamp?: number;
  readonly endTimestamp?: number;
  /** Tags, or `*` for all. */
  readonly subExpression?: readonly string[];
  readonly consumerGroup?: string;
}

/** Reads the messages that were stored when the scan began, queue by queue, with one batch in memory. Commits no offset. */
export async function* scanQueues(session: Session, scan: Scan): AsyncGenerator<ReceivedMessage> {
  const isWanted = filterOf(scan);
  const ranges = await session.each('queues', await findQueues(session, scan), (queue) => rangeOf(session, queue, scan));
  const advance = session.output.progress(
    'messages',
    sumOf(ranges, ({ from, to }) => Math.max(0, to - from)),
  );
  for (const { queue, from, to } of ranges) {
    for (let offset = from; offset < to;) {
      const { messages, nextOffset } = await session.admin.messages.read(queue, offset, {
        group: scan.consumerGroup,
        tags: scan.subExpression?.includes('*') === true ? undefined : scan.subExpression?.join('||'),
        lazyBodies: true,
        signal: session.signal,
      });
      if (nextOffset <= offset) break;
      yield* messages.filter((message) => message.queueOffset < to && isWanted(message));
      advance(Math.min(nextOffset, to) - offset);
      offset = nextOffset;
    }
  }
}

function filterOf({ beginTimestamp = 0, endTimestamp = Infinity }: Scan): (message: ReceivedMessage) => boolean {
  if (beginTimestamp > endTimestamp) throw new UsageError('--beginTimestamp must not be later than --endTimestamp');
  return ({ storeTimestamp }) => storeTimestamp >= beginTimestamp && storeTimestamp <= endTimestamp;
}

/** The range may be one message too wide, because a 4.x broker finds the offset that is nearest to a time. */
async function rangeOf({ admin }: Session, { queue, minOffset, maxOffset }: TopicQueue, scan: Scan) {
  const { offset = 0, beginTimestamp, endTimestamp = Infinity } = scan;
  const from = beginTimestamp === undefined ? minOffset : await admin.offsets.search(queue, beginTimestamp);
  const to = endTimestamp >= Number.MAX_SAFE_INTEGER ? maxOffset : (await admin.offsets.search(queue, endTimestamp + 1)) + 1;
  return { queue, from: Math.max(from, minOffset, offset), to: Math.min(to, maxOffset) };
}
