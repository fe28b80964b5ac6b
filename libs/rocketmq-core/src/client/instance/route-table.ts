import {
  type BrokerData,
  MASTER_ID,
  type MessageQueue,
  Permission,
  queuesOf,
  subscribeQueuesOf,
  type TopicRouteData,
} from '../../protocol/index.js';
import { compareQueues, compareText } from '../message-queues.js';

export interface BrokerAddress {
  readonly brokerName: string;
  readonly brokerId: number;
  /** `host:port`. */
  readonly address: string;
}

/** Addresses; undefined while the broker has no master. */
export interface MasterChange {
  readonly brokerName: string;
  readonly before: string | undefined;
  readonly after: string | undefined;
}

/** What the client has seen of the brokers itself. */
interface Observations {
  isDown(address: string): boolean;
  isFailingOver(brokerName: string): boolean;
}

interface Row {
  readonly route: TopicRouteData;
  readonly publishQueues: readonly MessageQueue[];
  readonly subscribeQueues: readonly MessageQueue[];
  /**
   * Whether this is the route of the topic whose settings a new topic inherits. It is valid for sending, but does not say where messages are stored.
   */
  readonly assumed: boolean;
}

/** The brokers and queues of topics, as the name servers reported them last. As Java: the tables of MQClientInstance. */
export class RouteTable {
  private readonly rows = new Map<string, Row>();
  // A broker stays reachable as long as any known route names it: a name server may lose it for a moment.
  private brokers = new Map<string, ReadonlyMap<number, string>>();
  private readonly replicated = new Set<string>();
  private readonly masterListeners = new Set<(change: MasterChange) => void>();

  constructor(private readonly seen: Observations = { isDown: () => false, isFailingOver: () => false }) {}

  get brokerNames(): string[] {
    return [...this.brokers.keys()];
  }

  get topics(): string[] {
    return [...this.rows.keys()];
  }

  has(topic: string): boolean {
    return this.rows.has(topic);
  }

  isAssumed(topic: string): boolean {
    return this.rows.get(topic)?.assumed === true;
  }

  /** Whether the topic exists, but none of its brokers permits writing. @internal */
  isReadOnly(topic: string): boolean {
    const row = this.rows.get(topic);
    if (row === undefined || row.assumed) return false;
    const { queueDatas } = row.route;
    return queueDatas.length > 0 && queueDatas.every(({ perm }) => (perm & Permission.WRITE) === 0);
  }

  /** @returns whether the queues have changed, or consumers can read them now: those of an assumed route are only for sends */
  set(topic: string, route: TopicRouteData, assumed = false): boolean {
    const before = this.rows.get(topic);
    const electing = this.newSetsWithoutMaster(route);
    // A set keeps its queues while it fails over, or sharding keys would move to other queues and lose their order.
    const awaitsMaster = (name: string) =>
      electing.includes(name) || this.seen.isFailingOver(name) || (this.isReplicated(name) && this.masterAddress(name) !== undefined);
    const row = {
      route,
      assumed,
      publishQueues: publishQueuesOf(topic, route, awaitsMaster),
      subscribeQueues: subscribeQueuesOf(topic, route),
    };
    // Moved to the end of the Map, because `gatherBrokers` gives the last route precedence.
    this.rows.delete(topic);
    this.rows.set(topic, row);
    this.gatherBrokers();
    for (const brokerName of electing) this.announce({ brokerName, before: undefined, after: undefined });
    if (before?.assumed !== assumed) return true;
    return !sameQueues(before.subscribeQueues, row.subscribeQueues) || !sameQueues(before.publishQueues, row.publishQueues);
  }

  /** Replaces the addresses of one broker in all routes. */
  setAddresses(broker: BrokerData): void {
    const { brokerName, brokerAddrs } = broker;
    const known = this.brokers.get(brokerName);
    if (known?.size === brokerAddrs.size && [...brokerAddrs].every(([id, address]) => known.get(id) === address)) return;
    for (const [topic, row] of this.rows) {
      const brokerDatas = row.route.brokerDatas.map((one) => (one.brokerName === brokerName ? broker : one));
      this.rows.set(topic, { ...row, route: { ...row.route, brokerDatas } });
    }
    this.gatherBrokers();
  }

  /** Calls `listener` when a replica set has lost, got or replaced its master. @returns a function that removes the listener */
  onMasterChange(listener: (change: MasterChange) => void): () => void {
    this.masterListeners.add(listener);
    return () => void this.masterListeners.delete(listener);
  }

  /** Whether a route has ever shown a slave of this broker. */
  isReplicated(brokerName: string): boolean {
    return this.replicated.has(brokerName);
  }

  hasLiveMaster(brokerName: string): boolean {
    const address = this.masterAddress(brokerName);
    return address !== undefined && !this.seen.isDown(address);
  }

  /** The topics of a broker; the one that was refreshed last is the last. */
  topicsAt(brokerName: string): string[] {
    return [...this.rows].filter(([, { route }]) => route.brokerDatas.some((one) => one.brokerName === brokerName)).map(([topic]) => topic);
  }

  /** Forgets the topic, and its brokers unless other topics have them. */
  remove(topic: string): void {
    if (this.rows.delete(topic)) this.gatherBrokers();
  }

  /** The writable queues, sorted by broker and id. */
  publishQueues(topic: string): readonly MessageQueue[] {
    return this.rows.get(topic)?.publishQueues ?? [];
  }

  /** The readable queues, sorted by broker and id. */
  subscribeQueues(topic: string): readonly MessageQueue[] {
    const row = this.rows.get(topic);
    return row === undefined || row.assumed ? [] : row.subscribeQueues;
  }

  masterAddress(brokerName: string): string | undefined {
    return this.brokers.get(brokerName)?.get(MASTER_ID);
  }

  /** The broker with this id, else any broker with this name, preferably one that answers. As Java: findBrokerAddressInSubscribe. */
  readAddress(brokerName: string, brokerId: number): BrokerAddress | undefined {
    const addresses = this.brokers.get(brokerName);
    if (addresses === undefined) return undefined;
    const candidates = [brokerId, ...(brokerId === MASTER_ID ? [] : [brokerId + 1]), ...addresses.keys()];
    let down: BrokerAddress | undefined;
    for (const id of candidates) {
      const address = addresses.get(id);
      if (address === undefined) continue;
      if (!this.seen.isDown(address)) return { brokerName, brokerId: id, address };
      down ??= { brokerName, brokerId: id, address };
    }
    return down;
  }

  /** One address for each broker name of the topic, preferably that of the master. */
  brokersOf(topic: string): readonly string[] {
    return this.brokerNamesOf(topic).flatMap((name) => this.readAddress(name, MASTER_ID)?.address ?? []);
  }

  brokerNamesOf(topic: string): readonly string[] {
    return this.rows.get(topic)?.route.brokerDatas.map((broker) => broker.brokerName) ?? [];
  }

  /** The clusters that have the topic. */
  clustersOf(topic: string): readonly string[] {
    return [...new Set(this.rows.get(topic)?.route.brokerDatas.map((broker) => broker.cluster))];
  }

  get allBrokers(): readonly BrokerAddress[] {
    return [...this.brokers].flatMap(([brokerName, addresses]) =>
      [...addresses].map(([brokerId, address]) => ({ brokerName, brokerId, address })),
    );
  }

  private gatherBrokers(): void {
    const brokers = new Map<string, ReadonlyMap<number, string>>();
    for (const { route } of this.rows.values()) {
      for (const { brokerName, brokerAddrs } of route.brokerDatas) brokers.set(brokerName, brokerAddrs);
    }
    const previous = this.brokers;
    this.brokers = brokers;
    for (const [brokerName, addresses] of brokers) {
      const [before, after] = [previous.get(brokerName)?.get(MASTER_ID), addresses.get(MASTER_ID)];
      // A proxy gives its own address for every replica, and follows their masters itself.
      if ([...addresses.values()].some((address) => address !== after)) this.replicated.add(brokerName);
      if (before === after || !previous.has(brokerName) || !this.isReplicated(brokerName)) continue;
      this.announce({ brokerName, before, after });
    }
  }

  /** The client cannot know since when they lack a master. If no other broker takes the topic, it assumes that they have just lost it. */
  private newSetsWithoutMaster({ brokerDatas }: TopicRouteData): string[] {
    if (brokerDatas.some(({ brokerAddrs }) => brokerAddrs.has(MASTER_ID))) return [];
    return brokerDatas.map(({ brokerName }) => brokerName).filter((name) => !this.brokers.has(name));
  }

  private announce(change: MasterChange): void {
    for (const listener of this.masterListeners) listener(change);
  }
}

// As Java: MQClientInstance.topicRouteData2TopicPublishInfo.
export function publishQueuesOf(topic: string, route: TopicRouteData, awaitsMaster: (brokerName: string) => boolean): MessageQueue[] {
  if (route.orderTopicConf !== undefined && route.orderTopicConf !== '') return orderedQueues(topic, route.orderTopicConf);
  const masters = new Set(route.brokerDatas.filter((broker) => broker.brokerAddrs.has(MASTER_ID)).map((broker) => broker.brokerName));
  return route.queueDatas
    .filter((row) => (row.perm & Permission.WRITE) !== 0 && (masters.has(row.brokerName) || awaitsMaster(row.brokerName)))
    .sort((a, b) => compareText(a.brokerName, b.brokerName))
    .flatMap((row) => queuesOf(topic, row.brokerName, row.writeQueueNums));
}

/** `broker:count;broker:count`. The queues keep this order, so that the selectors of all producers see the same list. */
export function orderedQueues(topic: string, conf: string): MessageQueue[] {
  return conf.split(';').flatMap((item) => {
    const colonAt = item.lastIndexOf(':');
    const count = Number(item.slice(colonAt + 1));
    return colonAt > 0 && Number.isInteger(count) ? queuesOf(topic, item.slice(0, colonAt), count) : [];
  });
}

function sameQueues(a: readonly MessageQueue[], b: readonly MessageQueue[]): boolean {
  return a.length === b.length && a.every((queue, at) => compareQueues(queue, b[at] ?? queue) === 0);
}
