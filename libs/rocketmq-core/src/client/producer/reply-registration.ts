import { replyTopic } from '../../protocol/index.js';
import type { NameServers } from '../../remoting/index.js';
import type { ProducerSettings } from '../config/producer-options.js';
import { isProxy } from '../instance/fetch-route.js';
import type { HeartbeatLoop } from '../instance/heartbeat-loop.js';
import type { RouteFinder, TopicDefaults } from '../instance/route-finder.js';
import type { RouteTable } from '../instance/route-table.js';
import type { ReplyRenewal } from './reply-renewal.js';
import { Requester, type RequesterParts } from './requester.js';

export interface ReplyRegistrationParts {
  readonly table: Pick<RouteTable, 'clustersOf'>;
  readonly routes: Pick<RouteFinder, 'publishQueues' | 'refresh'>;
  /** Settings of topics that a request creates; undefined when it must not create any. */
  readonly defaults: TopicDefaults | undefined;
  /** Sends a heartbeat to the brokers that do not know this client yet. */
  readonly beat: () => Promise<void>;
  readonly isProxy: () => Promise<boolean>;
}

/**
 * Registers the client at every broker of a cluster before its first request. The replier may send the reply through any of these brokers, and only a
 * broker that knows the client can deliver it. Java registers at the brokers of the topic only, and the replier tries brokers until one of them knows
 * the client.
 */
export class ReplyRegistration {
  private readonly running = new Map<string, Promise<void>>();
  private readonly done = new Set<string>();
  private isBehindProxy = false;

  constructor(private readonly parts: ReplyRegistrationParts) {}

  /** Why no reply can be expected. Requests are sent all the same, because the proxies of vendors may pass replies on. */
  get obstacle(): string | undefined {
    return this.isBehindProxy ? "Apache's proxy does not forward replies: connect to the name servers instead" : undefined;
  }

  /**
   * Resolves when the brokers are registered. Brokers that join the cluster later get heartbeats when their routes are known.
   * @returns undefined when there is no need to wait
   * @throws OperationFailed when no name server answers
   */
  ensure(topic: string): Promise<void> | undefined {
    if (this.done.has(topic)) return undefined;
    let registered = this.running.get(topic);
    if (registered === undefined) {
      registered = this.register(topic);
      this.running.set(topic, registered);
      const forget = () => this.running.delete(topic);
      registered.then(forget, forget);
    }
    return registered;
  }

  private async register(topic: string): Promise<void> {
    const { table, routes, defaults, beat } = this.parts;
    await routes.publishQueues(topic, defaults);
    await Promise.all(table.clustersOf(topic).map((cluster) => routes.refresh(replyTopic(cluster))));
    [this.isBehindProxy] = await Promise.all([this.parts.isProxy(), beat()]);
    this.done.add(topic);
  }
}

interface ClientParts
  extends Pick<ReplyRegistrationParts, 'table' | 'routes'>, Pick<RequesterParts, 'clientId' | 'replies' | 'ids' | 'clock'> {
  readonly nameServers: Pick<NameServers, 'invoke'>;
  readonly heartbeats: Pick<HeartbeatLoop, 'beatNew'>;
  readonly renewal: Pick<ReplyRenewal, 'beforeRequest' | 'renew'>;
  readonly mqClientApiTimeoutMs: number;
}

/** The requester of a producer, which registers the client before its first request to a topic. */
export function registeredRequester(settings: ProducerSettings, parts: ClientParts): Requester {
  const { table, routes, clientId, replies, renewal, ids, clock } = parts;
  const registration = new ReplyRegistration({
    table,
    routes,
    defaults: settings.autoCreateTopic ? settings : undefined,
    beat: () => parts.heartbeats.beatNew(),
    isProxy: () => isProxy(parts.nameServers, parts.mqClientApiTimeoutMs),
  });
  return new Requester({
    clientId,
    replies,
    registerClient: (topic) => renewal.beforeRequest()?.then(() => registration.ensure(topic)) ?? registration.ensure(topic),
    unanswered: () => renewal.renew(),
    obstacle: () => registration.obstacle,
    ids,
    clock,
    waitingMax: settings.waitingRequestsMax,
  });
}
