import { topicOfPopRetry, type ConsumerData, type SubscriptionData } from '../../protocol/index.js';
import type { Peer } from '../../remoting/index.js';
import type { Member, Membership } from './producer-table.js';
import { filterOf, type TagFilter } from '../filtering/tag-filter.js';
import { SubscriptionParties, type Contradiction, type Party, type Release } from './subscription-parties.js';
import { Vacancies } from './vacancies.js';

interface Subscription {
  readonly data: SubscriptionData;
  readonly filter: TagFilter;
  /** The connection that sent it. */
  readonly peerId: number;
}

type GroupTraits = Pick<ConsumerData, 'consumeType' | 'messageModel' | 'consumeFromWhere'>;

/** A consumer group with at least one connection. As Java: ConsumerGroupInfo. */
export interface ConsumerGroup extends GroupTraits {
  readonly name: string;
  readonly members: ReadonlyMap<number, Member>;
  /** By connection. The members differ while a deployment changes between pulling and popping. */
  readonly consumeTypes: ReadonlyMap<number, ConsumerData['consumeType']>;
  readonly parties: Pick<SubscriptionParties, 'size' | 'all' | 'subscriptionOf'>;
  /** By topic. */
  readonly subscriptions: ReadonlyMap<string, Subscription>;
}

/** Only push consumers that share their offsets cannot pass that of their group by themselves: the others seek. */
export const sharesOffsets = (group: GroupTraits | undefined): boolean =>
  group?.consumeType === 'CONSUME_PASSIVELY' && group.messageModel === 'CLUSTERING';

interface Group extends ConsumerGroup {
  consumeType: GroupTraits['consumeType'];
  messageModel: GroupTraits['messageModel'];
  consumeFromWhere: GroupTraits['consumeFromWhere'];
  readonly members: Map<number, Member>;
  readonly consumeTypes: Map<number, ConsumerData['consumeType']>;
  readonly subscriptions: Map<string, Subscription>;
  readonly parties: SubscriptionParties;
  fingerprint: number | undefined;
}

export interface ConsumerEvents {
  /** The last member of a group has left. */
  readonly onGroupGone?: (groupName: string) => void;
  /** Two members of a group subscribe differently. It is called once for each different set of subscriptions. */
  readonly onContradiction?: (groupName: string, members: Contradiction) => void;
  /** A member of a clustering group has vanished without unregistering. */
  readonly onMemberLost?: (group: ConsumerGroup) => void;
  /** No other member has the subscriptions of a vanished member. They count until they are released. */
  readonly onPartyLost?: (groupName: string, release: Release) => void;
  /** A member has joined with subscriptions that no other party of its group has. */
  readonly onFurtherParty?: () => void;
}

export interface ConsumerRegistration {
  readonly member: Member;
  readonly data: ConsumerData;
  /** For a heartbeat without subscriptions: a client sends them only when they have changed. */
  readonly keepSubscriptions?: boolean;
}

/** A consumer repeats a pull at least every 30 s. The alert for a lag fires after ten minutes, so a former topic must stop counting well before. */
const PULL_COUNTS_MS = 120_000;

/** The connected consumers by group, with their subscriptions. As Java: ConsumerManager. */
export class ConsumerTable {
  /** Grows whenever `partySnapshot` changes. */
  changes = 0;
  private readonly groups = new Map<string, Group>();
  private readonly vacancies = new Vacancies();
  /** The groups of each connection. Without it, a connection that closes would cost a look at every group. */
  private readonly groupsOfPeer = new Map<number, Set<Group>>();
  /** Subscriptions that came with a pull instead of a heartbeat, by group and topic. */
  private readonly pulled = new Map<string, Map<string, { data: SubscriptionData; seenMs: number }>>();

  constructor(private readonly events: ConsumerEvents = {}) {}

  /** @returns whether a member joined, or a topic was added or removed */
  register({ member, data, keepSubscriptions = false }: ConsumerRegistration): boolean {
    const group = this.groups.get(data.groupName) ?? this.newGroup(data);
    group.consumeType = data.consumeType;
    group.messageModel = data.messageModel;
    group.consumeFromWhere = data.consumeFromWhere;
    group.consumeTypes.set(member.peer.id, data.consumeType);
    const joined = this.join(group, member);
    const partyCount = group.parties.size;
    const contradiction = group.parties.note(member, keepSubscriptions ? undefined : data.subscriptionDataSet);
    if (partyCount > 0 && group.parties.size > partyCount) this.events.onFurtherParty?.();
    if (contradiction !== undefined) this.events.onContradiction?.(group.name, contradiction);
    const changed = keepSubscriptions ? false : subscribe(group, member, data.subscriptionDataSet);
    return joined || changed;
  }

  /**
   * Stores the fingerprint of the subscriptions in the group's newest heartbeat.
   * @returns whether they may differ from the stored subscriptions; the client must then send them in full
   */
  differs(groupName: string, fingerprint: number): boolean {
    const group = this.groups.get(groupName);
    if (group === undefined) return false;
    const last = group.fingerprint;
    group.fingerprint = fingerprint;
    return (last !== undefined && last !== fingerprint) || group.subscriptions.size === 0;
  }

  /** @returns whether the peer was a member */
  unregister(groupName: string, peer: Peer): boolean {
    const group = this.groups.get(groupName);
    if (group?.members.delete(peer.id) !== true) return false;
    group.parties.remove(peer.id);
    this.vacancies.memberLeft(groupName, group.parties);
    group.consumeTypes.delete(peer.id);
    const groups = this.groupsOfPeer.get(peer.id);
    groups?.delete(group);
    if (groups?.size === 0) this.groupsOfPeer.delete(peer.id);
    if (group.members.size === 0) {
      this.groups.delete(groupName);
      this.vacancies.keep(groupName, group.parties);
      this.events.onGroupGone?.(groupName);
    }
    return true;
  }

  /** Removes a member that has vanished. @returns whether the peer was a member */
  evict(groupName: string, peer: Peer): boolean {
    const group = this.groups.get(groupName);
    if (group?.messageModel === 'CLUSTERING') {
      this.events.onMemberLost?.(group);
      const release = group.parties.vacate(peer.id);
      if (release !== undefined) this.partyLost(groupName, release);
    }
    return this.unregister(groupName, peer);
  }

  /** Before the first connection: members with these subscriptions were connected when the broker last ran. */
  expect(groupName: string, subscriptions: readonly SubscriptionData[], clientIds: readonly string[] = []): void {
    this.partyLost(groupName, this.vacancies.expect(groupName, subscriptions, clientIds));
  }

  /** Whether a group without members is waiting for a subscriber of the topic to reconnect. */
  isExpected(groupName: string, topic: string): boolean {
    return this.vacancies.partiesOf(groupName).some(({ expressions }) => expressions.has(topic));
  }

  /** Includes the vacant parties, even if the group has no member. */
  partiesOf(groupName: string): Pick<Party, 'data'>[] {
    return this.groups.get(groupName)?.parties.all ?? this.vacancies.partiesOf(groupName);
  }

  /** The subscriptions of all parties whose members share their progress. */
  partySnapshot(): { group: string; subscriptionDataSet: SubscriptionData[]; clientIds: string[] }[] {
    const rowsOf = (group: string, parties: Iterable<Pick<Party, 'data' | 'members'>>) =>
      Array.from(parties, ({ data, members }) => ({ group, subscriptionDataSet: [...data], clientIds: [...members.values()] }));
    return [
      ...[...this.groups.values()].flatMap(({ name, messageModel, parties }) =>
        messageModel === 'CLUSTERING' ? rowsOf(name, parties.all) : [],
      ),
      ...this.vacancies.groupNames().flatMap((name) => rowsOf(name, this.vacancies.partiesOf(name))),
    ];
  }

  /** @returns the groups that lost a member */
  removePeer(peer: Peer): ConsumerGroup[] {
    return [...(this.groupsOfPeer.get(peer.id) ?? [])].filter((group) => this.evict(group.name, peer));
  }

  find(groupName: string): ConsumerGroup | undefined {
    return this.groups.get(groupName);
  }

  all(): Iterable<ConsumerGroup> {
    return this.groups.values();
  }

  /** @param nowMs monotonic */
  notePulled(groupName: string, data: SubscriptionData, nowMs: number): void {
    let topics = this.pulled.get(groupName);
    if (topics === undefined) this.pulled.set(groupName, (topics = new Map<string, { data: SubscriptionData; seenMs: number }>()));
    topics.set(data.topic, { data, seenMs: nowMs });
  }

  /** From a heartbeat, or else from a recent pull. */
  subscription(groupName: string, topic: string): SubscriptionData | undefined {
    return this.groups.get(groupName)?.subscriptions.get(topic)?.data ?? this.pulled.get(groupName)?.get(topic)?.data;
  }

  /** Whether a group is online and none of its members reads the topic. */
  hasUnsubscribed(groupName: string, topic: string): boolean {
    const group = this.groups.get(groupName);
    if (group === undefined || group.subscriptions.size === 0) return false;
    // No heartbeat names a POP retry topic.
    return !this.reads(group, topic) && !this.reads(group, topicOfPopRetry(groupName, topic) ?? topic);
  }

  private reads({ name, subscriptions, parties, members }: Group, topic: string): boolean {
    // `subscriptions` has only the topics of the latest heartbeat.
    if (subscriptions.has(topic) || parties.all.some(({ data }) => data.some((one) => one.topic === topic))) return true;
    const pull = this.pulled.get(name)?.get(topic);
    return pull !== undefined && [...members.values()].every(({ lastHeartbeatMs }) => lastHeartbeatMs - pull.seenMs < PULL_COUNTS_MS);
  }

  groupsOf(topic: string): string[] {
    return [...this.groups.values()].flatMap((group) => (group.subscriptions.has(topic) ? [group.name] : []));
  }

  has(peer: Peer): boolean {
    return this.groupsOfPeer.has(peer.id);
  }

  /** @returns the members whose heartbeats have not named the group for `silentMs` */
  expired(nowMs: number, silentMs: number): Membership[] {
    const expired: Membership[] = [];
    for (const { name: group, members } of this.groups.values()) {
      for (const { peer, lastHeartbeatMs } of members.values()) if (nowMs - lastHeartbeatMs > silentMs) expired.push({ group, peer });
    }
    return expired;
  }

  dropPulled(nowMs: number, unusedMs: number): void {
    for (const [group, topics] of this.pulled) {
      for (const [topic, { seenMs }] of topics) if (nowMs - seenMs > unusedMs) topics.delete(topic);
      if (topics.size === 0) this.pulled.delete(group);
    }
  }

  private partyLost(groupName: string, release: Release): void {
    this.events.onPartyLost?.(groupName, () => {
      if (!release()) return false;
      this.vacancies.partyReleased(groupName);
      this.changes += 1;
      return true;
    });
  }

  private newGroup(data: ConsumerData): Group {
    const { groupName: name, consumeType, messageModel, consumeFromWhere } = data;
    const group: Group = {
      name,
      consumeType,
      messageModel,
      consumeFromWhere,
      members: new Map(),
      subscriptions: new Map(),
      consumeTypes: new Map(),
      parties: new SubscriptionParties(this.vacancies.take(name), () => (this.changes += 1)),
      fingerprint: undefined,
    };
    this.groups.set(name, group);
    return group;
  }

  /** @returns whether the connection was not a member under this client id */
  private join(group: Group, member: Member): boolean {
    const { id } = member.peer;
    const known = group.members.get(id);
    group.members.set(id, member);
    this.vacancies.memberJoined(group.name, member.clientId);
    const groups = this.groupsOfPeer.get(id);
    if (groups === undefined) this.groupsOfPeer.set(id, new Set([group]));
    else groups.add(group);
    return known?.clientId !== member.clientId;
  }
}

function givesWay({ peerId, data }: Subscription, other: SubscriptionData, { members, parties }: Group): boolean {
  // Among clients that send no version the last heartbeat wins, as at Apache.
  if (data.subVersion === 0 || data.subVersion < other.subVersion) return true;
  // The clock of a former member may have been ahead.
  return !members.has(peerId) && !parties.has(data);
}

/** @returns whether a topic was added or removed; a new expression for a known topic does not change how the queues are distributed */
function subscribe(group: Group, { peer }: Member, list: readonly SubscriptionData[]): boolean {
  let changed = false;
  for (const data of list) {
    const known = group.subscriptions.get(data.topic);
    if (known !== undefined && !givesWay(known, data, group)) continue;
    changed ||= known === undefined;
    group.subscriptions.set(data.topic, { data, filter: filterOf(data), peerId: peer.id });
  }
  const topics = new Set(list.map(({ topic }) => topic));
  for (const topic of group.subscriptions.keys()) {
    if (topics.has(topic)) continue;
    group.subscriptions.delete(topic);
    changed = true;
  }
  return changed;
}
