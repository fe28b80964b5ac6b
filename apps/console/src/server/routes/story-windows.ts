import { isNoPermission, type ReceivedMessage, type TopicQueue } from 'rocketmq-core/client';
import type { Story } from '../../api/index.js';
import { delayTopics, inBatches, once, type StoryLookups } from './story-lookups.js';

/** A read returns up to 32 messages. */
const READS_PER_WINDOW = 4;
const READS_MAX = 1000;
const BYTES_MAX = 32 * 1024 * 1024;
/** A window that reaches this far beyond a delivery is not extended for it. */
const HANDLING_MS = 10_000;
const CLOCK_SKEW_MS = 250;

/** A time at which a listener may have received a message, according to the clock of a broker. */
export interface Moment {
  readonly at: number;
  readonly brokerName?: string;
}

/** The store times between which a queue was read. `to` is Infinity at the end of the queue. */
interface Window {
  readonly from: number;
  to: number;
  nextOffset?: number;
}

/** Reads the messages that were stored right after a delivery. This finds effects on brokers that do not index them. */
export class StoryWindows {
  private readonly queues = new Map<string, Promise<readonly TopicQueue[]>>();
  private readonly windows = new Map<TopicQueue, Window[]>();
  /** The time from which each delay topic would have been read, if the user had the permission. */
  private readonly refused = new Map<string, number>();
  private reads = 0;
  private bytes = 0;

  constructor(private readonly lookups: StoryLookups) {}

  get unsearched(): Story['unsearched'] {
    const byTopic = new Map(this.refused);
    for (const [{ queue }, windows] of this.windows) {
      const ends = windows.map(({ to }) => to).filter((end) => !windows.some(({ from, to }) => from <= end && end < to));
      byTopic.set(queue.topic, Math.min(byTopic.get(queue.topic) ?? Infinity, ...ends));
    }
    return [...byTopic].filter(([, from]) => from < Infinity).map(([topic, from]) => ({ topic, from }));
  }

  async after({ at, brokerName }: Moment, topics: readonly string[]): Promise<ReceivedMessage[]> {
    const { lookups } = this;
    const queues = await inBatches(topics, (topic) => once(this.queues, topic, () => lookups.items(topic, () => this.queuesOf(topic, at))));
    const found = await inBatches(queues.flat(), async (stored) => {
      const window = this.windowAt(stored, brokerName === undefined || brokerName === stored.queue.brokerName ? at : at - CLOCK_SKEW_MS);
      return window && this.hasBudget() ? lookups.attempt(stored.queue.topic, () => this.extend(stored, window)) : undefined;
    });
    return found.flatMap((messages) => messages ?? []);
  }

  /** The permission to scan a delay topic exposes the messages of all teams, so the story must not ask for it. */
  private async queuesOf(topic: string, at: number) {
    const { items, failures } = await this.lookups.admin.catalog.queues(topic);
    const others = failures.filter(({ error }) => !delayTopics.includes(topic) || !isNoPermission(error));
    if (others.length < failures.length) this.refused.set(topic, at);
    return { items, failures: others };
  }

  private hasBudget(): boolean {
    return this.reads < READS_MAX && this.bytes < BYTES_MAX;
  }

  /** @returns undefined if there is nothing left to read for that time */
  private windowAt(stored: TopicQueue, at: number): Window | undefined {
    if (stored.maxOffset <= stored.minOffset || stored.lastUpdateTimestamp < at) return undefined;
    const windows = this.windows.get(stored) ?? [];
    const known = windows.find(({ from, to }) => from <= at && at <= to);
    if (known !== undefined) return known.to < at + HANDLING_MS ? known : undefined;
    const window = { from: at, to: at };
    this.windows.set(stored, [...windows, window]);
    return window;
  }

  private async extend({ queue, maxOffset }: TopicQueue, window: Window): Promise<ReceivedMessage[]> {
    const { admin } = this.lookups;
    const found: ReceivedMessage[] = [];
    let offset: number = window.nextOffset ?? (await admin.offsets.search(queue, Math.max(0, window.from)));
    for (let reads = 0; reads < READS_PER_WINDOW && offset < maxOffset && this.hasBudget(); reads++) {
      this.reads += 1;
      const { messages, nextOffset } = await admin.messages.read(queue, offset, { lazyBodies: true });
      for (const { storeSize, body } of messages) this.bytes += Math.max(storeSize, body.length);
      found.push(...messages);
      offset = nextOffset;
    }
    window.nextOffset = offset;
    window.to = offset >= maxOffset ? Infinity : Math.max(window.to, found.at(-1)?.storeTimestamp ?? 0);
    return found;
  }
}
