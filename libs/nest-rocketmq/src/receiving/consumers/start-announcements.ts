import { Logger } from '@nestjs/common';
import type { Timer } from 'rocketmq-core/client';
import { warnUnlessSilenced, WILDCARD, type WarningOptions } from '../../common/heuristic-warnings.js';
import type { RocketMQConnection } from '../../connection/rocketmq.connection.js';
import type { ListenerEndpoint } from '../../listener/listener-endpoint.js';
import type { ListenerSettings } from '../../listener/listener-options.js';

/** `orders:placed`, as destinations are written; with an SQL92 selector `orders (size > 3)`. */
function sourceText({ topics, selector }: ListenerSettings): string {
  if ('sql' in selector) return `${topics.join(', ')} (${selector.sql})`;
  return topics.map((topic) => (selector.tag === '*' ? topic : `${topic}:${selector.tag}`)).join(', ');
}

/** `a, b` and `a | b` are valid tags, and neither `a.*` nor `a.#` is a pattern: such a listener waits for messages that never come. */
function warnAboutOddTags({ name, selector }: ListenerSettings, options: WarningOptions): void {
  const tags = 'tag' in selector && selector.tag.trim() !== '*' ? selector.tag.split('||') : [];
  for (const tag of tags.filter((one) => /[,，|]/.test(one) || WILDCARD.test(one.trim())))
    warnUnlessSilenced(
      options,
      'literal-pattern',
      name,
      `the selector treats "${tag.trim()}" as one literal tag: join several tags with ||`,
    );
}

/** The first send creates a topic, so a topic that is missing at the start is no sign of a mistake. */
const FIRST_SEND_MS = 60_000;

/** Logs the start of each listener of a group once: when another listener joins, the consumer starts again, which is no news. */
export class StartAnnouncements {
  private readonly announced = new Set<ListenerEndpoint>();
  private readonly topicChecks: Timer[] = [];

  constructor(private readonly connection: RocketMQConnection) {}

  started(listeners: readonly ListenerEndpoint[], sharesMessages: boolean): void {
    for (const endpoint of listeners.filter((one) => !this.announced.has(one))) {
      const { settings } = endpoint;
      this.announced.add(endpoint);
      new Logger(settings.name).log(`listening to ${sourceText(settings)} as group ${settings.group}`);
      for (const handler of endpoint.handlers ?? [endpoint]) warnAboutOddTags(handler.settings, this.connection.options);
      this.topicChecks.push(
        this.connection.clock.after(FIRST_SEND_MS, () => void this.warnAboutMissingTopics(settings).catch(() => undefined)),
      );
      if (!sharesMessages && settings.broadcasting !== true) this.warnAboutLeftRetries(settings).catch(() => undefined);
    }
  }

  stopped(): void {
    this.announced.clear();
    for (const check of this.topicChecks.splice(0)) check.cancel();
  }

  /** A group that shared messages before has their retries in topics that a consumer of queues does not read. Our broker moves them. */
  private async warnAboutLeftRetries({ name, group, topics }: ListenerSettings): Promise<void> {
    const { groups } = this.connection.unwrap().admin();
    for (const topic of topics.filter((one) => !one.startsWith('%'))) {
      const count = await groups.retryLag(group, topic);
      if (count === 0) continue;
      const left = `the group ${group} previously used loadBalancing: 'message', which left pending retries for ${topic} (count: ${count})`;
      new Logger(name).warn(
        `${left}. Apache brokers do not deliver them to this listener: run a listener with loadBalancing: 'message' until they are consumed`,
      );
    }
  }

  private async warnAboutMissingTopics({ name, topics }: ListenerSettings): Promise<void> {
    const admin = this.connection.unwrap().admin().topics;
    // Brokers create the topics of dead letters themselves.
    for (const topic of topics.filter((one) => !one.startsWith('%'))) {
      if ((await admin.route(topic)) !== undefined) continue;
      warnUnlessSilenced(
        this.connection.options,
        'missing-topic',
        name,
        `the topic ${topic} does not exist yet. It may be created when the first message is sent; if it should already exist, check the name. ` +
          "To create it at startup, set ensureTopics: 'create'",
      );
    }
  }
}
