import { isRetryTopic } from '../../../protocol/index.js';
import { subscriptionData } from '../../instance/group-table.js';
import type { RouteTable } from '../../instance/route-table.js';
import type { Subscription } from '../subscription-table.js';
import { BrokerPeers, type BrokerPeersParts } from './broker-peers.js';
import { MemberSubscriptions } from './member-subscriptions.js';
import { isAbsent } from './message-route.js';

export interface GroupPeersParts extends Omit<BrokerPeersParts, 'own' | 'surveyed'> {
  /** The members that differ from this one have changed, or the topics that members pull. */
  readonly changed: () => void;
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
  private pulled = new Set<string>();
  private isRunning = false;
  private hasStarted = false;

  constructor(private readonly parts: GroupPeersParts) {}

  /** One of these members, with its subscriptions. */
  get conflict(): readonly [clientId: string, MemberSubscriptions] | undefined {
    for (const { survey, listing, isListingRecent } of this.brokers.values())
      for (const [clientId, other = survey.newestAtProxy] of (isListingRecent ? listing?.members : undefined) ?? [])
        if (other !== undefined && other.text !== this.own.text && !isAbsent(clientId)) return [clientId, other];
    return undefined;
  }

  get all(): readonly BrokerPeers[] {
    return [...this.brokers.values()];
  }

  /** Whether all brokers confirm that no member has pulled recently. */
  get hasOnlyPopped(): boolean {
    return this.brokers.size > 0 && this.all.every(({ hasOnlyPopped }) => hasOnlyPopped);
  }

  start(): void {
    this.isRunning = true;
    this.refresh();
    this.hasStarted = true;
  }

  /** Members, routes or the subscriptions of this member have changed. */
  refresh(): void {
    const shared = this.parts.shared();
    if (!this.isRunning || shared.length === 0) return;
    const ownKey = JSON.stringify(shared.map(({ topic, type, expression }) => [topic, type, expression]));
    if (ownKey !== this.ownKey) this.own = new MemberSubscriptions(shared.map(subscriptionData));
    this.ownKey = ownKey;
    for (const { topic } of shared)
      for (const { brokerName } of this.parts.table.subscribeQueues(topic)) if (!this.brokers.has(brokerName)) this.add(brokerName);
    for (const peers of this.brokers.values()) peers.refresh();
  }

  stop(): void {
    this.isRunning = false;
    for (const peers of this.brokers.values()) peers.stop();
  }

  at(brokerName: string): BrokerPeers {
    const known = this.brokers.get(brokerName);
    if (known !== undefined) return known;
    const peers = this.add(brokerName);
    if (this.isRunning && this.parts.shared().length > 0) peers.refresh();
    return peers;
  }

  /** Whether a member of the group pulls the topic. */
  isPulled(topic: string): boolean {
    return this.pulled.has(topic);
  }

  /** Whether a broker would take a send to the retry topic for the last attempt of an ordered member, and make it a dead letter. */
  async hasLocksAt(brokerName: string): Promise<boolean> {
    const peers = this.at(brokerName);
    if (peers.survey.isBrokerAware) return false;
    try {
      // The failed call keeps its slot meanwhile, so it must not wait for another broker that is down.
      await peers.whenListed();
      return peers.mayHaveLocks;
    } catch {
      return true;
    }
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
    const brokers = this.all.filter(({ isListingRecent }) => isListingRecent);
    return clientIds.filter((id) => !brokers.some((peers) => isLeftOut(peers, id)));
  }

  private add(brokerName: string): BrokerPeers {
    const peers = new BrokerPeers(brokerName, { ...this.parts, own: () => this.own, surveyed: () => this.merge() }, this.hasStarted);
    this.brokers.set(brokerName, peers);
    return peers;
  }

  /** Tells each broker's view what the other brokers have reported. */
  private merge(): void {
    const { all, pulled: before } = this;
    const sighted = [...new Map(all.flatMap((peers) => peers.sighted).map((other) => [other.text, other])).values()];
    const areAllSurveyed = all.every(({ isSurveyed }) => isSurveyed);
    const changes = all.map((peers) => peers.merge(sighted, areAllSurveyed) || peers.survey.newestAtProxy !== undefined);
    this.pulled = new Set(all.flatMap(({ pulledTopics }) => pulledTopics));
    if (changes.includes(true) || before.size !== this.pulled.size || [...before].some((topic) => !this.isPulled(topic))) this.changed();
  }

  private changed(): void {
    const { group, clientId, logger, changed } = this.parts;
    const [otherClientId, other] = this.conflict ?? [];
    if (other !== undefined && other.text !== this.logged) {
      const text = 'members of a consumer group have different subscriptions; this is expected only during a rolling deployment';
      logger.log('warn', text, { group, clientId, otherClientId, subscriptions: this.own.text, otherSubscriptions: other.text });
    }
    this.logged = other?.text;
    changed();
  }
}
