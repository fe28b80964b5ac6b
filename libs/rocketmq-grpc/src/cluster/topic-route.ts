import { publishQueuesOf, type QueueCursor } from 'rocketmq-core/internal/client';
import {
  AUTO_CREATE_QUEUES,
  compareQueues,
  compareText,
  isReadable,
  isWriteable,
  javaHashCode,
  MASTER_ID,
  type MessageQueue,
  type QueueData,
  type TopicRouteData,
} from 'rocketmq-core/internal/protocol';
import { Code } from '../wire/enums.js';
import { refuse } from '../wire/status.js';

/** The jump hash of Lamping and Veach, with the generator of Guava's Hashing.consistentHash, which Apache's proxy uses. */
function bucketOf(key: string, bucketCount: number): number {
  let state = BigInt(javaHashCode(key));
  for (let bucket = 0; ;) {
    state = BigInt.asUintN(64, state * 2_862_933_555_777_941_757n + 1n);
    const next = Math.floor(((bucket + 1) * 2 ** 31) / (Number(state >> 33n) + 1));
    if (next >= bucketCount) return bucket;
    bucket = next;
  }
}

/** The queues of a topic. Those of a replica set that is electing its master stay in it, so that a message group keeps its queue. */
export class TopicRoute {
  readonly brokers: readonly QueueData[];
  /** Names of brokers. */
  readonly readable: readonly string[];
  /** Broker name -> address. */
  readonly masters = new Map<string, string>();
  /** The addresses of all masters and slaves. */
  readonly replicas: readonly string[];
  private readonly writable: readonly MessageQueue[];
  /** The monotonic time at which each broker became readable. */
  private readonly addedAtMs = new Map<string, number>();

  /** @param isPlanned the topic does not exist yet; its first message creates it with this route */
  constructor(
    readonly topic: string,
    data: TopicRouteData,
    readonly cursor: QueueCursor,
    readonly isPlanned = false,
  ) {
    this.brokers = data.queueDatas.toSorted((a, b) => compareText(a.brokerName, b.brokerName));
    this.readable = this.brokers
      .filter(({ perm, readQueueNums }) => isReadable(perm) && readQueueNums > 0)
      .map(({ brokerName }) => brokerName);
    this.writable = publishQueuesOf(topic, data, () => true).sort(compareQueues);
    this.replicas = data.brokerDatas.flatMap(({ brokerAddrs }) => [...brokerAddrs.values()]);
    for (const { brokerName, brokerAddrs } of data.brokerDatas) {
      const address = brokerAddrs.get(MASTER_ID);
      if (address !== undefined) this.masters.set(brokerName, address);
    }
  }

  /** Records which brokers were added since the former route. In the first route of a topic, none counts as added. */
  noteAddedBrokers(former: TopicRoute | undefined, nowMs: number): void {
    for (const name of this.readable) this.addedAtMs.set(name, former === undefined ? -Infinity : (former.addedAtMs.get(name) ?? nowMs));
  }

  wasAddedSince(brokerName: string, sinceMs: number): boolean {
    return (this.addedAtMs.get(brokerName) ?? -Infinity) > sinceMs;
  }

  has(name: string): boolean {
    return this.brokers.some(({ brokerName }) => brokerName === name);
  }

  /** The queue of a message group, or else the next one, at a healthy broker if there is one. @throws Refusal */
  queueFor(messageGroup: string | undefined, isHealthy: (brokerName: string) => boolean): MessageQueue {
    const { writable } = this;
    const queue = messageGroup === undefined ? this.cursor.next(writable, [isHealthy]) : writable[bucketOf(messageGroup, writable.length)];
    return queue ?? refuse(Code.FORBIDDEN, `the topic ${this.topic} has no writable queue`);
  }
}

/**
 * The route that a topic will have after its first message. Every gateway picks the same broker: with queues on all of them, the route would shrink
 * after that message, and message groups would change their queues.
 * @param template the route of TBW102
 */
export function plannedRoute(topic: string, template: TopicRouteData): TopicRouteData | undefined {
  const brokers = template.queueDatas.filter(({ perm }) => isWriteable(perm)).sort((a, b) => compareText(a.brokerName, b.brokerName));
  const broker = brokers[bucketOf(topic, brokers.length)];
  if (broker === undefined) return undefined;
  const count = Math.min(AUTO_CREATE_QUEUES, broker.writeQueueNums);
  const brokerDatas = template.brokerDatas.filter(({ brokerName }) => brokerName === broker.brokerName);
  return { brokerDatas, queueDatas: [{ ...broker, readQueueNums: count, writeQueueNums: count }], filterServerTable: new Map() };
}
