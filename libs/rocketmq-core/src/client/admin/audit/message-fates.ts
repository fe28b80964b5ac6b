// A group's offset passes a failed message only after a broker has stored a copy: in a delay topic, a retry topic or the dead-letter topic. The
// copies stay stored, so one rule gives the state at the moment of a snapshot, however the message has moved since: a copy counts, unless the group
// had already passed the retry that came from it. A dead letter's retry is its resent copy, which can also be in the original topic.
import { OperationFailed } from '../../../base/index.js';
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
import { findUnindexed } from '../notices.js';
import type { QueueRange, StoreReader, TopicQueue } from '../store-reader.js';
import { SparseScan } from './sparse-scan.js';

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
  readonly scans: SharedScans;
  isPassed(copy: Pick<PassedMessage, 'queue' | 'queueOffset'>): boolean;
  atEachBroker(subject: string, read: (site: Site) => Promise<void>): Promise<void>;
}

/** A dead letter with all of its records, since the broker may have copied it forward. */
interface Letter {
  readonly site: Site;
  readonly places: string[];
  readonly physicalOffset: number;
  readonly storeTimestamp: number;
  /** Set if the letter came from a resent copy of an earlier one. */
  readonly redrivenFrom: string | undefined;
}

type SharedScans = Readonly<Record<'delayed' | 'leases' | 'resent', SparseScan>>;

const isLeaseRecord = (record: MessageExt): boolean =>
  (propertyIn(record, PropertyName.REAL_TOPIC) ?? record.topic).startsWith(REVIVE_TOPIC_PREFIX);

const leaseRecordOf = (record: MessageExt): ReviveRecord | undefined =>
  isLeaseRecord(record) ? decodeReviveRecord(propertyIn(record, PropertyName.TAGS), record.body) : undefined;

const isDelayedCopy = (record: MessageExt, owner: string): boolean =>
  [retryTopic(owner), dlqTopic(owner)].includes(propertyIn(record, PropertyName.REAL_TOPIC) ?? '');

/** The scans of the topics that consist mostly of other records than a group's copies. All searches of an audit share them. */
export function sharedScans(store: StoreReader, owner: string, limits: AdminCallLimits): SharedScans {
  return {
    delayed: new SparseScan(store, limits, (record) => isDelayedCopy(record, owner)),
    leases: new SparseScan(store, limits, (record) => leaseRecordOf(record)?.key.startsWith(`${owner} `) === true),
    resent: new SparseScan(store, limits, (record) => propertyIn(record, REDRIVEN_FROM) !== undefined),
  };
}

const DELAY_TOPICS = [SCHEDULE_TOPIC, TIMER_TOPIC] as const;

/** A copy can be stored by another broker than its message, whose clock may be behind. */
const CLOCK_DIFFERENCE_MS = 5 * 60_000;

function beginOf(records: readonly { readonly storeTimestamp: number }[]): number {
  const firstMs = records.reduce((first, { storeTimestamp }) => Math.min(first, storeTimestamp), Number.MAX_SAFE_INTEGER);
  return Math.max(0, firstMs - CLOCK_DIFFERENCE_MS);
}

const letterPlaceIn = (redrivenFrom: string): string => redrivenFrom.slice(redrivenFrom.indexOf('@') + 1);

/** A message that another group has resent to the topic names a place among the letters of that group. */
export const namesLetterOf = (redrivenFrom: string, group: string, call: AdminCall): boolean =>
  [group, call.nameInCluster(group)].some((name) => redrivenFrom.startsWith(`${dlqTopic(name)}@`));

/** Returns the fates by message id. A message without one has been consumed or skipped. */
export async function fatesOf(messages: readonly PassedMessage[], source: FateSource): Promise<ReadonlyMap<string, Fate>> {
  const search = new FateSearch(messages, source);
  const { group } = source;
  await source.atEachBroker(`the retries of ${group}`, (site) => search.readRetries(site));
  await source.atEachBroker(`the dead letters of ${group}`, (site) => search.readDeadLetters(site));
  await source.atEachBroker(`the resent dead letters of ${group}`, (site) => search.readResent(site));
  search.settleLetters();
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
  /** By message id. */
  private readonly letters = new Map<string, Letter[]>();
  private readonly topics = new Set<string>();
  private readonly begin: number;

  constructor(
    messages: readonly PassedMessage[],
    private readonly source: FateSource,
  ) {
    for (const { messageId, queue, queueOffset } of messages) {
      this.open.add(messageId);
      this.topics.add(queue.topic);
      if (source.pops) this.places.set(this.placeOf(queue, queueOffset), messageId);
    }
    this.begin = beginOf(messages);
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
        this.notePassed(site, id, copy);
        if (pops) this.places.set(this.placeOf(queue, copy.queueOffset), id);
        const from = propertyIn(copy, REDRIVEN_FROM) ?? '';
        if (namesLetterOf(from, group, call)) this.resent.add(letterPlaceIn(from));
      });
    }
  }

  async readDeadLetters(site: Site): Promise<void> {
    await this.scan(site, dlqTopic(this.source.group), (record, { brokerName, queueId }) => {
      const id = this.idOf(record);
      if (id === undefined) return;
      const { physicalOffset, storeTimestamp } = firstRecordOf(record);
      const place = `${brokerName}:${queueId}:${record.queueOffset}`;
      const letters = this.letters.get(id) ?? [];
      const known = letters.find((letter) => letter.site.brokerName === brokerName && letter.physicalOffset === physicalOffset);
      if (known !== undefined) return void known.places.push(place);
      const letter = { site, places: [place], physicalOffset, storeTimestamp, redrivenFrom: propertyIn(record, REDRIVEN_FROM) };
      this.letters.set(id, [...letters, letter]);
    });
  }

  /** Finds the letters that were resent to their topic. The group also receives a copy that was made from the letter of another group. */
  async readResent(site: Site): Promise<void> {
    const { call, group, pops, scans } = this.source;
    const unresent = [...this.letters.values()].flat().filter((letter) => !this.isResent(letter));
    if (unresent.length === 0) return;
    const visit = (copy: MessageExt, queue: MessageQueue) => {
      const [id, from = ''] = [this.idOf(copy), propertyIn(copy, REDRIVEN_FROM)];
      if (id === undefined) return;
      const isOwn = namesLetterOf(from, group, call);
      const isBefore = (letter: Letter) =>
        (isOwn && letter.places.includes(letterPlaceIn(from))) ||
        (letter.storeTimestamp < copy.storeTimestamp && letter.redrivenFrom !== from);
      const earlier = this.letters.get(id)?.filter(isBefore) ?? [];
      if (earlier.length > 0 && !this.source.isPassed({ queue, queueOffset: copy.queueOffset })) return this.settle(id, 'retrying');
      for (const place of earlier.flatMap(({ places }) => places)) this.resent.add(place);
      if (pops) this.places.set(this.placeOf(queue, copy.queueOffset), id);
    };
    for (const topic of this.topics) await this.scan(site, topic, visit, { shared: scans.resent, begin: beginOf(unresent) });
  }

  settleLetters(): void {
    for (const [id, letters] of this.letters)
      for (const letter of letters) {
        if (this.isResent(letter)) this.notePassed(letter.site, id, letter);
        else this.settle(id, 'dead');
      }
  }

  async readDelayed(site: Site): Promise<void> {
    const { call, store, group, limits, scans } = this.source;
    const visit = (copy: MessageExt) => {
      const id = this.idOf(copy);
      if (id !== undefined && this.isLatest(site, id, copy)) this.settle(id, 'retrying');
    };
    for (const topic of DELAY_TOPICS)
      await this.scan(site, topic, visit, { shared: scans.delayed }).catch(async (error: unknown) => {
        if (!isNoPermission(error)) throw error;
        // These topics have the messages of all users. Our broker lets a user without the permission look up the retries of its own groups.
        for (const id of this.open) {
          const { records, notices } = await store.copies(site.address, topic, id, limits);
          const unindexed = findUnindexed(notices, site.address);
          if (unindexed !== undefined)
            throw new OperationFailed(
              'refused',
              `${unindexed.message}: turn the index on, or grant Sub and Get on ${DELAY_TOPICS.join(' and ')}`,
            );
          records.filter((record) => isDelayedCopy(record, call.nameInCluster(group))).forEach(visit);
        }
      });
  }

  async readLeases(site: Site): Promise<void> {
    const [leases, acknowledged] = [new Map<string, string>(), new Set<string>()];
    const visit = (record: MessageExt, queue: MessageQueue) => {
      const entry = leaseRecordOf(record);
      if (entry === undefined) return;
      const log = site.leaseLogs.find((one) => one.queue.topic === queue.topic && one.queue.queueId === queue.queueId);
      for (const [lease, id] of this.leasesIn(site, entry)) {
        if (entry.kind === 'checkpoint' && this.isLatest(site, id, record)) leases.set(lease, id);
        // The key of a message that was acknowledged after the snapshot may have been read too early.
        if (entry.kind === 'ack' && record.queueOffset < (log?.maxOffset ?? 0)) acknowledged.add(lease);
      }
    };
    for (const topic of new Set(site.leaseLogs.map(({ queue }) => queue.topic)))
      await this.scan(site, topic, visit, { shared: this.source.scans.leases });
    for (const [lease, id] of leases) if (!acknowledged.has(lease)) this.settle(id, 'waiting');
  }

  /** Returns the deliveries of the wanted messages to which a record refers, each with its message id. */
  private leasesIn({ brokerName }: Site, { key, queueOffsets }: ReviveRecord): (readonly [lease: string, id: string])[] {
    const [, topic = '', queueId] = key.split(' ');
    return queueOffsets.flatMap((queueOffset) => {
      const id = this.places.get(this.placeOf({ topic, brokerName, queueId: Number(queueId) }, queueOffset));
      return id === undefined ? [] : [[`${key} ${queueOffset}`, id] as const];
    });
  }

  /** Visits what a broker has stored in a topic since the first of the messages, until every fate is known. */
  private async scan(
    { address }: Site,
    topic: string,
    visit: (record: MessageExt, queue: MessageQueue) => void,
    { shared, begin = this.begin }: { readonly shared?: SparseScan; readonly begin?: number } = {},
  ): Promise<void> {
    const { store, limits } = this.source;
    for (const stored of this.open.size === 0 ? [] : await store.queues(address, topic, limits)) {
      if (this.open.size === 0) return;
      const range = await store.rangeInPeriod(address, stored, { ...limits, begin });
      const visitHere = (record: MessageExt) => visit(record, stored.queue);
      await (shared?.scan(range, visitHere) ?? this.scanWhileOpen(range, visitHere));
    }
  }

  private async scanWhileOpen(range: QueueRange, visit: (record: MessageExt) => void): Promise<void> {
    for await (const page of this.source.store.pages(range, this.source.limits)) {
      for (const record of page) visit(record);
      if (this.open.size === 0) return;
    }
  }

  private isResent({ places }: Letter): boolean {
    return places.some((place) => this.resent.has(place));
  }

  private notePassed({ brokerName }: Site, id: string, { physicalOffset }: Pick<MessageExt, 'physicalOffset'>): void {
    const key = `${brokerName} ${id}`;
    this.lastRetries.set(key, Math.max(physicalOffset, this.lastRetries.get(key) ?? 0));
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
