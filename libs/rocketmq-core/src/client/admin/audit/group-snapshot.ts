import { isOperationFailed, MIB, OperationFailed } from '../../../base/index.js';
import {
  dlqTopic,
  type MessageExt,
  type MessageQueue,
  popRetryTopics,
  ResponseCode,
  retryTopic,
  REVIVE_TOPIC_PREFIX,
  TIMER_TOPIC,
  topicProblem,
} from '../../../protocol/index.js';
import { nextTurn } from '../../../runtime/index.js';
import { MemberSubscriptions } from '../../consumer/members/member-subscriptions.js';
import { subscribe } from '../../consumer/subscription-table.js';
import { isCallRefused, isNoPermission } from '../../errors.js';
import { subscriptionData } from '../../instance/group-table.js';
import { queueKey } from '../../message-queues.js';
import type { MessageSelector } from '../../message-selector.js';
import type { ReceivedMessage } from '../../message-types.js';
import type { StorePeriod } from '../../reading/message-criteria.js';
import { propertyIn, storedMessage } from '../../received-message.js';
import { REDRIVEN_FROM } from '../../reserved-names.js';
import type { AdminCall, AdminCallLimits } from '../admin-call.js';
import type { ScopedBroker } from '../broker-scope.js';
import { brokerFailure } from '../cluster-result.js';
import type { ClusterAdmin } from '../cluster.js';
import type { GroupAdmin } from '../groups.js';
import { findUnindexed } from '../notices.js';
import { gapEndOf } from '../reset-gap.js';
import type { StoreReader, TopicQueue } from '../store-reader.js';
import { type Fate, fatesOf, namesLetterOf, type PassedMessage, sharedScans } from './message-fates.js';

export interface SnapshotParts {
  readonly call: AdminCall;
  readonly store: StoreReader;
  readonly groups: GroupAdmin;
  readonly cluster: ClusterAdmin;
}

export interface SnapshotOptions extends AdminCallLimits {
  readonly group: string;
  readonly subscriptions: ReadonlyMap<string, string | MessageSelector>;
  /** Whether the group shares single messages, without an order. */
  readonly pops: boolean;
}

/** How much of a page is decompressed at once. A response of a few megabytes can expand to gigabytes. */
const EXPANDED_BYTES_MAX = 4 * MIB;

interface BrokerQueue extends TopicQueue {
  readonly broker: ScopedBroker;
}

/**
 * The offsets of a group at one moment, and the messages to which they refer. It only reads. A broker that fails does not make a method reject: the
 * failure is added to `failures`, and the result lacks the share of that broker.
 */
export class GroupSnapshot {
  /** What could not be read, each with its cause. */
  readonly failures = new Set<string>();
  /** False if the name servers forget a broker that has stopped, as Apache's do. */
  knowsStoppedBrokers = true;
  private readonly brokers = new Map<string, ScopedBroker>();
  private readonly silent = new Set<string>();
  /** The topics in which a search by id has failed. */
  private readonly unsearchable = new Set<string>();
  private readonly queues = new Map<string, BrokerQueue[]>();
  /** The group has finished the messages of a queue below `end`, except those that it has popped and not acknowledged. */
  private readonly progress = new Map<string, { readonly end: number; readonly leased: ReadonlySet<number> }>();
  private readonly retryQueues: BrokerQueue[] = [];
  private readonly retryTopics = new Map<ScopedBroker, string[]>();
  private readonly leaseLogs = new Map<ScopedBroker, TopicQueue[]>();
  private readonly selection: MemberSubscriptions;
  private readonly limits: AdminCallLimits;
  private readonly scans: ReturnType<typeof sharedScans>;
  /** Whether every place is known in which a copy of a failed message can be. */
  private knowsCopies = true;

  constructor(
    private readonly parts: SnapshotParts,
    private readonly options: SnapshotOptions,
  ) {
    const subscriptions = [...options.subscriptions].map(([topic, selector]) => subscriptionData(subscribe(topic, selector, 0)));
    this.selection = new MemberSubscriptions(subscriptions);
    this.limits = options.signal === undefined ? {} : { signal: options.signal };
    this.scans = sharedScans(parts.store, parts.call.nameInCluster(options.group), this.limits);
  }

  /** @throws OperationFailed `refused` behind a proxy */
  async take(): Promise<void> {
    const { call, store } = this.parts;
    const { group, subscriptions } = this.options;
    for (const topic of [...subscriptions.keys(), retryTopic(group), dlqTopic(group)]) {
      const scope = await call.topicScope({ topic }, this.limits).catch((error: unknown) => {
        if (!isOperationFailed(error) || error.reason === 'aborted') throw error;
        this.failures.add(`failed to find the brokers of ${topic}: ${error.message}`);
      });
      if (scope?.absent.length !== 0) this.knowsCopies = false;
      if (scope === undefined) continue;
      this.knowsStoppedBrokers &&= scope.knowsStopped;
      for (const broker of scope.masters) if (!this.brokers.has(broker.brokerName)) this.brokers.set(broker.brokerName, broker);
      for (const { brokerName } of scope.absent) this.failures.add(`broker ${brokerName} is not running, or has no master`);
    }
    // Each broker is asked for each topic, because the name servers learn of a new retry or dead-letter topic only after a while.
    for (const broker of this.brokers.values()) {
      for (const topic of subscriptions.keys())
        await this.attempt(broker, `the topic ${topic}`, async () => {
          await this.readOffsets(broker, topic);
          const queues = (await store.queues(broker.address, topic, this.limits)).map((queue) => ({ ...queue, broker }));
          this.queues.set(topic, [...this.queuesOf(topic), ...queues]);
        });
      if (!(await this.attempt(broker, `the retries of ${group}`, () => this.readRetryOffsets(broker)))) this.knowsCopies = false;
    }
  }

  queuesOf(topic: string): readonly BrokerQueue[] {
    return this.queues.get(topic) ?? [];
  }

  /** Whether the group had acknowledged the message, or its committed offset had passed it. */
  isPassed({ queue, queueOffset }: { readonly queue: MessageQueue; readonly queueOffset: number }): boolean {
    const progress = this.progress.get(queueKey(queue));
    return progress !== undefined && queueOffset < progress.end && !progress.leased.has(queueOffset);
  }

  /** Returns the messages of a period to which the group subscribes, the oldest first. Each page arrives in a new turn of the event loop. */
  read(stored: BrokerQueue, period: StorePeriod): AsyncIterable<readonly ReceivedMessage[]> {
    return this.readSelected(stored, period, (record) => this.selection.selects(record));
  }

  /** Returns the group's dead letters that were resent to its retry topics in a period, and their retries. */
  async *readResent(period: StorePeriod): AsyncIterable<readonly ReceivedMessage[]> {
    const isResent = (record: MessageExt) => namesLetterOf(propertyIn(record, REDRIVEN_FROM) ?? '', this.options.group, this.parts.call);
    for (const stored of this.retryQueues) yield* this.readSelected(stored, period, isResent);
  }

  private async *readSelected(
    stored: BrokerQueue,
    period: StorePeriod,
    selects: (record: MessageExt) => boolean,
  ): AsyncIterable<readonly ReceivedMessage[]> {
    const { store } = this.parts;
    const { broker, queue } = stored;
    const { begin = 0, end = Infinity } = period;
    if (this.silent.has(broker.address) || end < begin) return;
    try {
      const range = await store.rangeInPeriod(broker.address, stored, { ...period, ...this.limits });
      const isWanted = (record: MessageExt) => record.storeTimestamp >= begin && record.storeTimestamp <= end && selects(record);
      for await (const page of store.pages(range, this.limits)) yield* this.expand(page.filter(isWanted), queue);
    } catch (error) {
      this.fail(broker, `the topic ${queue.topic}`, error);
    }
  }

  /** Returns the time from which the brokers still have all messages of the topic, or `sinceMs` if that is later. */
  async retainedSince(topic: string, sinceMs: number): Promise<number> {
    const { call, store } = this.parts;
    let retainedMs = sinceMs;
    for (const broker of new Set(this.queuesOf(topic).map((queue) => queue.broker)))
      await this.attempt(broker, `the topic ${topic}`, async () => {
        const { address } = broker;
        const queues = [];
        for (const stored of await store.queues(address, topic, this.limits))
          if (stored.minOffset > 0) queues.push({ ...stored, target: await store.offsetAt(address, stored.queue, sinceMs, this.limits) });
        retainedMs = Math.max(retainedMs, (await gapEndOf(call, { address, timeMs: Math.max(1, sinceMs), queues }, this.limits)) ?? 0);
      });
    return retainedMs;
  }

  /** Whether the topic may have a later message with the same id, such as a resent dead letter. If a broker cannot tell, that is a failure. */
  async mayHaveLaterCopy({ messageId, queue: { topic }, storeTimestamp }: PassedMessage): Promise<boolean> {
    for (const broker of new Set(this.queuesOf(topic).map((queue) => queue.broker))) {
      if (this.unsearchable.has(topic)) return true;
      let isFound = false as boolean;
      const isKnown = await this.attempt(broker, `the topic ${topic}`, async () => {
        const { records, notices } = await this.parts.store.copies(broker.address, topic, messageId, this.limits);
        const unindexed = findUnindexed(notices, broker.address);
        if (unindexed !== undefined)
          throw new OperationFailed('refused', `${unindexed.message}, so the start of the group is unknown: turn the index on`);
        isFound = records.some((copy) => copy.storeTimestamp > storeTimestamp);
      });
      if (!isKnown) this.unsearchable.add(topic);
      if (isFound || !isKnown) return true;
    }
    return false;
  }

  /**
   * Finds out which of these messages the group had not finished, or had given up.
   * @returns their fates by message id, and whether the other messages certainly have none
   */
  async fatesOf(messages: readonly PassedMessage[]): Promise<{ readonly fates: ReadonlyMap<string, Fate>; readonly isComplete: boolean }> {
    const { group, pops } = this.options;
    let isComplete = this.knowsCopies;
    const fates = await fatesOf(messages, {
      ...this.parts,
      group,
      pops,
      limits: this.limits,
      scans: this.scans,
      isPassed: (copy) => this.isPassed(copy),
      atEachBroker: async (subject, read) => {
        for (const [broker, retryTopics] of this.retryTopics) {
          const site = { ...broker, retryTopics, leaseLogs: this.leaseLogs.get(broker) ?? [] };
          if (!(await this.attempt(broker, subject, () => read(site)))) isComplete = false;
        }
      },
    });
    return { fates, isComplete };
  }

  private async *expand(records: readonly MessageExt[], queue: MessageQueue): AsyncIterable<readonly ReceivedMessage[]> {
    let [messages, bytes] = [[] as ReceivedMessage[], 0];
    for (const record of records) {
      const message = storedMessage(record, queue);
      messages.push(message);
      bytes += message.body.length;
      if (bytes < EXPANDED_BYTES_MAX) continue;
      yield messages;
      [messages, bytes] = [[], 0];
      await nextTurn(this.parts.call.clock);
    }
    yield messages;
  }

  private async readOffsets({ address }: ScopedBroker, topic: string): Promise<void> {
    const options = { ...this.limits, withAllLeases: true };
    for (const { queue, offsets } of await this.parts.groups.backlogAt(address, this.options.group, topic, options)) {
      const { consumerOffset, doneCount = 0, leases } = offsets;
      // Apache and earlier releases list no leases.
      const end = leases === undefined || leases.length === 0 ? consumerOffset : consumerOffset + doneCount + leases.length;
      this.progress.set(queueKey(queue), { end, leased: new Set(leases?.map(({ queueOffset }) => queueOffset)) });
    }
  }

  private async readRetryOffsets(broker: ScopedBroker): Promise<void> {
    const { call, store } = this.parts;
    const { group, subscriptions, pops } = this.options;
    const popped = [...subscriptions.keys()].flatMap((topic) => popRetryTopics(call.nameInCluster(group), call.nameInCluster(topic)));
    const topics: string[] = [];
    for (const topic of [retryTopic(group), ...popped.filter((name) => topicProblem(name) === undefined)]) {
      try {
        const queues = await store.queues(broker.address, topic, this.limits);
        if (queues.length > 0) await this.readOffsets(broker, topic);
        this.retryQueues.push(...queues.map((queue) => ({ ...queue, broker })));
        topics.push(topic);
      } catch (error) {
        // A group that shares queues has POP retries only for a while after a switch, so it need not have the permission.
        if (pops || !popped.includes(topic) || !isNoPermission(error)) throw error;
      }
    }
    if (pops) this.leaseLogs.set(broker, await this.leaseLogsAt(broker));
    this.retryTopics.set(broker, topics);
  }

  /** Apache's offsets pass a popped message when it is delivered. Its default engine logs the deliveries and their acknowledgements in two topics. */
  private async leaseLogsAt({ address, cluster: clusterName }: ScopedBroker): Promise<TopicQueue[]> {
    const { call, store, cluster } = this.parts;
    const settings = await cluster.settings(address, this.limits).catch((error: unknown) => {
      if (!isNoPermission(error) || call.isApache(address)) throw error;
    });
    if (settings?.has('enablePopBufferMerge') !== true) return [];
    const hiding = ['enablePopBufferMerge', 'popConsumerKVServiceEnable'].find((name) => settings.get(name) === 'true');
    if (hiding !== undefined) throw new OperationFailed('refused', `with ${hiding}, a broker does not show which messages are in flight`);
    const logs = [TIMER_TOPIC, REVIVE_TOPIC_PREFIX + clusterName].map((topic) => store.queues(address, topic, this.limits));
    return (await Promise.all(logs)).flat();
  }

  /** @returns whether the step has succeeded */
  private async attempt(broker: ScopedBroker, subject: string, step: () => Promise<void>): Promise<boolean> {
    if (this.silent.has(broker.address)) return false;
    return step().then(
      () => true,
      (error: unknown) => this.fail(broker, subject, error),
    );
  }

  private fail(broker: ScopedBroker, subject: string, cause: unknown): false {
    if (isCallRefused(cause) && cause.responseCode === ResponseCode.REQUEST_CODE_NOT_SUPPORTED) {
      const reason = 'the cluster is behind a proxy, which does not pass on the necessary reads. Connect directly to the name servers';
      throw new OperationFailed('refused', `the group ${this.options.group} cannot be audited, because ${reason}`, { cause });
    }
    const { error } = brokerFailure(broker, cause);
    // A refusal may concern one topic, whereas a silent broker would cost a timeout for each further request.
    if (!isCallRefused(error) && (error as OperationFailed).reason !== 'refused') this.silent.add(broker.address);
    this.failures.add(`failed to read ${subject} at broker ${broker.brokerName}: ${error.message}`);
    return false;
  }
}
