import type { ReceivedMessage } from 'rocketmq-core/client';
import { shardingKeyOf } from 'rocketmq-core/internal/protocol';
import { warnUnlessSilenced, type WarningOptions } from '../../common/heuristic-warnings.js';

/**
 * Reports a topic that has messages with and without a sharding key, in a group with `orderBy: 'key'`. A Java producer chooses the queue by a key
 * that it does not store, so the consumer cannot know which other messages have to wait for its message.
 */
export class KeyMixture {
  private readonly topics = new Map<string, 'keyed' | 'keyless' | 'mixed'>();

  constructor(
    private readonly group: string,
    private readonly options: WarningOptions,
  ) {}

  check({ topic, properties }: ReceivedMessage): void {
    const known = this.topics.get(topic);
    if (known === 'mixed') return;
    const kind = (shardingKeyOf(properties) ?? '') === '' ? 'keyless' : 'keyed';
    if (known === kind) return;
    this.topics.set(topic, known === undefined ? kind : 'mixed');
    if (known === undefined) return;
    warnUnlessSilenced(
      this.options,
      'mixed-sharding-keys',
      'OrderlyListener',
      `the group ${this.group} has orderBy: 'key', but ${topic} has messages with and without a sharding key, which can overtake each other. ` +
        "Spring's syncSendOrderly and Java's queue selectors do not store their key: send it in the property queueKey too, or set orderBy: 'queue'",
    );
  }
}
