import type { Answer } from 'rocketmq-core/internal/remoting';
import type { Clock } from 'rocketmq-core/internal/runtime';
import type { GatewayHost } from 'rocketmq-core/internal/broker';
import { OperationFailed } from 'rocketmq-core/internal/base';
import { QueueCursor } from 'rocketmq-core/internal/client';
import {
  AUTO_CREATE_TOPIC,
  decodeSubscriptionGroupConfig,
  decodeTopicConfig,
  decodeTopicRouteData,
  GetRouteinfoByTopic,
  GetSubscriptiongroupConfig,
  GetTopicConfig,
  ResponseCode,
  type Command,
  type HeaderOf,
  type SubscriptionGroupConfig,
  type TopicConfig,
  type TopicRouteData,
} from 'rocketmq-core/internal/protocol';
import { Code } from '../wire/enums.js';
import { refuse, succeeded } from '../wire/status.js';
import { Lookups } from './lookups.js';
import { plannedRoute, TopicRoute } from './topic-route.js';

/** The SDKs wait 3 s for a call. */
const LOOKUP = { timeoutMs: 2000 };
/** A frozen broker must leave time for the lookup that follows. */
const PREPARATION = { timeoutMs: 800 };
/** Callers that doubt a route share the lookups of this time. */
export const RECENT_MS = 50;
/** Messages without a group avoid a broker for this long after it has failed. */
const AVOID_MS = 10_000;

/** @returns the body; undefined when the server lacks what was asked for. @throws Refusal */
function bodyOf(answer: Answer<Command>): Buffer | undefined {
  if (answer.code === ResponseCode.TOPIC_NOT_EXIST || answer.code === ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST) return undefined;
  if (answer.code === ResponseCode.NO_PERMISSION)
    refuse(
      Code.INTERNAL_SERVER_ERROR,
      "a name server or broker denied the gateway's request: set innerClientAuthenticationCredentials on the gateway's broker",
    );
  return succeeded(answer).body;
}

/** What the gateway knows of routes, topics and groups. It reads the tables of a broker in its process directly, and asks others with its broker's credentials. */
export class Cluster {
  private readonly routes: Lookups<TopicRoute | undefined>;
  private readonly topics: Lookups<TopicConfig | undefined>;
  private readonly groups: Lookups<SubscriptionGroupConfig | undefined>;
  /** Address -> monotonic time. */
  private readonly failures = new Map<string, number>();

  constructor(
    private readonly broker: { readonly gatewayHost: GatewayHost },
    private readonly clock: Clock,
  ) {
    this.routes = new Lookups(clock);
    this.topics = new Lookups(clock);
    this.groups = new Lookups(clock);
  }

  /** The broker that this gateway belongs to. */
  get host(): GatewayHost {
    return this.broker.gatewayHost;
  }

  /** @returns the broker at the address, if it runs in this process */
  localAt(address: string): GatewayHost['local'] {
    return address === this.host.address ? this.host.local : undefined;
  }

  /** @throws Refusal when the topic neither exists nor may be created; OperationFailed */
  async route(topic: string, ageMsMax?: number): Promise<TopicRoute> {
    const lookUp = async (former?: TopicRoute) => {
      const found = await this.lookUpRoute(topic, former);
      found?.noteAddedBrokers(former, this.clock.monotonic());
      return found;
    };
    const known = await this.routes.get(topic, lookUp, ageMsMax);
    const route =
      known?.isPlanned === false
        ? known
        : await this.routes.get(topic, lookUp, this.host.local?.topic(topic) === undefined ? RECENT_MS : 0);
    return route ?? refuse(Code.TOPIC_NOT_FOUND, `the topic ${topic} does not exist: create it with "rocketmq updateTopic"`);
  }

  /** The attribute `message.type`. A topic without it takes every type. */
  async typeOf(route: TopicRoute): Promise<string> {
    const { topic } = route;
    const lookUp = () => this.askMasters(route, GetTopicConfig, { topic }).then((body) => body && decodeTopicConfig(body));
    const config = this.isLocal(route) || route.isPlanned ? this.host.local?.topic(topic) : await this.topics.get(topic, lookUp);
    const type = config?.attributes.get('message.type') ?? 'MIXED';
    return type === 'UNSPECIFIED' ? 'MIXED' : type;
  }

  /** Brokers create the group where their settings allow it. @param route of a topic of the group @throws Refusal, OperationFailed */
  async group(group: string, route: TopicRoute | undefined): Promise<SubscriptionGroupConfig> {
    const lookUp = () =>
      this.askMasters(route, GetSubscriptiongroupConfig, { group }).then((body) => body && decodeSubscriptionGroupConfig(body));
    const config = this.isLocal(route) ? this.host.local?.group(group) : await this.groups.get(`${group} ${route?.topic ?? ''}`, lookUp);
    return config ?? refuse(Code.CONSUMER_GROUP_NOT_FOUND, `the group ${group} does not exist: create it with "rocketmq updateSubGroup"`);
  }

  /**
   * Has the brokers create a missing group as an ordered one if all of these topics are FIFO topics. It must precede `group` and the heartbeats,
   * which would create an unordered one. Slaves are asked too, because their gateways read their tables. Never rejects.
   */
  async prepareGroup(group: string, topics: readonly string[]): Promise<void> {
    const routes: TopicRoute[] = [];
    try {
      for (const topic of topics) {
        const route = await this.route(topic);
        if ((await this.typeOf(route)) !== 'FIFO') return;
        routes.push(route);
      }
    } catch {
      // The consumer's own request for that route reports the reason.
      return;
    }
    if (routes.some((route) => this.isLocal(route))) this.host.local?.group(group, true);
    const others = [...new Set(routes.flatMap(({ replicas }) => replicas))].filter((address) => this.localAt(address) === undefined);
    const header = { group, createOrderly: true };
    await Promise.allSettled(others.map((address) => this.host.client.invoke(address, GetSubscriptiongroupConfig, header, PREPARATION)));
  }

  isHealthy({ masters }: TopicRoute, brokerName: string): boolean {
    const address = masters.get(brokerName);
    return address !== undefined && !this.failures.has(address);
  }

  noteOutcome(address: string, hasFailed: boolean): void {
    if (hasFailed) this.failures.set(address, this.clock.monotonic());
    else this.failures.delete(address);
  }

  review(nowMs: number): void {
    for (const lookups of [this.routes, this.topics, this.groups]) lookups.forgetUnused();
    for (const [address, atMs] of this.failures) if (nowMs - atMs >= AVOID_MS) this.failures.delete(address);
  }

  /** Without a route, the broker of this gateway is responsible. */
  private isLocal(route: TopicRoute | undefined): boolean {
    const { local, config } = this.host;
    return local !== undefined && (route?.has(config.brokerName) ?? true);
  }

  private async lookUpRoute(topic: string, former: TopicRoute | undefined): Promise<TopicRoute | undefined> {
    const cursor = former?.cursor ?? new QueueCursor(this.host.runtime.random.below(65_536));
    const data = await this.routeData(topic);
    if ((data?.topicQueueMappingByBroker?.size ?? 0) > 0)
      refuse(Code.NOT_IMPLEMENTED, `${topic} is a static topic, which the gateway does not support`);
    if (data !== undefined) return new TopicRoute(topic, data, cursor);
    const template = await this.routeData(AUTO_CREATE_TOPIC);
    const planned = template && plannedRoute(topic, template);
    return planned && new TopicRoute(topic, planned, cursor, true);
  }

  private async routeData(topic: string): Promise<TopicRouteData | undefined> {
    const answer = await this.host.nameServers?.invoke(GetRouteinfoByTopic, { topic, acceptStandardJsonOnly: true }, LOOKUP);
    const body = answer && bodyOf(answer);
    return body === undefined ? this.ownRouteData(topic) : decodeTopicRouteData(body);
  }

  /** For a broker without name servers, and for a topic that has not reached them yet. */
  private ownRouteData(topic: string): TopicRouteData | undefined {
    const { host } = this;
    const { brokerName, brokerId, brokerClusterName: cluster, brokerPermission, autoCreateTopicEnable } = host.config;
    const config = host.local?.topic(topic);
    if (config === undefined || (topic === AUTO_CREATE_TOPIC && !autoCreateTopicEnable)) return undefined;
    return {
      queueDatas: [{ ...config, brokerName, perm: config.perm & brokerPermission }],
      brokerDatas: [{ brokerName, cluster, brokerAddrs: new Map([[brokerId, host.address]]), enableActingMaster: false }],
      filterServerTable: new Map(),
    };
  }

  /** The first response counts, because one of the masters may be frozen. Without a route, it asks the broker of this gateway. */
  private async askMasters<C extends Command>(
    route: TopicRoute | undefined,
    command: C,
    header: HeaderOf<C['request']>,
  ): Promise<Buffer | undefined> {
    const addresses = route === undefined ? [this.host.address] : [...route.masters.values()];
    const answers = addresses.map((address) => this.host.client.invoke(address, command, header, LOOKUP));
    const answer = await Promise.any(answers).catch((cause: unknown) => {
      throw new OperationFailed(
        'unavailable',
        route === undefined ? "the gateway's broker is not responding" : `no master of the topic ${route.topic} is responding`,
        { cause },
      );
    });
    return bodyOf(answer);
  }
}
