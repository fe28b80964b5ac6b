import { messageOf } from '../../base/index.js';
import { isRetryTopic, ResponseCode, type SubscriptionData } from '../../protocol/index.js';
import type { Logger } from '../../runtime/index.js';
import { isCallRefused, isNoPermission } from '../errors.js';
import type { BrokerCalls } from '../instance/calls.js';
import { subscriptionData } from '../instance/group-table.js';
import type { RouteTable } from '../instance/route-table.js';
import type { Subscription } from './subscription-table.js';

export interface SubscriptionCheckParts {
  readonly group: string;
  readonly clientId: string;
  readonly subscribed: () => readonly Subscription[];
  readonly table: Pick<RouteTable, 'brokersOf'>;
  readonly calls: Pick<BrokerCalls, 'runningInfo' | 'groupSubscriptions'>;
  readonly timeoutMs: number;
  readonly logger: Logger;
}

/**
 * Finds members of a group that subscribe to other topics or tags. Such a group loses messages: its members share the queues, and each drops what it
 * has not subscribed to. Every member compares itself with the next one in the order of the client ids. When members differ, at least two of these
 * pairs differ, and a member that joins or leaves causes one or two comparisons, however large the group is.
 */
export class SubscriptionCheck {
  /** The member that was compared last. */
  private compared: string | undefined;
  private readonly reported = new Set<string>();
  private conflict: string | undefined;
  private hasWarned = false;
  private isBehindProxy = false;

  constructor(private readonly parts: SubscriptionCheckParts) {}

  /** The compared member, if its subscriptions differ. */
  get conflictingMember(): string | undefined {
    return this.conflict;
  }

  /** Compares this consumer with its neighbour, unless that has been done. @param topic any topic whose brokers know the group */
  observe(topic: string, clientIds: readonly string[]): void {
    const sorted = [...clientIds].sort();
    const ownAt = sorted.indexOf(this.parts.clientId);
    // The broker does not know this consumer yet.
    if (ownAt < 0) return;
    const next = sorted[(ownAt + 1) % sorted.length];
    if (next !== this.compared) this.conflict = undefined;
    else if (!this.isBehindProxy) return;
    this.compared = next;
    if (next !== undefined && next !== this.parts.clientId) void this.compare(topic, next);
  }

  private async compare(topic: string, other: string): Promise<void> {
    const { table, group, logger } = this.parts;
    const [address] = table.brokersOf(topic);
    try {
      if (address !== undefined) this.judge(other, await this.subscriptionsOf(other, address));
    } catch (error) {
      logger.log('debug', 'the subscriptions of another member are not known', { group, clientId: other, error: messageOf(error) });
      if (isNoPermission(error)) this.warnOnce(error);
      // A broker that refuses the request, for example for want of permission, would refuse it again.
      if (!isCallRefused(error) && this.compared === other) this.compared = undefined;
    }
  }

  /**
   * Apache's proxy cannot ask a member, so the subscriptions of the group stand in. They are those of the member whose queues changed last, which may be
   * this one for a while. The comparison is therefore repeated in every round.
   */
  private async subscriptionsOf(other: string, address: string): Promise<readonly SubscriptionData[]> {
    const { calls, group, timeoutMs } = this.parts;
    try {
      if (!this.isBehindProxy) return (await calls.runningInfo(address, group, other, { timeoutMs })).subscriptionSet;
    } catch (error) {
      if (!isCallRefused(error) || error.responseCode !== ResponseCode.REQUEST_CODE_NOT_SUPPORTED) throw error;
      this.isBehindProxy = true;
    }
    return calls.groupSubscriptions(address, group, { timeoutMs });
  }

  private warnOnce(refusal: Error): void {
    if (this.hasWarned) return;
    this.hasWarned = true;
    const text = 'members with different subscriptions, which lose messages, cannot be found: allow this user Get on the group';
    this.parts.logger.log('warn', text, { group: this.parts.group, error: refusal.message });
  }

  private judge(other: string, subscriptionSet: readonly SubscriptionData[]): void {
    const { group, clientId, subscribed, logger } = this.parts;
    const own = textOf(subscribed().map(subscriptionData));
    const others = textOf(subscriptionSet);
    if (this.compared !== other) return;
    this.conflict = own === others ? undefined : other;
    if (own === others || this.reported.has(other)) return;
    this.reported.add(other);
    const text = 'members of a consumer group have different subscriptions, so some messages reach no listener';
    logger.log('error', text, { group, clientId, otherClientId: other, subscriptions: own, otherSubscriptions: others });
  }
}

/** The same text for subscriptions that select the same messages: the order of topics and tags does not count. */
function textOf(subscriptions: readonly SubscriptionData[]): string {
  return subscriptions
    .filter(({ topic }) => !isRetryTopic(topic))
    .map(({ topic, expressionType, subString, tagsSet }) => {
      const tags = [...tagsSet].sort().join(' || ');
      return `${topic}: ${expressionType === 'SQL92' ? subString : tags || '*'}`;
    })
    .sort()
    .join('; ');
}
