import { DefaultReason, isDlqTopic, lengthOf, PropertyName, RETRY_REASON, type Span } from '../../protocol/index.js';
import type { MessageStore } from '../../store/index.js';
import type { OwedScan } from '../readers/owed-scan.js';
import type { Backlog } from './backlog-scan.js';
import type { PendingQueue, StoredQueue } from './pending-queue.js';
import type { Holder } from './pending-sizes.js';

/** What is known about one queue of dead letters. */
interface Examined {
  /** A topic that is created again uses the same offsets. */
  readonly deletedBefore: number | undefined;
  /** By original topic: the offsets of the letters that retention has made. */
  readonly converted: Map<string, Span[]>;
  /** The letters before this offset have been read. */
  end: number;
  /** The holder at the time of `backlogs`. It changes with the states of the letters. */
  holder?: Holder;
  backlogs: readonly Backlog[];
}

/** The most letters of a queue that one review reads, so that it does not hold up the deletions. */
const READ_MAX = 16_384;

/**
 * Finds the pending dead letters that retention has made of backlogs. Only the letters themselves record that, so the list outlasts a restart
 * and a failover, and ends when they are resent or dismissed.
 */
export class ConvertedBacklogs {
  private examined = new Map<string, Examined>();

  constructor(private readonly store: Pick<MessageStore, 'deletedBefore' | 'minQueueOffset' | 'maxQueueOffset'>) {}

  /** As of the last `review`. */
  get all(): Backlog[] {
    return [...this.examined.values()].flatMap(({ backlogs }) => backlogs);
  }

  async review(holders: readonly Holder[], scan: OwedScan, read: (stored: StoredQueue) => Promise<PendingQueue>): Promise<void> {
    const { store } = this;
    const examined = new Map<string, Examined>();
    for (const holder of holders.filter(({ topic, count }) => isDlqTopic(topic) && count > 0)) {
      const { topic, queueId } = holder;
      const key = `${queueId} ${topic}`;
      const stored = { topic, queueId, from: store.minQueueOffset(topic, queueId), to: store.maxQueueOffset(topic, queueId) };
      const deletedBefore = store.deletedBefore(topic);
      const last = this.examined.get(key);
      const known =
        last !== undefined && last.deletedBefore === deletedBefore ? last : { deletedBefore, converted: new Map(), end: 0, backlogs: [] };
      examined.set(key, known);
      if (isCurrent(known, holder, stored)) continue;
      // A queue that cannot be read must not stop the others. Its copy reports the failure.
      await read(stored)
        .then((queue) => update(known, holder, queue, scan))
        .catch(() => scan.assertActive());
    }
    this.examined = examined;
  }
}

const isCurrent = ({ end, holder: last }: Examined, { count, size }: Holder, { to }: StoredQueue): boolean =>
  end >= to && last?.count === count && last.size === size;

async function update(known: Examined, holder: Holder, queue: PendingQueue, scan: OwedScan): Promise<void> {
  await readNewLetters(known, queue, scan);
  const { from: firstOffset } = queue.stored;
  const backlogs: Backlog[] = [];
  for (const [topic, all] of known.converted) {
    const spans = all.filter(({ to }) => to > firstOffset).map(({ from, to }) => ({ from: Math.max(from, firstOffset), to }));
    known.converted.set(topic, spans);
    const count = lengthOf(spans.flatMap((span) => queue.candidatesIn(span)));
    if (count > 0) backlogs.push({ group: holder.group, topic, count });
  }
  known.holder = holder;
  known.backlogs = backlogs;
}

async function readNewLetters(known: Examined, queue: PendingQueue, scan: OwedScan): Promise<void> {
  const { stored } = queue;
  let left = READ_MAX;
  for (const span of queue.candidatesIn({ from: Math.max(known.end, stored.from), to: stored.to }))
    for await (const { properties, queueOffset } of scan.messagesIn(stored, span)) {
      if (properties.get(RETRY_REASON) === DefaultReason.DISK_FULL)
        note(known, properties.get(PropertyName.RETRY_TOPIC) ?? '', queueOffset);
      known.end = queueOffset + 1;
      left -= 1;
      if (left === 0) return;
    }
  known.end = stored.to;
}

function note({ converted }: Examined, topic: string, queueOffset: number): void {
  const spans = converted.get(topic) ?? [];
  const from = spans.at(-1)?.to === queueOffset ? spans.pop()?.from : undefined;
  spans.push({ from: from ?? queueOffset, to: queueOffset + 1 });
  converted.set(topic, spans);
}
