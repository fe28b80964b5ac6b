import type { AdminClient, ClientInstance, ClusterResult, ReceivedMessage, WithNotices } from 'rocketmq-core/client';
import { SCHEDULE_TOPIC, TIMER_TOPIC } from 'rocketmq-core/internal/protocol';
import type { Problem } from '../../api/index.js';
import { noticedProblems, problemOf } from '../api-error.js';

const LOOKUPS_MAX = 20_000;
const DURATION_MAX_MS = 45_000;
const CONCURRENCY = 16;

export const delayTopics: readonly string[] = [SCHEDULE_TOPIC, TIMER_TOPIC];

export const oldestFirst = (a: ReceivedMessage, b: ReceivedMessage): number =>
  a.storeTimestamp - b.storeTimestamp || a.physicalOffset - b.physicalOffset;

export async function inBatches<T, R>(items: readonly T[], map: (item: T) => Promise<R>): Promise<R[]> {
  const results: R[] = [];
  for (let at = 0; at < items.length; at += CONCURRENCY) results.push(...(await Promise.all(items.slice(at, at + CONCURRENCY).map(map))));
  return results;
}

export function once<T>(cache: Map<string, T>, key: string, load: () => T): T {
  const value = cache.get(key) ?? load();
  cache.set(key, value);
  return value;
}

/** Limits the lookups of one story and records those that fail, so that the rest of the story can still be shown. */
export class StoryLookups {
  readonly admin: AdminClient;
  readonly problems = new Map<string, Problem>();
  isTruncated = false;
  /** What the searches have left out, by source. Unlike `problems`, these lookups have not failed. */
  readonly notices = new Map<string, Problem>();
  private count = 0;
  private readonly deadlineMs = performance.now() + DURATION_MAX_MS;

  constructor(readonly client: ClientInstance) {
    this.admin = client.admin();
  }

  get isExhausted(): boolean {
    return this.count > LOOKUPS_MAX || performance.now() > this.deadlineMs;
  }

  /** @returns undefined if the lookup has failed or would exceed the limits */
  async attempt<T>(source: string, lookUp: () => Promise<T>, cost = 1): Promise<T | undefined> {
    this.count += cost;
    if (this.isExhausted) {
      this.isTruncated = true;
      return undefined;
    }
    return lookUp().catch((error: unknown) => void this.problems.set(source, problemOf(source, error)));
  }

  async items<T>(source: string, lookUp: () => Promise<ClusterResult<T>>, cost = 1): Promise<readonly T[]> {
    return this.itemsOf(await this.attempt(source, lookUp, cost), source);
  }

  itemsOf<T>(result: ClusterResult<T> | undefined, source?: string): readonly T[] {
    for (const { brokerName, error } of result?.failures ?? []) {
      const problem = problemOf(brokerName, error);
      // A broker that is away is reported once, rather than for each of its topics.
      const name = problem.code === 'broker-unreachable' ? brokerName : (source ?? brokerName);
      this.problems.set(name, { ...problem, source: name });
    }
    return result?.items ?? [];
  }

  note(result: WithNotices): void {
    for (const problem of noticedProblems(result)) {
      if (problem.code === 'truncated' && problem.source === 'messages') this.isTruncated = true;
      // A group whose failures cannot be read has the state `unknown`.
      else if (problem.code !== 'assumed') this.notices.set(problem.source, problem);
    }
  }

  /** Returns the stored copies of a message in the topics, oldest first. */
  async copies(id: string, topics: readonly string[]): Promise<ReceivedMessage[]> {
    const found = await inBatches(topics, (topic) => this.items(topic, () => this.admin.messages.byId(id, { topic, lazyBodies: true })));
    return found
      .flat()
      .filter(({ queue }) => topics.includes(queue.topic))
      .sort(oldestFirst);
  }
}
