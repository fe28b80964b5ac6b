import { MIB } from '../../base/index.js';
import { type MessageExt, PropertyName, ResponseCode, SCHEDULE_TOPIC, TIMER_TOPIC } from '../../protocol/index.js';
import { messageIdOf } from '../received-message.js';
import type { AdminCall, AdminCallLimits } from './admin-call.js';
import { mapConcurrently, unlessRefusedWith } from './cluster-result.js';
import { newestFirst } from './message-scan.js';
import { type ResultNotice, truncatedNotice } from './notices.js';
import { distinctBy, sumOf } from './rows.js';
import type { StoreReader } from './store-reader.js';

/** Most bytes of stored records that one search keeps. Without this limit, each topic and broker could add 12 MiB. */
const BYTES_MAX = 128 * MIB;

/** One search for an id or a key in the indexes of many topics. It records what it has left out on any broker. */
export class TopicSearch {
  readonly deniedTopics = new Set<string>();
  isDelayDenied = false;
  readonly notices = new Set<ResultNotice>();
  private bytes = 0;

  constructor(
    private readonly call: AdminCall,
    private readonly store: StoreReader,
    private readonly query: { readonly key: string; readonly topics: readonly string[]; readonly limit: number },
    private readonly limits: AdminCallLimits,
  ) {}

  /** The matches in the topics. A broker that has given more than `limit` of them is not asked again. */
  async stored(address: string): Promise<MessageExt[]> {
    const found: MessageExt[] = [];
    await mapConcurrently(this.query.topics, async (topic) => {
      if (found.length > this.query.limit) return;
      const records = await this.matches(address, topic);
      if (records === undefined) this.deniedTopics.add(topic);
      found.push(...(records ?? []));
    });
    return found;
  }

  /** The matches that still wait for their delivery to one of the topics. */
  async delayed(address: string): Promise<MessageExt[]> {
    const lists = await mapConcurrently([SCHEDULE_TOPIC, TIMER_TOPIC], (topic) => this.matches(address, topic));
    this.isDelayDenied ||= lists.includes(undefined);
    const topics = new Map(this.query.topics.map((topic) => [this.call.nameInCluster(topic), topic]));
    const destinationOf = ({ properties }: MessageExt) => topics.get(properties.get(PropertyName.REAL_TOPIC) ?? '');
    // The timer stores a message again if it waits longer than the wheel covers.
    const records = lists.flatMap((list = []) => list.filter(destinationOf)).sort(newestFirst);
    const waiting = await mapConcurrently(distinctBy(records, messageIdOf), async (record) =>
      (await this.isWaiting(address, record, destinationOf(record) ?? '')) ? [record] : [],
    );
    return waiting.flat();
  }

  /** The record stays in its delay topic after a delivery or a recall. It must not reveal a message of a topic that the user may not read. */
  private async isWaiting(address: string, record: MessageExt, destination: string): Promise<boolean> {
    const copiesIn = (topic: string) =>
      unlessRefusedWith(ResponseCode.NO_PERMISSION, this.store.withId(address, topic, messageIdOf(record), this.limits));
    const delivered = await copiesIn(destination);
    if (delivered === undefined || delivered.some(({ physicalOffset }) => physicalOffset > record.physicalOffset)) return false;
    const timers = record.topic === TIMER_TOPIC ? await copiesIn(TIMER_TOPIC) : [];
    return timers?.some(({ properties }) => properties.has(PropertyName.TIMER_DEL_UNIQKEY)) === false;
  }

  /** @returns undefined if the user may not read the topic */
  private async matches(address: string, topic: string): Promise<MessageExt[] | undefined> {
    const { store, limits } = this;
    const { key, limit } = this.query;
    const query = { topic, key, maxNum: limit, beginTimestamp: 0, endTimestamp: Number.MAX_SAFE_INTEGER };
    const both = Promise.all([store.copies(address, topic, key, limits), store.withKey(address, query, limits)]);
    const results = await unlessRefusedWith(ResponseCode.NO_PERMISSION, both);
    if (results === undefined) return undefined;
    const records = distinctBy(
      results.flatMap((result) => result.records),
      ({ physicalOffset }) => String(physicalOffset),
    );
    const bytes = sumOf(records, ({ storeSize }) => storeSize);
    const fits = this.bytes + bytes <= BYTES_MAX;
    const [byId, byKey] = results;
    // Ids and keys share an index, so the matches of a key also fill the response to the query by id, which has a lower limit.
    for (const notice of [...(byId.records.length > 0 ? byId.notices : []), ...byKey.notices]) this.notices.add(notice);
    if (!fits) {
      this.notices.add(truncatedNotice);
      return [];
    }
    this.bytes += bytes;
    return records;
  }
}
