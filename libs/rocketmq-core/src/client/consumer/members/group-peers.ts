import { isRetryTopic } from '../../../protocol/index.js';
import { subscriptionData } from '../../instance/group-table.js';
import type { RouteTable } from '../../instance/route-table.js';
import type { Subscription } from '../subscription-table.js';
import { BrokerPeers, type BrokerPeersParts } from './broker-peers.js';
import { MemberSubscriptions } from './member-subscriptions.js';
import { isVanished } from './member-survey.js';

export interface GroupPeersParts extends Omit<BrokerPeersParts, 'own'> {
  /** The subscriptions whose progress the group shares: none for broadcasting consumers and assigned queues. */
  readonly shared: () => readonly Subscription[];
  readonly table: Pick<RouteTable, 'readAddress' | 'subscribeQueues'>;
}

/** The members of a group that subscribe differently from this one, as during a rolling deployment, at all of its brokers. */
export class GroupPeers {
  private readonly brokers = new Map<string, BrokerPeers>();
  private own = new MemberSubscriptions([]);
  private ownKey = '';
  private logged: string | undefined;
  private isRunning = false;

  constructor(private readonly parts: GroupPeersParts) {}

  /** One of these members, with its subscriptions. */
  get conflict(): readonly [clientId: string, MemberSubscriptions] | undefined {
    for (const { survey } of this.brokers.values())
      for (const [clientId, other = survey.newestAtProxy] of survey.members)
        if (other !== undefined && other.text !== this.own.text && !isVanished(clientId)) return [clientId, other];
    return undefined;
  }

  get all(): readonly BrokerPeers[] {
    return [...this.brokers.values()];
  }

  start(): void {
    this.isRunning = true;
    this.refresh();
  }

  /** Members, routes or the subscriptions of this member have changed. */
  refresh(): void {
    const shared = this.parts.shared();
    if (!this.isRunning || shared.length === 0) return;
    const ownKey = JSON.stringify(shared.map(({ topic, type, expression }) => [topic, type, expression]));
    if (ownKey !== this.ownKey) this.own = new MemberSubscriptions(shared.map(subscriptionData));
    this.ownKey = ownKey;
    for (const { topic } of shared) for (const { brokerName } of this.parts.table.subscribeQueues(topic)) this.at(brokerName);
    for (const peers of this.brokers.values()) peers.refresh();
  }

  stop(): void {
    this.isRunning = false;
    for (const peers of this.brokers.values()) peers.stop();
  }

  at(brokerName: string): BrokerPeers {
    const peers =
      this.brokers.get(brokerName) ?? new BrokerPeers(brokerName, { ...this.parts, own: () => this.own, changed: () => this.changed() });
    this.brokers.set(brokerName, peers);
    return peers;
  }

  /** The members that may get queues of a topic. Queues of the other members would not be read. */
  subscribersOf(topic: string, clientIds: readonly string[]): readonly string[] {
    if (isRetryTopic(topic)) return clientIds;
    return this.without(clientIds, (peers, id) => peers.differing.get(id)?.has(topic) === false);
  }

  /** For consumers that cannot forward messages: the members that subscribe to the messages of all, where there are such members. */
  widestOf(topic: string, clientIds: readonly string[]): readonly string[] {
    return this.without(this.subscribersOf(topic, clientIds), (peers, id) => peers.isSuperseded(topic, id));
  }

  private without(clientIds: readonly string[], isLeftOut: (peers: BrokerPeers, clientId: string) => boolean): string[] {
    const brokers = this.all;
    return clientIds.filter((id) => !brokers.some((peers) => isLeftOut(peers, id)));
  }

  private changed(): void {
    const { group, clientId, logger, changed } = this.parts;
    const [otherClientId, other] = this.conflict ?? [];
    if (other !== undefined && other.text !== this.logged) {
      const text = 'members of a consumer group have different subscriptions, which should last only as long as a deployment';
      logger.log('warn', text, { group, clientId, otherClientId, subscriptions: this.own.text, otherSubscriptions: other.text });
    }
    this.logged = other?.text;
    changed();
  }
}
