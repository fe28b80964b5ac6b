import type { Clock, Logger } from 'rocketmq-core/client';
import { BATCH_KEY_PREFIX } from './outbox-store.js';
import type { OutboxEntry } from './relay-store.js';
import type { RetryPolicy } from './retry-policy.js';

/** While new messages arrive for a route, it is probed this often, so that they do not wait for a long backoff after it has recovered. */
const PROMPT_PROBE_MS = 1000;
/** A probe may delay a message that another broker would have taken at once, so such probes are rare. */
const OPTIONAL_PROBE_MS = 60_000;
/** A failed route is forgotten when no message has needed it for this long. */
const UNUSED_MS = 600_000;

/** A topic on one broker, which is the unit that fails and recovers. */
export interface Route {
  readonly name: string;
  readonly topic: string;
  /** Undefined while the brokers of the topic are unknown. */
  readonly broker: string | undefined;
  /** Whether its messages may go to another broker. Their success does not prove that this one works, so they have routes of their own. */
  readonly isOptional: boolean;
}

/** The names of the routes that have not answered an earlier batch. */
type Busy = Pick<ReadonlySet<string>, 'has'>;

interface Outage {
  readonly route: Route;
  error: string;
  failures: number;
  failedAtMs: number;
  probeAtMs: number;
  /** The row for the next probe, which is the first of its key. */
  probe: OutboxEntry | undefined;
  /** The lowest and highest positions of the rows that have waited for the route. */
  first: number;
  last: number;
}

interface RouteParts {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly retries: RetryPolicy;
  /** The brokers of the topic's queues. With a key, the first one is the broker of that key. */
  readonly brokersOf: (topic: string, shardingKey: string | undefined) => readonly string[];
  /** Called when the rows from a position on have to be read again. */
  readonly revisit: (position: number) => void;
}

/** A circuit breaker for each route. The rows of a failed route stay untouched, and one of them probes it after each pause. */
export class RouteStates {
  private readonly outages = new Map<string, Outage>();
  private readonly rotations = new Map<string, number>();

  constructor(private readonly parts: RouteParts) {}

  choose(entry: OutboxEntry, busy: Busy): Route {
    const { topic, shardingKey: key } = entry;
    const isOptional = key === undefined || key.startsWith(BATCH_KEY_PREFIX);
    const brokers = this.parts.brokersOf(topic, key);
    const routeAt = (at: number): Route => {
      const broker = brokers[at % brokers.length];
      return { name: `${topic} ${broker ?? ''} ${isOptional}`, topic, broker, isOptional };
    };
    if (!isOptional || brokers.length === 0) return routeAt(0);
    const rotation = (this.rotations.get(topic) ?? 0) + 1;
    this.rotations.set(topic, rotation);
    for (let tried = 0; tried < brokers.length; tried += 1) {
      const route = routeAt(key === undefined ? rotation + tried : tried);
      // The rest of a batch waits for a broker that is merely slow, so that it reaches the same queue.
      if (busy.has(route.name) ? key !== undefined && !this.outages.has(route.name) : this.wants(route, entry)) return route;
    }
    const all = brokers.map((_, at) => routeAt(rotation + at));
    return all.find(({ name }) => !this.outages.has(name)) ?? routeAt(rotation);
  }

  /** @returns undefined while the route works */
  errorOf(route: Route): string | undefined {
    return this.outages.get(route.name)?.error;
  }

  /** Notes a row that waits for a failed route. The row with the fewest failures probes it, so that one bad message cannot keep it closed. */
  addWaiting(route: Route, entry: OutboxEntry, isFirstOfKey: boolean): void {
    const outage = this.outages.get(route.name);
    if (outage === undefined) return;
    const { probe } = outage;
    const isBetter = probe === undefined || this.replaces(entry, probe);
    if (isBetter && isFirstOfKey) outage.probe = entry;
    else if (probe === undefined) this.parts.revisit(entry.position);
    if (entry.position > outage.last) outage.probeAtMs = Math.min(outage.probeAtMs, outage.failedAtMs + PROMPT_PROBE_MS);
    outage.first = Math.min(outage.first, entry.position);
    outage.last = Math.max(outage.last, entry.position);
  }

  /** Makes every probe due. */
  endPauses(): void {
    for (const outage of this.outages.values()) outage.probeAtMs = this.parts.clock.monotonic();
  }

  /** Returns the probes that are due. */
  dueProbes(busy: Busy): { readonly route: Route; readonly entry: OutboxEntry }[] {
    const nowMs = this.parts.clock.monotonic();
    return [...this.outages.values()].flatMap(({ route, probe, probeAtMs }) => {
      if (probe === undefined && nowMs > probeAtMs + UNUSED_MS) this.outages.delete(route.name);
      if (probe === undefined || busy.has(route.name)) return [];
      const hasAlternative = route.isOptional && probe.isTried && this.errorOf(this.choose(probe, busy)) === undefined;
      if (hasAlternative) this.missProbe(route, true);
      return hasAlternative || nowMs < probeAtMs ? [] : { route, entry: probe };
    });
  }

  /** Call it if the row of a probe has gone or is not due, usually because another relay has tried it. */
  missProbe(route: Route, isGone: boolean): void {
    const outage = this.outages.get(route.name);
    if (outage === undefined) return;
    if (isGone) {
      this.parts.revisit(outage.first);
      outage.probe = undefined;
      outage.first = Infinity;
    } else outage.probeAtMs = this.parts.clock.monotonic() + PROMPT_PROBE_MS;
  }

  fail(route: Route, entries: readonly OutboxEntry[], error: string, isProbe: boolean): void {
    const { clock, logger, retries } = this.parts;
    const known = this.outages.get(route.name);
    const outage = known ?? { route, error, failures: 1, failedAtMs: 0, probeAtMs: 0, probe: undefined, first: Infinity, last: 0 };
    this.outages.set(route.name, outage);
    for (const entry of entries) this.addWaiting(route, entry, true);
    if (isProbe) outage.failures += 1;
    outage.error = error;
    outage.failedAtMs = clock.monotonic();
    outage.probeAtMs = outage.failedAtMs + retries.pauseAfter(outage.failures);
    if (known !== undefined) return;
    const { topic, broker } = route;
    logger.log('warn', 'failed to send an outbox message; its destination will be retried until it works', { topic, broker, error });
  }

  succeed({ name, topic, broker }: Route): void {
    const outage = this.outages.get(name);
    if (outage === undefined) return;
    this.outages.delete(name);
    this.parts.revisit(outage.first);
    this.parts.logger.log('info', 'a destination of the outbox accepts messages again', { topic, broker });
  }

  /** Parked rows do not block their key, but they should still leave in order. */
  private replaces(entry: OutboxEntry, probe: OutboxEntry): boolean {
    const { retries } = this.parts;
    const lead = retries.failuresOf(probe.id) - retries.failuresOf(entry.id);
    const isLaterParked = entry.id !== probe.id && probe.position < entry.position && entry.position < 0;
    return entry.waitMs === 0 && (isLaterParked ? lead > 0 : lead >= 0);
  }

  /** Whether the route works, or needs the row as its probe. A row that has a choice is not delayed twice. */
  private wants(route: Route, { isTried }: OutboxEntry): boolean {
    const outage = this.outages.get(route.name);
    return (
      outage === undefined ||
      (!isTried && outage.probe === undefined && this.parts.clock.monotonic() >= outage.failedAtMs + OPTIONAL_PROBE_MS)
    );
  }
}
