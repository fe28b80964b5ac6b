// Several patterns can share one subscription, so a subscription does not show that a deployment has added a pattern. Each member therefore
// lists its patterns in its report, and a process asks the others before it skips a message.
import { isCallRefused, type PushConsumer } from 'rocketmq-core/client';
import { retryTopic } from 'rocketmq-core/internal/protocol';
import type { RocketMQConnection } from '../../connection/rocketmq.connection.js';
import type { ListenerEndpoint } from '../../listener/listener-endpoint.js';

const PROPERTY = 'NEST_PATTERNS';
/** A pattern that belongs to another group can arrive at a high rate. */
const ANSWER_MS = 1000;
/** A sender may compute its patterns. */
const ANSWERS_MAX = 1000;

export function reportPatterns(consumer: PushConsumer, listeners: readonly ListenerEndpoint[]): void {
  const keys = listeners.flatMap(({ patternKeys = [] }) => patternKeys);
  if (keys.length > 0) consumer.reportedProperties.set(PROPERTY, JSON.stringify(keys));
}

/** The patterns of the other members of one group. */
export class MemberPatterns {
  private readonly answers = new Map<string, { readonly atMs: number; readonly isHandled: Promise<boolean> }>();

  constructor(
    private readonly connection: RocketMQConnection,
    private readonly group: string,
  ) {}

  /** Whether another member has a handler for the pattern, or may have one but has not answered. */
  mayHandle(key: string): Promise<boolean> {
    const nowMs = this.connection.clock.monotonic();
    const known = this.answers.get(key);
    if (known !== undefined && nowMs - known.atMs < ANSWER_MS) return known.isHandled;
    if (this.answers.size >= ANSWERS_MAX) this.answers.clear();
    // A missing permission, or Apache's proxy, would otherwise turn the messages of other groups into dead letters.
    const isHandled = this.ask(key).catch((error: unknown) => !isCallRefused(error) || error.retriable);
    this.answers.set(key, { atMs: nowMs, isHandled });
    return isHandled;
  }

  private async ask(key: string): Promise<boolean> {
    const { group } = this;
    const client = this.connection.unwrap();
    const { clients, groups, topics } = client.admin();
    const [address] = await topics.brokersOf(retryTopic(group));
    const members = address === undefined ? undefined : await groups.connections(group, address);
    const others = (members?.connectionSet ?? []).filter(({ clientId }) => clientId !== client.clientId);
    const reports = await Promise.allSettled(others.map(({ clientId }) => clients.runningInfo({ group, clientId })));
    const keysIn = (text = '[]') => JSON.parse(text) as readonly string[];
    if (reports.some((report) => report.status === 'fulfilled' && keysIn(report.value.properties.get(PROPERTY)).includes(key))) return true;
    for (const report of reports) if (report.status === 'rejected') throw report.reason;
    return false;
  }
}
