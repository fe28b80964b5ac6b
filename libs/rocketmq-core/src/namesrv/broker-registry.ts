import {
  type DataVersion,
  MASTER_ID,
  Permission,
  type QueueData,
  sameDataVersion,
  type TopicConfig,
  type TopicQueueMappingInfo,
  type StoreLineage,
} from '../protocol/index.js';
import type { Clock, Logger } from '../runtime/index.js';
import type { NamesrvConfig } from './config.js';
import type { QueueRecords } from './queue-records.js';
import { type KvTable, READ_ONLY_NAMESPACE } from './tables/kv-table.js';
import type { BrokerKey, LiveBroker, LiveBrokerTable } from './tables/live-broker-table.js';
import type { RouteTable } from './tables/route-table.js';

/** As Java: RouteInfoManager.DEFAULT_BROKER_CHANNEL_EXPIRED_TIME. */
const HEARTBEAT_TIMEOUT_MS = 120_000;

export interface Registration extends BrokerKey {
  readonly brokerName: string;
  readonly brokerId: number;
  readonly haServerAddr: string;
  readonly zoneName?: string;
  readonly heartbeatTimeoutMs?: number;
  /** Undefined when the broker is too old to know of acting masters. */
  readonly enableActingMaster?: boolean;
  readonly topics: ReadonlyMap<string, TopicConfig>;
  /** The routes of the broker's other topics are to be removed. */
  readonly hasAllTopics?: boolean;
  readonly dataVersion: DataVersion;
  readonly mappings: ReadonlyMap<string, TopicQueueMappingInfo>;
  readonly filterServers: readonly string[];
  readonly peerId: number;
  /** From the claim of a master. */
  readonly store?: StoreLineage;
}

export type RegistrationOutcome =
  | { readonly kind: 'registered'; readonly masterAddr?: string; readonly haServerAddr?: string }
  /** Another address holds this broker id with a newer state version. */
  | { readonly kind: 'outdated' }
  /** A single topic of a broker that has not registered as a whole: the rest of its topics would seem not to exist. */
  | { readonly kind: 'incomplete' }
  /** A broker of another cluster has this name and id. Routes name brokers without their cluster, so one would get the other's messages. */
  | { readonly kind: 'name-taken'; readonly reason: string };

/** The broker with the smallest id of its name is another one now. */
export interface SmallestIdChange {
  readonly brokerName: string;
  readonly addresses: ReadonlyMap<number, string>;
  readonly offlineAddress?: string;
  readonly haServerAddr?: string;
}

export interface BrokerRegistryOptions {
  readonly routes: RouteTable;
  readonly live: LiveBrokerTable;
  readonly kv: Pick<KvTable, 'get'>;
  readonly records?: Pick<QueueRecords, 'changed' | 'update'>;
  readonly config: Readonly<NamesrvConfig>;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly smallestIdChanged: (change: SmallestIdChange) => void;
}

const smallestOf = (addresses: ReadonlyMap<number, string>): number => Math.min(...addresses.keys());

/** Brokers come, give signs of life, and go. Keeps routes and live brokers in step. As Java: RouteInfoManager. */
export class BrokerRegistry {
  constructor(private readonly options: BrokerRegistryOptions) {}

  register(registration: Registration): RegistrationOutcome {
    const { routes, live, clock, logger } = this.options;
    const reason = this.nameProblem(registration);
    if (reason !== undefined) return { kind: 'name-taken', reason };
    const refusal = this.refusalOf(registration);
    if (refusal !== undefined) return { kind: refusal };
    const { cluster, brokerName, brokerId, address, dataVersion, topics, zoneName } = registration;
    const known = live.get(registration);
    const smallestBefore = smallestOf(routes.addressesOf(brokerName));
    const enableActingMaster = registration.enableActingMaster === true;
    const first = routes.putBroker({ cluster, brokerName, brokerId, address, zoneName, enableActingMaster });
    this.putTopics(registration, first || known === undefined || !sameDataVersion(known.dataVersion, dataVersion));
    const { haServerAddr, filterServers, peerId, heartbeatTimeoutMs = HEARTBEAT_TIMEOUT_MS } = registration;
    const row = { cluster, address, brokerName, brokerId, haServerAddr, dataVersion, filterServers, peerId, heartbeatTimeoutMs };
    live.put(row, clock.monotonic());
    this.options.records?.changed(brokerName, registration.store);
    if (first) logger.log('info', 'broker registered', { cluster, brokerName, brokerId, address, topics: topics.size });
    const isSmaller = Number.isFinite(smallestBefore) && brokerId < smallestBefore;
    if (isSmaller) this.tell({ brokerName, addresses: routes.addressesOf(brokerName), haServerAddr });
    return { kind: 'registered', ...this.masterFor(registration) };
  }

  unregister({ cluster, address }: BrokerKey, brokerName: string): void {
    const { routes, live, records, logger } = this.options;
    records?.update();
    live.remove({ cluster, address });
    const before = routes.addressesOf(brokerName);
    const wasSmallest = before.get(smallestOf(before)) === address;
    routes.removeBroker(brokerName, address);
    logger.log('info', 'broker unregistered', { cluster, brokerName, address });
    const addresses = routes.addressesOf(brokerName);
    if (wasSmallest && addresses.size > 0) this.tell({ brokerName, addresses, offlineAddress: address });
  }

  /** A sign of life. @returns false when the broker is not known */
  touch(key: BrokerKey): boolean {
    return this.options.live.touch(key, this.options.clock.monotonic());
  }

  /** @returns what the broker registered with last */
  dataVersionOf(key: BrokerKey): DataVersion | undefined {
    return this.options.live.get(key)?.dataVersion;
  }

  /** The connection is gone, and with it every broker that registered over it last. */
  peerClosed(peerId: number): void {
    this.dropAll(this.options.live.ofPeer(peerId), "the broker's connection was closed");
  }

  /** Drops the brokers that were silent for too long. @returns them */
  dropSilent(): LiveBroker[] {
    const silent = this.options.live.silent(this.options.clock.monotonic());
    this.dropAll(silent, "the broker's heartbeat timed out");
    return silent;
  }

  private dropAll(brokers: readonly LiveBroker[], reason: string): void {
    for (const broker of brokers) {
      this.options.logger.log('warn', 'broker lost', { brokerName: broker.brokerName, address: broker.address, reason });
      this.unregister(broker, broker.brokerName);
    }
  }

  /** Only the same id is refused. A slave with another cluster name than its master is a common mistake that does no harm. */
  private nameProblem({ cluster, brokerName, brokerId, address }: Registration): string | undefined {
    const { routes, live, logger } = this.options;
    if (live.get({ cluster, address }) !== undefined) return undefined;
    const addresses = [...routes.addressesOf(brokerName).values()].filter((other) => other !== address);
    const otherClusters = routes.clusterNames.filter((other) => other !== cluster);
    const others = otherClusters.flatMap((other) => addresses.flatMap((at) => live.get({ cluster: other, address: at }) ?? []));
    const holder = others.find((other) => other.brokerId === brokerId);
    const other = holder ?? others[0];
    if (other === undefined) return undefined;
    const reason = `brokerName=${brokerName} is already used by ${other.address} in the cluster ${other.cluster}: names must be unique across clusters`;
    logger.log('warn', holder === undefined ? 'brokers in two clusters have the same name' : 'registration refused', {
      cluster,
      address,
      reason,
    });
    return holder && reason;
  }

  private refusalOf({ cluster, brokerName, brokerId, address, dataVersion, topics }: Registration): 'outdated' | 'incomplete' | undefined {
    const { routes, live, logger } = this.options;
    const holder = routes.addressOf(brokerName, brokerId);
    if (holder === undefined && topics.size === 1) {
      logger.log('warn', 'registration refused: a broker must send a full registration before it can register an individual topic', {
        brokerName,
        brokerId,
        address,
      });
      return 'incomplete';
    }
    const other = holder === undefined || holder === address ? undefined : live.get({ cluster, address: holder });
    if (other?.dataVersion.stateVersion === dataVersion.stateVersion)
      logger.log('warn', 'two brokers claim the same id: check brokerName, brokerRole and brokerId', {
        brokerName,
        brokerId,
        address,
        holder,
      });
    if (other === undefined || other.dataVersion.stateVersion <= dataVersion.stateVersion) return undefined;
    logger.log('warn', 'registration refused: a broker at another address has the same broker id and a newer state version', {
      brokerName,
      brokerId,
      address,
      holder,
    });
    live.remove({ cluster, address });
    // It may be listed under its id as a slave, which nothing would remove now.
    routes.removeBroker(brokerName, address);
    return 'outdated';
  }

  /** Only the master's topics count, or those of the slave that stands in for it. */
  private putTopics(registration: Registration, changed: boolean): void {
    const { routes } = this.options;
    const { brokerName, brokerId, topics, mappings, enableActingMaster } = registration;
    const isMaster = brokerId === MASTER_ID;
    const standsIn = !isMaster && enableActingMaster !== undefined && brokerId === smallestOf(routes.addressesOf(brokerName));
    if (!isMaster && !standsIn) return;
    this.dropMissingTopics(registration);
    const readOnly = this.staysWiped(registration, changed) || (standsIn && enableActingMaster);
    for (const topic of topics.values()) {
      if (changed || !routes.hasQueues(topic.topicName, brokerName))
        routes.putQueues(topic.topicName, queuesOf(brokerName, topic, readOnly));
    }
    if (!changed) return;
    for (const [topic, info] of mappings) routes.putMapping(topic, info);
  }

  private staysWiped({ brokerName, brokerId }: Registration, changed: boolean): boolean {
    const { kv, logger } = this.options;
    if (kv.get(READ_ONLY_NAMESPACE, brokerName) === undefined) return false;
    if (brokerId === MASTER_ID && changed)
      logger.log('info', 'the broker will remain read-only until you run addWritePerm', { brokerName });
    return true;
  }

  private dropMissingTopics({ brokerName, topics, mappings, hasAllTopics = false }: Registration): void {
    const { routes, config } = this.options;
    if (!(hasAllTopics || config.deleteTopicWithBrokerRegistration) || mappings.size > 0) return;
    for (const topic of routes.topicsOfBroker(brokerName)) if (!topics.has(topic)) routes.removeQueues(topic, brokerName);
  }

  private masterFor({ cluster, brokerName, brokerId }: Registration): { masterAddr?: string; haServerAddr?: string } {
    const masterAddr = brokerId === MASTER_ID ? undefined : this.options.routes.addressOf(brokerName, MASTER_ID);
    const master = masterAddr === undefined ? undefined : this.options.live.get({ cluster, address: masterAddr });
    return master ? { masterAddr, haServerAddr: master.haServerAddr } : {};
  }

  private tell(change: SmallestIdChange): void {
    if (this.options.config.notifyMinBrokerIdChanged) this.options.smallestIdChanged(change);
  }
}

function queuesOf(brokerName: string, topic: TopicConfig, readOnly: boolean): QueueData {
  const { readQueueNums, writeQueueNums, perm, topicSysFlag } = topic;
  return { brokerName, readQueueNums, writeQueueNums, perm: readOnly ? perm & ~Permission.WRITE : perm, topicSysFlag };
}
