import { PropertyName, propertyOf, type RetryFlag, type TopicConfig } from '../../protocol/index.js';
import type { Clock, Random } from '../../runtime/index.js';
import type { MessageStore } from '../../store/index.js';
import type { ConsumerTable } from '../clients/consumer-table.js';
import type { BrokerConfig } from '../config/broker-config.js';
import { type MessageFilter, withoutForwardCopies } from '../filtering/message-filter.js';
import type { GroupTable } from '../tables/group-table.js';
import type { OffsetTable } from '../offsets/offset-table.js';
import type { PopQueueState } from '../offsets/pop-queue-state.js';
import { positionInQueue } from '../offsets/position-in-queue.js';
import type { QueuePosition } from '../offsets/queue-position.js';
import type { TopicTable } from '../tables/topic-table.js';
import { memberFilter, type MemberFilterOptions } from './member-filters.js';
import type { Admitted } from './pop-admission.js';
import type { PopTerms, Selection } from './pop-calls.js';
import { hasRivalGroup } from './retry-copies.js';

/** A queue that a request reads: one of its topic, or of a retry topic. */
export interface Source extends QueuePosition {
  readonly retryFlag: RetryFlag;
  readonly filter: MessageFilter;
  /** Undefined before the first POP, and after a reset. */
  readonly row: PopQueueState | undefined;
}

export interface PopSourcesOptions extends MemberFilterOptions {
  readonly config: Pick<
    BrokerConfig,
    'popFromRetryProbability' | 'popFromRetryProbabilityForPriority' | 'priorityOrderAsc' | 'initPopOffsetByCheckMsgInMem'
  >;
  readonly store: Pick<MessageStore, 'minPhysicalOffset' | 'minQueueOffset' | 'maxQueueOffset' | 'nextQueueOffset'>;
  readonly topics: Pick<TopicTable, 'find'>;
  readonly groups: Pick<GroupTable, 'find'>;
  readonly offsets: OffsetTable;
  readonly consumers: Pick<ConsumerTable, 'notePulled' | 'partiesOf'>;
  readonly clock: Pick<Clock, 'monotonic'>;
  readonly random: Random;
  readonly firstMessageInMemory: (topic: string, queueId: number) => Promise<boolean>;
  /** Resolves when the offsets are saved and the in-sync replicas have them, or when that has failed. */
  readonly offsetsConfirmed: () => Promise<void>;
}

function queueIdsOf({ readQueueNums }: TopicConfig, first = 0): number[] {
  const queueIds = [];
  for (let at = 0; at < readQueueNums; at += 1) queueIds.push((first + at) % readQueueNums);
  return queueIds;
}

/** Decides which queues a request reads, in which order, and where a group begins in them. */
export class PopSources {
  constructor(private readonly options: PopSourcesOptions) {}

  /** In the order in which to read them. Chance varies it, so that neither a queue nor the retries starve. */
  of(selection: Selection, admitted: Admitted): Source[] {
    const { config, random } = this.options;
    const { topic, group } = admitted;
    const subscriber = { group: admitted.group.groupName, topic: admitted.topic.topicName };
    const filter = withoutForwardCopies(subscriber, memberFilter(admitted, this.options), this.options.store);
    const hasPriorities = topic.attributes.get('message.type') === 'PRIORITY' && selection.isOrdered !== true;
    const isByPriority = hasPriorities && random.below(100) < Number(group.attributes.get('priority.factor') ?? 100);
    const queueIds = selection.queueId >= 0 ? [selection.queueId] : this.queueOrder(topic, isByPriority);
    const own = this.sourcesIn(group.groupName, topic.topicName, queueIds, { retryFlag: 0, filter });
    // Unlike in Apache, also with order: resent dead letters and the retries from before the group was ordered would stay unread.
    const retries = [...this.retriesOf(admitted, 1, filter.stopsAt), ...this.retriesOf(admitted, 2, filter.stopsAt)];
    if (retries.length === 0) return own;
    const percent = isByPriority ? config.popFromRetryProbabilityForPriority : config.popFromRetryProbability;
    return random.below(100) < percent ? [...retries, ...own] : [...own, ...retries];
  }

  /** The offset of the next message that a queue has not handed out. */
  cursorOf(source: Source): number {
    const { offsets, store } = this.options;
    return source.row?.cursor ?? positionInQueue(offsets.query(source), store, source);
  }

  /** Messages that wait in the queues: new ones, and those that are due in place. */
  restCountOf(sources: readonly Source[]): number {
    const { store } = this.options;
    const waitingIn = (source: Source) => Math.max(0, store.maxQueueOffset(source.topic, source.queueId) - this.cursorOf(source));
    return sources.reduce((sum, source) => sum + waitingIn(source) + (source.row?.dueCount ?? 0), 0);
  }

  /** As `of`, after giving each queue its row. A reset during the call can still leave one without. */
  async opened(selection: Selection, admitted: Admitted, startAt: PopTerms['startAt']): Promise<Source[]> {
    let sources = this.of(selection, admitted);
    if (!sources.every((source) => this.isOpen(source))) {
      if (startAt === 'last') await this.startAtEnd(selection, admitted.topic);
      for (const source of this.of(selection, admitted)) if (!this.isOpen(source)) this.open(source);
      sources = this.of(selection, admitted);
    }
    return sources;
  }

  /** The progress of a connected group shows only the topics that it subscribes to. */
  noteSubscription({ group: { groupName }, subscription, retryTopics }: Admitted): void {
    const { consumers, topics, clock } = this.options;
    const nowMs = clock.monotonic();
    consumers.notePulled(groupName, subscription, nowMs);
    for (const topic of retryTopics)
      if (topics.find(topic) !== undefined) consumers.notePulled(groupName, { ...subscription, topic }, nowMs);
  }

  /** Only the queues of the retry topics. Those with waiting messages get their rows. */
  openedRetries(admitted: Admitted): Source[] {
    const retries = () => [...this.retriesOf(admitted, 1), ...this.retriesOf(admitted, 2)];
    for (const source of retries()) if (!this.isOpen(source) && this.restCountOf([source]) > 0) this.open(source);
    return retries();
  }

  /** Whether a POP certainly finds nothing. Most attempts of consumers that keep up end here, so it builds no sources. */
  isDrained({ group, topic, queueId, isOrdered }: Selection, admitted: Admitted): boolean {
    const { offsets, store, topics } = this.options;
    const areDrained = (name: string, first: number, end: number) => {
      const rows = first < end ? offsets.popRows.ofTopic(group, name) : undefined;
      for (let id = first; id < end; id += 1) {
        const row = rows?.get(id);
        // An ordered request may repeat its attempt, or has to be woken by the end of a lease.
        if (row?.cursor !== store.maxQueueOffset(name, id) || (isOrdered === true ? row.size : row.dueCount) > 0) return false;
      }
      return true;
    };
    const isTopicDrained = queueId < 0 ? areDrained(topic, 0, admitted.topic.readQueueNums) : areDrained(topic, queueId, queueId + 1);
    return isTopicDrained && admitted.retryTopics.every((name) => areDrained(name, 0, topics.find(name)?.readQueueNums ?? 0));
  }

  /** A cursor beyond the end stems from messages that are gone, and would skip those that take their offsets. */
  private isOpen({ row, topic, queueId }: Source): boolean {
    const { store } = this.options;
    return row !== undefined && (row.cursor <= store.maxQueueOffset(topic, queueId) || row.cursor <= store.nextQueueOffset(topic, queueId));
  }

  private open({ group, topic, queueId }: QueuePosition): void {
    const { offsets, store, topics } = this.options;
    if (topics.find(topic) === undefined) return;
    const position = { group, topic, queueId };
    offsets.takeReset(position);
    offsets.popRows.put(position, { cursor: positionInQueue(offsets.query(position), store, position), leases: [] });
  }

  /**
   * Gives a group that begins at the end its offsets in all queues, and saves them: after a crash it would begin at a later end, and skip the
   * messages in between. A queue that is added later is read from its start.
   */
  private async startAtEnd({ group, topic }: Selection, config: TopicConfig): Promise<void> {
    const { offsets, topics, offsetsConfirmed } = this.options;
    if (offsets.popRows.ofTopic(group, topic) !== undefined) return;
    const fresh = queueIdsOf(config).flatMap((queueId) => (offsets.query({ group, topic, queueId }) < 0 ? [queueId] : []));
    for (const queueId of fresh) {
      const queueOffset = await this.lastOffsetOf(topic, queueId);
      if (topics.find(topic) === undefined) return;
      if (offsets.query({ group, topic, queueId }) < 0) offsets.commit({ group, topic, queueId }, queueOffset);
    }
    if (fresh.length > 0) await offsetsConfirmed();
  }

  /** As Java: PopMessageProcessor.getInitOffset. A young queue is read whole, so a group misses nothing that was sent just before its start. */
  private async lastOffsetOf(topic: string, queueId: number): Promise<number> {
    const { config, store, firstMessageInMemory } = this.options;
    const last = Math.max(store.minQueueOffset(topic, queueId), store.maxQueueOffset(topic, queueId) - 1);
    const mayBeYoung = last > 0 && config.initPopOffsetByCheckMsgInMem && store.minQueueOffset(topic, queueId) === 0;
    return mayBeYoung && (await firstMessageInMemory(topic, queueId)) ? 0 : last;
  }

  private queueOrder(topic: TopicConfig, isByPriority: boolean): number[] {
    const { config, random } = this.options;
    if (!isByPriority) return queueIdsOf(topic, random.below(Math.max(1, topic.readQueueNums)));
    return config.priorityOrderAsc ? queueIdsOf(topic).reverse() : queueIdsOf(topic);
  }

  /**
   * Retries are not filtered: the subscription may have changed since they failed.
   * A name of version 1 can also belong to another pair of group and topic, or to the rival group, so each record has to show its owner.
   */
  private retriesOf(
    { group: { groupName: group }, topic: { topicName: topic }, retryTopics }: Admitted,
    retryFlag: 1 | 2,
    stopsAt?: MessageFilter['stopsAt'],
  ): Source[] {
    const { topics, groups, offsets } = this.options;
    const name = retryTopics[retryFlag === 1 ? 0 : 1];
    const config = topics.find(name);
    if (config === undefined) return [];
    const filter = { matches: undefined, matchesProperties: undefined, stopsAt };
    if (retryFlag === 2) return this.sourcesIn(group, name, queueIdsOf(config), { retryFlag, filter });
    const hasRival = hasRivalGroup(groups, group, topic);
    // With an offset there, the group has had retries before its rival was created.
    if (hasRival && offsets.ofTopic(group, name) === undefined) return [];
    const isOwn = (text: string) => {
      const owner = propertyOf(text, PropertyName.ORIGIN_GROUP);
      // Older releases of Apache name no owner.
      return owner === undefined ? !hasRival && (propertyOf(text, PropertyName.RETRY_TOPIC) ?? topic) === topic : owner === group;
    };
    return this.sourcesIn(group, name, queueIdsOf(config), { retryFlag, filter: { ...filter, matchesProperties: isOwn } });
  }

  private sourcesIn(
    group: string,
    topic: string,
    queueIds: readonly number[],
    { retryFlag, filter }: Pick<Source, 'retryFlag' | 'filter'>,
  ): Source[] {
    const rows = this.options.offsets.popRows.ofTopic(group, topic);
    return queueIds.map((queueId) => ({ group, topic, queueId, retryFlag, filter, row: rows?.get(queueId) }));
  }
}
