import { isBrokerGroup, isDlqTopic, isSystemTopic } from '../../protocol/index.js';
import { forEachInSlices, type Clock, type Logger } from '../../runtime/index.js';
import type { ExpiryListener, MessageStore } from '../../store/index.js';
import { type OffsetTable, positionsOf, type QueuePosition } from '../offsets/offset-table.js';
import { keyOf, positionKey } from '../offsets/queue-position.js';
import { countsAsLag, type LagTables } from './group-lags.js';

/** Messages of a topic that retention has deleted before a group consumed them. The count includes those that the group's filter excludes. */
interface ExpiredBacklog {
  readonly group: string;
  readonly topic: string;
  readonly count: number;
  /** When the broker last found more of them, ms since the epoch. */
  readonly atMs: number;
}

interface ExpiredBacklogsOptions extends LagTables {
  readonly store: Pick<MessageStore, 'minQueueOffset'>;
  readonly offsets: Pick<OffsetTable, 'snapshot' | 'query' | 'popRows'>;
  /** The offsets of a slave are copies, and its master may still have the messages. */
  readonly isMaster: boolean;
  readonly clock: Clock;
  readonly logger: Logger;
}

type Place = readonly [position: QueuePosition, queueOffset: number];

/** How long a loss stays listed, even if its group has resumed: long enough to outlast a weekend. */
const LISTED_MS = 3 * 86_400_000;
const LISTED_MAX = 100;

/** Reports the backlogs that retention deletes. The lag of their groups falls as if the messages had been consumed. */
export class ExpiredBacklogs implements ExpiryListener {
  /** Where the groups were before the deletion. A running consumer moves to the oldest message with its next pull, which hides the loss. */
  private before: readonly Place[] | undefined;
  /** By position key: the start of each queue that lay beyond its group's offset at the last count. */
  private counted = new Map<string, Place>();
  private readonly backlogs = new Map<string, ExpiredBacklog>();

  constructor(private readonly options: ExpiredBacklogsOptions) {}

  expiring(): void {
    this.before ??= this.places();
  }

  async expired(): Promise<void> {
    const { store, clock } = this.options;
    const places = this.before ?? this.places();
    this.before = undefined;
    const counted = new Map<string, Place>();
    const losses = new Map<string, ExpiredBacklog>();
    await forEachInSlices(clock, places, ([position, queueOffset]) => {
      const { group, topic, queueId } = position;
      const minOffset = store.minQueueOffset(topic, queueId);
      if (queueOffset >= minOffset || !countsAsLag(group, topic, this.options)) return;
      counted.set(positionKey(position), [position, minOffset]);
      const count = minOffset - Math.max(queueOffset, this.counted.get(positionKey(position))?.[1] ?? 0);
      const key = keyOf(topic, group);
      if (count > 0) losses.set(key, { group, topic, count: count + (losses.get(key)?.count ?? 0), atMs: clock.now() });
    });
    this.forgetOld();
    this.counted = counted;
    for (const [key, loss] of losses) this.report(key, loss);
  }

  /** The recent losses, and those of groups that have not resumed since, largest first. */
  list(): readonly ExpiredBacklog[] {
    this.forgetOld();
    return [...this.backlogs.values()].sort((a, b) => b.count - a.count).slice(0, LISTED_MAX);
  }

  private report(key: string, loss: ExpiredBacklog): void {
    const { group, topic, count } = loss;
    this.backlogs.set(key, { ...loss, count: count + (this.backlogs.get(key)?.count ?? 0) });
    const messages = `${count} ${count === 1 ? 'message' : 'messages'} of the topic ${topic}`;
    const remedy = 'raise fileReservedTime to keep messages for longer, or delete the group if it is no longer used';
    const text = `retention has deleted ${messages} that the group ${group} had not consumed: ${remedy}`;
    this.options.logger.log('warn', text, { group, topic, count });
  }

  private forgetOld(): void {
    const { clock } = this.options;
    const waiting = [...this.counted.values()].filter(([position, minOffset]) => this.placeOf(position) < minOffset);
    const absent = new Set(waiting.map(([{ topic, group }]) => keyOf(topic, group)));
    for (const [key, { group, topic, atMs }] of this.backlogs) {
      const isListed = absent.has(key) || clock.now() - atMs < LISTED_MS;
      if (!isListed || !countsAsLag(group, topic, this.options)) this.backlogs.delete(key);
    }
  }

  private places(): Place[] {
    if (!this.options.isMaster) return [];
    return [...positionsOf(this.options.offsets.snapshot())]
      .filter(([{ group, topic }]) => !isBrokerGroup(group) && !isSystemTopic(topic) && !isDlqTopic(topic))
      .map(([position]) => [position, this.placeOf(position)]);
  }

  /** Messages before the cursor of a group that pops are acknowledged or leased, and retention keeps the leased ones. */
  private placeOf(position: QueuePosition): number {
    const { offsets } = this.options;
    return offsets.popRows.find(position)?.cursor ?? offsets.query(position);
  }
}
