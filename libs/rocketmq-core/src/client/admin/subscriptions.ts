import { ListSubscriptions, RemoveSubscription, SubscriptionList } from '../../protocol/index.js';
import type { AdminCall, AdminCallLimits, AdminTarget } from './admin-call.js';
import type { ClusterResult } from './cluster-result.js';

/** A topic for which one broker keeps the messages that a group has not consumed. */
export interface StoredSubscription {
  readonly group: string;
  readonly topic: string;
  readonly brokerName: string;
  /** `active`: a member reads the topic. `dropped`: the group runs without it. `stopped`: the group has no member. `broadcast`: nothing is kept. */
  readonly state: 'active' | 'dropped' | 'stopped' | 'broadcast';
  /** Includes the messages that the group's filter excludes. */
  readonly lag: number;
}

/** Manages the subscriptions that brokers store at the first heartbeat of a consumer. Apache's brokers refuse these calls. */
export class SubscriptionAdmin {
  constructor(private readonly call: AdminCall) {}

  /** The subscriptions of all groups, or of one. */
  list({ group, ...limits }: AdminCallLimits & { readonly group?: string | undefined } = {}): Promise<ClusterResult<StoredSubscription>> {
    const { call } = this;
    const own = (name: string) => call.namespace?.remove(name) ?? name;
    return call.across({}, limits, async ({ brokerName, address }) => {
      const { body } = await call.broker(address, ListSubscriptions, { consumerGroup: group }, limits);
      return SubscriptionList.decode(body).subscriptions.map((row) => ({
        ...row,
        group: own(row.group),
        topic: own(row.topic),
        brokerName,
      }));
    });
  }

  /**
   * Ends a subscription and deletes its offsets, so that the topic's messages expire without waiting for the group. A broker refuses this
   * while a member of the group reads the topic.
   * @returns the lag that the group has given up; undefined if no broker had the subscription
   * @throws CallRefused, OperationFailed
   */
  async remove(
    group: string,
    topic: string,
    { target = 'all', ...limits }: AdminCallLimits & { readonly target?: AdminTarget } = {},
  ): Promise<number | undefined> {
    let total: number | undefined;
    await this.call.change(target, limits, async (address) => {
      const { body } = await this.call.broker(address, RemoveSubscription, { consumerGroup: group, topic }, limits);
      for (const { lag } of SubscriptionList.decode(body).subscriptions) total = (total ?? 0) + lag;
    });
    return total;
  }
}
