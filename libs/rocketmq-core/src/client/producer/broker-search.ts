import { MASTER_ID, SELF_TEST_TOPIC } from '../../protocol/index.js';
import type { Clock } from '../../runtime/index.js';
import { isNoPermission } from '../errors.js';
import type { WholeRoute } from '../instance/fetch-route.js';
import type { RouteFinder } from '../instance/route-finder.js';

const INTERVAL_MS = 250;

/** Looks for a broker that sends are waiting for, because the next refresh of the routes may be 30 s away. */
export class BrokerSearch {
  private readonly notBeforeMs = new Map<string, number>();
  private readonly checks = new Map<string, Promise<boolean>>();

  constructor(
    private readonly routes: Pick<RouteFinder, 'findNewBrokers'>,
    private readonly fetchRoute: (topic: string) => Promise<WholeRoute>,
    private readonly clock: Clock,
  ) {}

  /** Any number of sends share one request. Its failure is ignored, because the sends report their own. */
  request(topic: string): void {
    const { routes, clock, notBeforeMs } = this;
    if (clock.monotonic() < (notBeforeMs.get(topic) ?? -Infinity)) return;
    notBeforeMs.set(topic, Infinity);
    const end = () => notBeforeMs.set(topic, clock.monotonic() + INTERVAL_MS);
    routes.findNewBrokers(topic).then(end, end);
  }

  /**
   * Whether a topic lacks a writable queue because its brokers are away, rather than because it does not exist or is read-only.
   * @throws OperationFailed when no name server answers
   */
  isAway(topic: string): Promise<boolean> {
    let check = this.checks.get(topic);
    if (check === undefined) this.checks.set(topic, (check = this.check(topic).finally(() => this.checks.delete(topic))));
    return check;
  }

  private async check(topic: string): Promise<boolean> {
    // Every broker registers this topic, so a name server that lacks it knows no broker yet. Access control may hide it.
    const any = await this.fetchRoute(SELF_TEST_TOPIC).catch((error: unknown) => {
      if (!isNoPermission(error)) throw error;
    });
    if (any !== undefined && any.route === undefined) return true;
    const { route, absent } = await this.fetchRoute(topic);
    return absent.size > 0 || route?.brokerDatas.some(({ brokerAddrs }) => !brokerAddrs.has(MASTER_ID)) === true;
  }
}
