import {
  decodeRecord,
  formatHost,
  type HostAddress,
  inspectRecord,
  type MessageExt,
  type MessageQueue,
  parseHost,
  parseOffsetMessageId,
  PropertyName,
  ResponseCode,
  SCHEDULE_TOPIC,
  TIMER_TOPIC,
  TRANS_HALF_TOPIC,
  ViewMessageById,
} from '../../protocol/index.js';
import { ranged } from '../config/ranges.js';
import { InvalidInput, isNoPermission } from '../errors.js';
import { inputText, topicName } from '../input-text.js';
import type { ReceivedMessage } from '../message-types.js';
import { withoutNamespace } from '../namespace/record-names.js';
import { type MessageCriteria, messageTest, periodOf, type StorePeriod } from '../reading/message-criteria.js';
import { lazyMessage, storedMessage } from '../received-message.js';
import { type AdminCall, type AdminCallLimits, noBroker } from './admin-call.js';
import { acrossBrokers, type BrokerAddress, type ClusterResult, mapConcurrently, unlessRefusedWith } from './cluster-result.js';
import type { BrokerNode, ClusterAdmin } from './cluster.js';
import { consumptionOf, type MessageConsumption } from './consumption.js';
import type { GroupAdmin } from './groups.js';
import { type MessagePage, MessageScan, newestFirst, pageLimit, type ScanOptions } from './message-scan.js';
import { deniedNotice, noticesOf, type ResultNotice, truncatedNotice, type WithNotices } from './notices.js';
import type { StoreReader } from './store-reader.js';
import { TopicSearch } from './topic-search.js';

export interface BrowseOptions extends ScanOptions, MessageCriteria {
  /** Only this queue. */
  readonly queue?: Omit<MessageQueue, 'topic'> | undefined;
}

export interface LookupOptions extends AdminCallLimits {
  /** Keeps compressed bodies as they are stored, and decompresses one at each access. @internal */
  readonly lazyBodies?: boolean;
}

export interface KeyQuery extends LookupOptions, StorePeriod {
  /** Most messages, 1 to 1024; default 64. A broker returns at most its `maxMsgsNumBatch`, 64 by default. */
  readonly limit?: number | undefined;
}

/** The index stores times in whole seconds. */
const INDEX_PRECISION_MS = 1000;

interface ReadOptions extends LookupOptions {
  /** 1 to 1024, and 32 by default. The broker may return fewer messages. */
  readonly limit?: number | undefined;
  /** Pulls as this group, which the broker may create. */
  readonly group?: string | undefined;
  /** An expression such as `paid || shipped`. The broker passes over other messages, so a page may be empty although `nextOffset` advances. */
  readonly tags?: string | undefined;
}

/**
 * Finds stored messages. Pulls as the group TOOLS_CONSUMER, creates no group and moves no offset. A body that cannot be decompressed is returned as it
 * is stored. Every method throws InvalidInput and OperationFailed.
 */
export class MessageAdmin {
  constructor(
    private readonly call: AdminCall,
    private readonly store: StoreReader,
    private readonly admin: { readonly cluster: ClusterAdmin; readonly groups: GroupAdmin },
  ) {}

  /** Scans the queues of a topic, newest message first. An unknown topic has no messages. */
  async browse(topic: string, options: BrowseOptions = {}): Promise<MessagePage<ReceivedMessage>> {
    const scan = new MessageScan<ReceivedMessage>(this.store, options);
    const matches = messageTest(options);
    const select = (message: ReceivedMessage) => (matches(message) ? message : undefined);
    const { queue: only } = options;
    const ranges = await this.call.across(
      { topic: topicName('topic', topic), brokerName: only?.brokerName },
      options,
      async ({ address }) => {
        const queues = (await this.store.queues(address, topic, options)).filter(({ queue }) => !only || queue.queueId === only.queueId);
        return mapConcurrently(queues, async (queue) => ({ ...(await this.store.rangeInPeriod(address, queue, options)), select }));
      },
    );
    return scan.run(ranges);
  }

  /** The messages with a business key, newest first, from the index of each broker. As Java: mqadmin queryMsgByKey. */
  async byKey(topic: string, key: string, options: KeyQuery = {}): Promise<ClusterResult<ReceivedMessage>> {
    const { begin, end } = periodOf(options);
    const maxNum = pageLimit(options.limit ?? 64);
    const query = { topic, key: inputText('key', key), maxNum, beginTimestamp: Math.max(0, begin - INDEX_PRECISION_MS), endTimestamp: end };
    const notices: ResultNotice[] = [];
    const found = await this.gather(topic, options, async (address) => {
      const indexed = await this.store.withKey(address, query, options);
      notices.push(...indexed.notices);
      return indexed.records.filter(({ storeTimestamp }) => storeTimestamp >= begin && storeTimestamp <= end);
    });
    return resultOf(found, options, maxNum, notices);
  }

  /**
   * Finds the messages of a topic whose `NEST_ROOT_ID` property is `rootId`, newest first. Messages that were stored before `completeSince` may be
   * missing. That time is Infinity if a broker does not index the property, or has more matches than it returns.
   */
  async byRoot(
    topic: string,
    rootId: string,
    limits: LookupOptions = {},
  ): Promise<ClusterResult<ReceivedMessage> & { readonly completeSince: number }> {
    const id = inputText('rootId', rootId);
    let completeSince = 0;
    const found = await this.gather(topic, limits, async (address) => {
      const indexed = await this.store.withRoot(address, topic, id, limits);
      completeSince = Math.max(completeSince, indexed.completeSince);
      return indexed.records;
    });
    return { ...resultOf(found, limits), completeSince };
  }

  /**
   * Finds a message by its `offsetMessageId`, or all its copies in `topic` by its `messageId`. A delayed or transactional message that has not reached
   * the topic is returned from the system topic that `queue` names. Connects only to brokers that the name servers list, whatever host the id contains.
   */
  async byId(
    id: string,
    { topic, ...limits }: LookupOptions & { readonly topic?: string | undefined } = {},
  ): Promise<ClusterResult<ReceivedMessage>> {
    const text = inputText('id', id);
    const byOffset = await this.byOffsetId(text, topic, limits);
    // Both kinds of id have the same length, so a messageId may look like an offset id.
    if (byOffset !== undefined && (byOffset.items.length + byOffset.failures.length > 0 || topic === undefined))
      return resultOf(byOffset, limits);
    if (topic === undefined)
      throw new InvalidInput('topic', 'a topic is required to find this message, because the id is not an offset message id');
    const notices: ResultNotice[] = [];
    const found = await this.gather(topic, limits, async (address) => {
      const { records, notices: own } = await this.store.copies(address, topic, text, limits);
      notices.push(...own);
      return records.length > 0 ? records : this.heldBack(address, { topic, id: text, notices }, limits);
    });
    return resultOf(found, limits, Infinity, found.items.length === 0 ? notices : notices.filter(({ kind }) => kind !== 'denied'));
  }

  /**
   * Finds messages by an id or a business key in any of the topics, newest first. Takes two requests for each topic and broker, and keeps at most
   * 128 MiB of stored messages. A notice counts the topics that the user may not read.
   * @param options `withDelayed` also finds the delayed messages that wait for these topics. Their `queue` names a system topic
   */
  async find(
    idOrKey: string,
    topics: readonly string[],
    { limit = 64, withDelayed, ...limits }: LookupOptions & Pick<KeyQuery, 'limit'> & { readonly withDelayed?: boolean } = {},
  ): Promise<ClusterResult<ReceivedMessage>> {
    const key = inputText('idOrKey', idOrKey);
    const search = new TopicSearch(this.call, this.store, { key, topics: [...new Set(topics)], limit: pageLimit(limit) }, limits);
    const byOffset = await this.byOffsetId(key, undefined, limits);
    if (byOffset !== undefined && byOffset.items.length > 0) return resultOf(byOffset, limits);
    const asked = new Set<string>();
    const found = await this.call.across(
      {},
      limits,
      hitsOf(async (address) => {
        asked.add(address);
        // In this order, a message that is delivered meanwhile cannot be missed.
        const delayed = withDelayed === true ? await search.delayed(address) : [];
        return [...delayed, ...(await search.stored(address))];
      }),
    );
    if (asked.size === 0) throw noBroker();
    // An offset id can also name a message outside the topics.
    const isIdDenied = found.items.length === 0 && byOffset?.failures.some(({ error }) => isNoPermission(error)) === true;
    const denied = deniedNotice('topic', search.deniedTopics.size || Number(isIdDenied));
    return resultOf(found, limits, limit, [denied, search.isDelayDenied && heldBackDenied, ...search.notices]);
  }

  /** @returns undefined when the queue has no message at the offset @throws CallRefused */
  async at(queue: MessageQueue, queueOffset: number, limits: AdminCallLimits = {}): Promise<ReceivedMessage | undefined> {
    const { messages } = await this.read(queue, queueOffset, { ...limits, limit: 1 });
    return messages.find((message) => message.queueOffset === queueOffset);
  }

  /**
   * Reads a queue forwards with one request. For an offset outside the queue there are no messages, and `nextOffset` is a valid one.
   * @throws CallRefused
   */
  async read(
    queue: MessageQueue,
    queueOffset: number,
    { limit, group, tags, ...limits }: ReadOptions = {},
  ): Promise<{ readonly messages: readonly ReceivedMessage[]; readonly nextOffset: number }> {
    const place = {
      group,
      tags,
      queue,
      queueOffset: ranged('queueOffset', queueOffset, 0, [0, Number.MAX_SAFE_INTEGER]),
      countMax: pageLimit(limit),
    };
    const { messages, nextOffset } = await this.call.read(await this.call.readerOf(queue.brokerName, limits), place, limits);
    return { messages: messages.map((record) => messageOf({ record, queue }, limits)), nextOffset };
  }

  /** What each group of the topic did with a message, sorted by group. A notice counts the groups that the user may not read. @throws CallRefused */
  async consumption(message: ReceivedMessage, limits: AdminCallLimits = {}): Promise<readonly MessageConsumption[] & WithNotices> {
    const { call, store, admin } = this;
    const address = await call.readerOf(message.queue.brokerName, limits);
    return consumptionOf(message, { call, store, groups: admin.groups, address, limits });
  }

  private gather(
    topic: string,
    limits: AdminCallLimits,
    find: (address: string) => Promise<readonly MessageExt[]>,
  ): Promise<ClusterResult<Hit>> {
    return this.call.across({ topic: topicName('topic', topic) }, limits, hitsOf(find));
  }

  /** @returns undefined when the text is not an offset id */
  private async byOffsetId(id: string, topic: string | undefined, limits: AdminCallLimits): Promise<ClusterResult<Hit> | undefined> {
    const parsed = parseOffsetMessageId(id);
    if (parsed === undefined) return undefined;
    const { host, physicalOffset } = parsed;
    const brokers = possibleOwners(await this.admin.cluster.brokers(limits), host);
    const header = { offset: physicalOffset, topic: topic ?? '' };
    const read = async (address: string) => {
      const answer = await unlessRefusedWith(ResponseCode.SYSTEM_ERROR, this.call.broker(address, ViewMessageById, header, limits));
      // Apache returns the bytes at the offset, also when no record starts there.
      if (answer?.body === undefined || inspectRecord(answer.body, 0, { physicalOffset, checkCrc: false }).kind !== 'record') return [];
      const record = withoutNamespace(decodeRecord(answer.body), this.call.namespace);
      return formatHost(record.storeHost) === formatHost(host) ? [record] : [];
    };
    return acrossBrokers(brokers, hitsOf(read));
  }

  /** The newest record of a message in the system topics that the user may read. */
  private async heldBack(
    address: string,
    { topic, id, notices }: { readonly topic: string; readonly id: string; readonly notices: ResultNotice[] },
    limits: AdminCallLimits,
  ): Promise<readonly MessageExt[]> {
    const found = await mapConcurrently([SCHEDULE_TOPIC, TIMER_TOPIC, TRANS_HALF_TOPIC], (system) =>
      unlessRefusedWith(ResponseCode.NO_PERMISSION, this.store.withId(address, system, id, limits)),
    );
    if (found.includes(undefined)) notices.push(heldBackDenied);
    const isWanted = ({ properties }: MessageExt) =>
      properties.get(PropertyName.REAL_TOPIC) === this.call.nameInCluster(topic) && !properties.has(PropertyName.TIMER_DEL_UNIQKEY);
    const records = found.flatMap((copies = []) => copies.filter(isWanted));
    return records.sort(newestFirst).slice(0, 1);
  }
}

/**
 * The broker with the host of an offset id. Without one, those that may be it or have taken its place: a broker that is registered by a host name, the
 * slave of a set without a master, or the only set. Other brokers are spared, because Apache takes any four bytes at the offset for the size of its answer.
 */
function possibleOwners(brokers: readonly BrokerNode[], host: HostAddress): readonly BrokerNode[] {
  const named = brokers.filter(({ address }) => address === formatHost(host));
  if (named.length > 0) return named;
  const firstOfSets = brokers.filter(({ brokerName }, index) => brokers[index - 1]?.brokerName !== brokerName);
  const mayBeHost = (address: string) => parseHost(address) === undefined && address.endsWith(`:${host.port}`);
  return firstOfSets.filter(({ role, address }) => firstOfSets.length === 1 || role === 'slave' || mayBeHost(address));
}

/** A record whose body has not been decompressed yet. */
interface Hit {
  readonly record: MessageExt;
  readonly queue: MessageQueue;
}

const hitsOf =
  (find: (address: string) => Promise<readonly MessageExt[]>) =>
  async ({ brokerName, address }: BrokerAddress): Promise<Hit[]> =>
    (await find(address)).map((record) => ({ record, queue: { topic: record.topic, brokerName, queueId: record.queueId } }));

const messageOf = ({ record, queue }: Hit, { lazyBodies }: LookupOptions): ReceivedMessage =>
  lazyBodies === true ? lazyMessage(record, queue) : storedMessage(record, queue);

/** The newest `limit` messages. */
function resultOf(
  found: ClusterResult<Hit>,
  options: LookupOptions,
  limit = Infinity,
  notices: readonly (ResultNotice | false)[] = [],
): ClusterResult<ReceivedMessage> {
  const hits = [...found.items].sort((a, b) => newestFirst(a.record, b.record)).slice(0, limit);
  return {
    items: hits.map((hit) => messageOf(hit, options)),
    failures: found.failures,
    ...noticesOf(found.notices, ...notices, found.items.length > limit && truncatedNotice),
  };
}

const heldBackDenied: ResultNotice = {
  kind: 'denied',
  source: 'system topics',
  message: 'messages that wait for a delay or a transaction may be missing, because you may not read the system topics that hold them',
};
