// A group's offset passes a failed message only after a broker has stored a copy: in a delay topic, a retry topic or the dead-letter topic. The
// copies stay stored, so one rule gives the state at the moment of a snapshot, however the message has moved since: a copy counts, unless the group
// had already passed the retry that came from it.
import {
  decodeReviveRecord,
  dlqTopic,
  firstRecordOf,
  type MessageExt,
  type MessageQueue,
  PropertyName,
  retryTopic,
  REVIVE_TOPIC_PREFIX,
  type ReviveRecord,
  SCHEDULE_TOPIC,
  TIMER_TOPIC,
} from '../../../protocol/index.js';
import { isNoPermission } from '../../errors.js';
import type { ReceivedMessage } from '../../message-types.js';
import { messageIdOf, propertyIn } from '../../received-message.js';
import { REDRIVEN_FROM } from '../../reserved-names.js';
import type { AdminCall, AdminCallLimits } from '../admin-call.js';
import type { BrokerAddress } from '../cluster-result.js';
import type { StoreReader, TopicQueue } from '../store-reader.js';

/** `waiting` is a popped message that Apache's broker has delivered, and that is not acknowledged. */
export type Fate = 'retrying' | 'dead' | 'waiting';

export type PassedMessage = Pick<ReceivedMessage, 'messageId' | 'queue' | 'queueOffset' | 'storeTimestamp'>;

interface Site extends BrokerAddress {
  readonly retryTopics: readonly string[];
  /** The queues in which Apache logs popped messages, as they were at the snapshot. */
  readonly leaseLogs: readonly TopicQueue[];
}

interface FateSource {
  readonly call: AdminCall;
  readonly store: StoreReader;
  readonly group: string;
  readonly pops: boolean;
  readonly limits: AdminCallLimits;
  isPassed(copy: Pick<PassedMessage, 'queue' | 'queueOffset'>): boolean;
  atEachBroker(subject: string, read: (site: Site) => Promise<void>): Promise<void>;
}

/** A copy can be stored by another broker than its message, whose clock may be behind. */
const CLOCK_DIFFERENCE_MS = 5 * 60_000;

/** Returns the fates by message id. A message without one has been consumed or skipped. */
export async function fatesOf(messages: readonly PassedMessage[], source: FateSource): Promise<ReadonlyMap<string, Fate>> {
  const search = new FateSearch(messages, source);
  const { group } = source;
  await source.atEachBroker(`the retries of ${group}`, (site) => search.readRetries(site));
  await source.atEachBroker(`the dead letters of ${group}`, (site) => search.readDeadLetters(site));
  await source.atEachBroker(`the delayed retries of ${group}`, (site) => search.readDelayed(site));
  await source.atEachBroker(`the messages that ${group} has in flight`, (site) => search.readLeases(site));
  return search.fates;
}

class FateSearch {
  readonly fates = new Map<string, Fate>();
  /** The ids of the messages whose fate is not known yet. */
  private readonly open = new Set<string>();
  /** The ids of the messages and of their passed retries, by place. */
  private readonly places = new Map<string, string>();
  /** The physical offset of the last passed retry, by broker and message id. */
  private readonly lastRetries = new Map<string, number>();
  /** The places of the dead letters whose resent copy the group had passed. */
  private readonly resent = new Set<string>();
  private readonly begin: number;

  constructor(
    messages: readonly PassedMessage[],
    private readonly source: FateSource,
  ) {
    for (const { messageId, queue, queueOffset } of messages) {
      this.open.add(messageId);
      if (source.pops) this.places.set(this.placeOf(queue, queueOffset), messageId);
    }
    const firstMs = messages.reduce((first, { storeTimestamp }) => Math.min(first, storeTimestamp), Number.MAX_SAFE_INTEGER);
    this.begin = Math.max(0, firstMs - CLOCK_DIFFERENCE_MS);
  }

  async readRetries(site: Site): Promise<void> {
    const { call, group, pops } = this.source;
    const owner = call.nameInCluster(group);
    for (const topic of site.retryTopics) {
      // The POP retry topic `%RETRY%a_b` can also be the ordinary retry topic of a group `a_b`.
      const isOwn = (copy: MessageExt) =>
        topic === retryTopic(group) || (propertyIn(copy, PropertyName.ORIGIN_GROUP) ?? (pops && owner)) === owner;
      await this.scan(site, topic, (copy, queue) => {
        const id = this.idOf(copy);
        if (id === undefined || !isOwn(copy)) return;
        if (!this.source.isPassed({ queue, queueOffset: copy.queueOffset })) return this.settle(id, 'retrying');
        const key = `${site.brokerName} ${id}`;
        this.lastRetries.set(key, Math.max(copy.physicalOffset, this.lastRetries.get(key) ?? 0));
        if (pops) this.places.set(this.placeOf(queue, copy.queueOffset), id);
        const letter = propertyIn(copy, REDRIVEN_FROM);
        if (letter !== undefined) this.resent.add(letter.slice(letter.indexOf('@') + 1));
      });
    }
  }

  async readDeadLetters(site: Site): Promise<void> {
    // By the first record of each letter. The broker may have copied it forward, and only its last copy can have been resent.
    const unresent = new Map<number, string>();
    await this.scan(site, dlqTopic(this.source.group), (letter, { brokerName, queueId }) => {
      const id = this.idOf(letter);
      if (id === undefined) return;
      const first = firstRecordOf(letter).physicalOffset;
      if (this.resent.has(`${brokerName}:${queueId}:${letter.queueOffset}`)) unresent.delete(first);
      else unresent.set(first, id);
    });
    for (const id of unresent.values()) this.settle(id, 'dead');
  }

  async readDelayed(site: Site): Promise<void> {
    const { call, store, group, limits } = this.source;
    const destinations = [retryTopic(group), dlqTopic(group)].map((topic) => call.nameInCluster(topic));
    const visit = (copy: MessageExt) => {
      const id = destinations.includes(propertyIn(copy, PropertyName.REAL_TOPIC) ?? '') ? this.idOf(copy) : undefined;
      if (id !== undefined && this.isLatest(site, id, copy)) this.settle(id, 'retrying');
    };
    for (const topic of [SCHEDULE_TOPIC, TIMER_TOPIC])
      await this.scan(site, topic, visit).catch(async (error: unknown) => {
        if (!isNoPermission(error)) throw error;
        // These topics have the messages of all users. Our broker lets a user without the permission look up the retries of its own groups.
        for (const id of this.open) (await store.withId(site.address, topic, id, limits)).forEach(visit);
      });
  }

  async readLeases(site: Site): Promise<void> {
    const [leases, acknowledged] = [new Map<string, string>(), new Set<string>()];
    const visit = (record: MessageExt, queue: MessageQueue) => {
      if (!(propertyIn(record, PropertyName.REAL_TOPIC) ?? queue.topic).startsWith(REVIVE_TOPIC_PREFIX)) return;
      const entry = decodeReviveRecord(propertyIn(record, PropertyName.TAGS), record.body);
      if (entry === undefined) return;
      const log = site.leaseLogs.find((one) => one.queue.topic === queue.topic && one.queue.queueId === queue.queueId);
      for (const [lease, id] of this.leasesIn(site, entry)) {
        if (entry.kind === 'checkpoint' && this.isLatest(site, id, record)) leases.set(lease, id);
        // The key of a message that was acknowledged after the snapshot may have been read too early.
        if (entry.kind === 'ack' && record.queueOffset < (log?.maxOffset ?? 0)) acknowledged.add(lease);
      }
    };
    for (const topic of new Set(site.leaseLogs.map(({ queue }) => queue.topic))) await this.scan(site, topic, visit);
    for (const [lease, id] of leases) if (!acknowledged.has(lease)) this.settle(id, 'waiting');
  }

  /** Returns the deliveries of the wanted messages to which a record refers, each with its message id. */
  private leasesIn({ brokerName }: Site, { key, queueOffsets }: ReviveRecord): (readonly [lease: string, id: string])[] {
    const [owner, topic = '', queueId] = key.split(' ');
    if (owner !== this.source.call.nameInCluster(this.source.group)) return [];
    return queueOffsets.flatMap((queueOffset) => {
      const id = this.places.get(this.placeOf({ topic, brokerName, queueId: Number(queueId) }, queueOffset));
      return id === undefined ? [] : [[`${key} ${queueOffset}`, id] as const];
    });
  }

  /** Visits what a broker has stored in a topic since the first of the messages, until every fate is known. */
  private async scan({ address }: Site, topic: string, visit: (record: MessageExt, queue: MessageQueue) => void): Promise<void> {
    const { store, limits } = this.source;
    for (const stored of this.open.size === 0 ? [] : await store.queues(address, topic, limits)) {
      for await (const page of store.pages(await store.rangeInPeriod(address, stored, { ...limits, begin: this.begin }), limits)) {
        for (const record of page) visit(record, stored.queue);
        if (this.open.size === 0) return;
      }
    }
  }

  /** A message without UNIQ_KEY is known by its offset id, which its copies have in ORIGIN_MESSAGE_ID. */
  private idOf(copy: MessageExt): string | undefined {
    return [messageIdOf(copy), propertyIn(copy, PropertyName.ORIGIN_MESSAGE_ID)].find((id) => id !== undefined && this.open.has(id));
  }

  /** A delayed retry is delivered by the broker that stores it, so the two have offsets in one log. */
  private isLatest({ brokerName }: Site, id: string, { physicalOffset }: MessageExt): boolean {
    return physicalOffset > (this.lastRetries.get(`${brokerName} ${id}`) ?? -1);
  }

  private placeOf({ topic, brokerName, queueId }: MessageQueue, queueOffset: number): string {
    return `${brokerName} ${this.source.call.nameInCluster(topic)} ${queueId} ${queueOffset}`;
  }

  private settle(id: string | undefined, fate: Fate): void {
    if (id !== undefined && this.open.delete(id)) this.fates.set(id, fate);
  }
}
