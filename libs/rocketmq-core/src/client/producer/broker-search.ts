import { OperationFailed } from '../../base/index.js';
import { ABSENT_BROKERS, GetRouteinfoByTopic, MASTER_ID, type MessageQueue, SELF_TEST_TOPIC } from '../../protocol/index.js';
import type { NameServers } from '../../remoting/index.js';
import type { ClientSettings } from '../config/client-options.js';
import { isNoPermission } from '../errors.js';
import { fetchWholeRoute } from '../instance/fetch-route.js';
import type { RouteFinder, TopicDefaults } from '../instance/route-finder.js';

const INTERVAL_MS = 250;
const UNKNOWN_TOPIC =
  "Apache's name servers cannot tell whether its broker is down or the topic does not exist. If it is a new topic, create it before the first send";

/** Why a topic has no writable queue. It is `unknown` at name servers that forget the topics of a broker that is away, as Apache's do. */
type Absence = 'away' | 'unknown' | undefined;

interface Lookup {
  /** Undefined when the send must not create its topic. */
  readonly defaults: TopicDefaults | undefined;
  readonly choosesQueue: boolean;
  /** Whether the send also waits for a topic that may not exist at all. */
  readonly awaitsUnknown: boolean;
}

/** Looks for a broker that sends are waiting for, because the next refresh of the routes may be 30 s away. */
export class BrokerSearch {
  private readonly notBeforeMs = new Map<string, number>();
  private readonly checks = new Map<string, Promise<Absence>>();
  private readonly reported = new Set<string>();

  constructor(
    private readonly routes: Pick<RouteFinder, 'findNewBrokers' | 'publishQueues'>,
    private readonly nameServers: NameServers,
    private readonly settings: Pick<ClientSettings, 'mqClientApiTimeoutMs' | 'clock' | 'logger'>,
  ) {}

  /** Any number of sends share one request. Its failure is ignored, because the sends report their own. */
  request(topic: string): void {
    const { routes, notBeforeMs } = this;
    const { clock } = this.settings;
    if (clock.monotonic() < (notBeforeMs.get(topic) ?? -Infinity)) return;
    notBeforeMs.set(topic, Infinity);
    const end = () => notBeforeMs.set(topic, clock.monotonic() + INTERVAL_MS);
    routes.findNewBrokers(topic).then(end, end);
  }

  /**
   * Finds the queues for a send that can wait. One that chooses its queue creates the topic only if it is certainly new, because a second copy of
   * the topic on another broker would move the keys for good.
   * @returns an empty list if the topic does not exist or is read-only
   * @throws OperationFailed, which is retriable while the name servers or the brokers of the topic may be away
   */
  async queuesOf(topic: string, { defaults, choosesQueue, awaitsUnknown }: Lookup): Promise<readonly MessageQueue[]> {
    const queues = await this.routes.publishQueues(topic, choosesQueue && awaitsUnknown ? undefined : defaults);
    if (queues.length > 0) return queues;
    const absence = await this.absenceOf(topic);
    if (absence === 'away') throw noRoute(topic, 'its brokers are not running');
    // A broker may have registered between the two questions.
    if (absence === undefined || !awaitsUnknown) return this.routes.publishQueues(topic, defaults);
    if (!this.reported.has(topic)) this.settings.logger.log('warn', `a send is waiting for its topic. ${UNKNOWN_TOPIC}`, { topic });
    this.reported.add(topic);
    throw noRoute(topic, UNKNOWN_TOPIC);
  }

  private absenceOf(topic: string): Promise<Absence> {
    let check = this.checks.get(topic);
    if (check === undefined) this.checks.set(topic, (check = this.check(topic).finally(() => this.checks.delete(topic))));
    return check;
  }

  private async check(topic: string): Promise<Absence> {
    const { nameServers } = this;
    const timeoutMs = this.settings.mqClientApiTimeoutMs;
    // Every broker registers this topic, so a name server that lacks it knows no broker yet. Access control may hide it.
    const any = await fetchWholeRoute(SELF_TEST_TOPIC, nameServers, timeoutMs).catch((error: unknown) => {
      if (!isNoPermission(error)) throw error;
    });
    if (any !== undefined && any.route === undefined) return 'away';
    const { route, absent } = await fetchWholeRoute(topic, nameServers, timeoutMs);
    if (absent.size > 0 || route?.brokerDatas.some(({ brokerAddrs }) => !brokerAddrs.has(MASTER_ID)) === true) return 'away';
    if (route !== undefined) return undefined;
    // Our name servers return this field whenever they are asked for it, even if no broker is away.
    const { ext } = await nameServers.invoke(GetRouteinfoByTopic, { topic }, { timeoutMs, ext: new Map([[ABSENT_BROKERS, 'true']]) });
    return ext.has(ABSENT_BROKERS) ? undefined : 'unknown';
  }
}

const noRoute = (topic: string, why: string) =>
  new OperationFailed('unavailable', `no route for topic ${topic}: ${why}`, { retriable: true });
