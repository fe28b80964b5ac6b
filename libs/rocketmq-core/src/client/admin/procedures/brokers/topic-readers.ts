import { DLQ_PREFIX, isDlqTopic, isPredefinedGroup, isSystemGroup, popRetryTopics, retryTopic } from '../../../../protocol/index.js';
import { progressGroupOf } from '../../../reserved-names.js';
import type { AdminCallLimits } from '../../admin-call.js';
import { MetadataReader } from '../../metadata/metadata-reader.js';
import type { BrokerTools } from './broker-tools.js';

/** The groups that consume each topic, by their offsets at all brokers. So it includes groups that do not run now. */
export class TopicReaders {
  private readonly byTopic = new Map<string, Set<string>>();

  private constructor(
    private readonly tools: BrokerTools,
    private readonly limits: AdminCallLimits,
  ) {}

  static async read(tools: BrokerTools, limits: AdminCallLimits): Promise<TopicReaders> {
    const readers = new TopicReaders(tools, limits);
    for (const broker of await tools.call.brokers(limits)) {
      const existing = await tools.groups.configs(broker.address, limits);
      for (const { group, topic } of await new MetadataReader(tools.call, broker, limits).offsets())
        if (existing.has(group)) readers.add(group, topic);
    }
    return readers;
  }

  of(topic: string): string[] {
    return [...(this.byTopic.get(topic) ?? [])];
  }

  /** Adds the groups that are connected to a broker and have not committed yet. Broadcasting groups never commit. */
  async at(address: string, topic: string): Promise<{ groups: string[]; isBroadcast: boolean }> {
    const { tools, limits } = this;
    const groups = new Set(this.of(topic));
    let isBroadcast = false;
    for (const group of await tools.topics.groupsAt(topic, address, limits)) {
      const online = groups.has(group) ? undefined : await tools.groups.connections(group, address, limits);
      if (online?.messageModel === 'BROADCASTING') isBroadcast = true;
      else if (online !== undefined) groups.add(group);
    }
    return { groups: [...groups], isBroadcast };
  }

  private add(group: string, topic: string): void {
    const marksLetters = isDlqTopic(topic) && group === progressGroupOf(topic.slice(DLQ_PREFIX.length));
    if (marksLetters || isPredefinedGroup(group) || isSystemGroup(group)) return;
    // A group may stop before it commits in its retry topics.
    for (const name of [topic, retryTopic(group), ...popRetryTopics(group, topic)])
      this.byTopic.set(name, (this.byTopic.get(name) ?? new Set<string>()).add(group));
  }
}
