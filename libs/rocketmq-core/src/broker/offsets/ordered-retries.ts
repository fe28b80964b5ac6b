import type { QueuePosition } from './queue-position.js';

/** For one queue: about twice as many as a consumer caches by default. The list has to fit into the header of an answer. */
const OFFSETS_MAX = 2000;

const keyOf = ({ group, topic, queueId }: QueuePosition) => `${group} ${topic} ${queueId}`;

/**
 * The failed messages of ordered consumers, until their group has committed them. They are retried in place, so without this list a member with another
 * filter could not tell them from messages that the group never wanted. Memory only: consumers report each failure again.
 */
export class OrderedRetries {
  private readonly queues = new Map<string, { readonly position: QueuePosition; readonly offsets: Set<number> }>();

  constructor(private readonly committed: (position: QueuePosition) => number) {}

  add(position: QueuePosition, queueOffsets: readonly number[]): void {
    const offsets = this.uncommitted(position) ?? new Set();
    for (const queueOffset of queueOffsets) if (offsets.size < OFFSETS_MAX) offsets.add(queueOffset);
    this.queues.set(keyOf(position), { position, offsets });
  }

  /** @param end exclusive @returns undefined when there are none */
  between(position: QueuePosition, start: number, end: number): number[] | undefined {
    if (this.queues.size === 0) return undefined;
    const found = [...(this.uncommitted(position) ?? [])].filter((queueOffset) => queueOffset >= start && queueOffset < end);
    return found.length > 0 ? found : undefined;
  }

  dropWhere(matches: (position: QueuePosition) => boolean): void {
    for (const [key, { position }] of this.queues) if (matches(position)) this.queues.delete(key);
  }

  private uncommitted(position: QueuePosition): Set<number> | undefined {
    const offsets = this.queues.get(keyOf(position))?.offsets;
    if (offsets === undefined) return undefined;
    const committed = this.committed(position);
    for (const queueOffset of offsets) if (queueOffset < committed) offsets.delete(queueOffset);
    if (offsets.size === 0) this.queues.delete(keyOf(position));
    return offsets;
  }
}
