import {
  GetAllSubscriptiongroupConfig,
  GetAllTopicConfig,
  GetMaxOffset,
  sameDataVersion,
  SubscriptionGroupWrapper,
  TopicConfigSerializeWrapper,
  type DataVersion,
} from '../../protocol/index.js';
import type { Call } from './replica-calls.js';
import type { RoleParts } from './role-parts.js';
import { changedPages, PAGE_ROWS, type KnownTable } from './table-pages.js';

/** A heartbeat creates groups and retry topics at a slave too. The table is then no longer the copied one. */
const unlessChanged = (copied: KnownTable | undefined, own: DataVersion) =>
  copied !== undefined && sameDataVersion(copied.dataVersion, own) ? copied : undefined;

/** Copies topics and groups from one master. */
export class ConfigCopy {
  private topics: KnownTable | undefined;
  private groups: KnownTable | undefined;

  constructor(
    private readonly parts: Pick<RoleParts, 'tables' | 'store' | 'isSystem'>,
    private readonly call: Call,
  ) {}

  async copyTopics(): Promise<void> {
    const table = this.parts.tables.topics;
    const changed = await changedPages(unlessChanged(this.topics, table.dataVersion), async (topicSeq, version) => {
      const { header, body } = await this.call(GetAllTopicConfig, { topicSeq, dataVersion: version, maxTopicNum: PAGE_ROWS });
      const { dataVersion, topicConfigTable: rows } = TopicConfigSerializeWrapper.decode(body);
      return { dataVersion, rows, total: header.totalTopicNum };
    });
    if (changed === undefined) return;
    const { dataVersion, pages } = changed;
    const topics = new Map(pages.flatMap(({ rows }) => [...rows]));
    table.replace({ dataVersion, topics });
    this.topics = { dataVersion, size: topics.size };
  }

  async copyGroups(): Promise<void> {
    const table = this.parts.tables.groups;
    const changed = await changedPages(unlessChanged(this.groups, table.dataVersion), async (groupSeq, version) => {
      const { header, body } = await this.call(GetAllSubscriptiongroupConfig, { groupSeq, dataVersion: version, maxGroupNum: PAGE_ROWS });
      const { dataVersion, subscriptionGroupTable: rows, forbiddenTable } = SubscriptionGroupWrapper.decode(body);
      return { dataVersion, rows, forbiddenTable, total: header.totalGroupNum };
    });
    if (changed === undefined) return;
    const { dataVersion, pages } = changed;
    const groups = new Map(pages.flatMap(({ rows }) => [...rows]));
    table.replace({ dataVersion, groups, forbidden: new Map(pages.flatMap(({ forbiddenTable }) => [...forbiddenTable])) });
    this.groups = { dataVersion, size: groups.size };
  }

  /** The log does not record the deletion of a topic. A missing row alone is no proof of one, so the queues of the master must be gone too. */
  async copyDeletions(beforeDeletion: (topic: string) => Promise<void>): Promise<void> {
    const { store, tables, isSystem } = this.parts;
    const endsOf = (topic: string) => store.queueIdsOf(topic).map((queueId) => store.maxQueueOffset(topic, queueId));
    for (const topic of [...store.topics()]) {
      if (tables.topics.find(topic) !== undefined || isSystem(topic)) continue;
      const ends = String(endsOf(topic));
      if (await this.masterHasMessages(topic)) continue;
      // A topic that is new since the last copy can have messages here before the master shows them.
      await this.copyTopics();
      const isDeleted = () => tables.topics.find(topic) === undefined && ends === String(endsOf(topic));
      if (isDeleted()) await beforeDeletion(topic);
      if (isDeleted()) await store.deleteTopics([topic]);
    }
  }

  private async masterHasMessages(topic: string): Promise<boolean> {
    for (const queueId of this.parts.store.queueIdsOf(topic)) {
      if ((await this.call(GetMaxOffset, { topic, queueId })).header.offset !== 0) return true;
    }
    return false;
  }
}
