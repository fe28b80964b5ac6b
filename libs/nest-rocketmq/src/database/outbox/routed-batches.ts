import { isSendFailed, type Clock, type Logger, type Timer } from 'rocketmq-core/client';
import { AwaitedBatches } from './awaited-batches.js';
import type { AwaitedRows } from './awaited-rows.js';
import type { BatchResult } from './due-batches.js';
import { BATCH_BYTES, type WaitingRanges } from './outbox-store.js';
import type { LoadedEntry, OutboxEntry, RelayRows } from './relay-store.js';
import type { RetryPolicy, Verdict } from './retry-policy.js';
import { RouteStates, type Route } from './route-states.js';
import { byKey, groupBy, type RelayTransport, type RowSender } from './row-sender.js';
import { ScanSchedule, type Selection } from './scan-schedule.js';
import type { Accepts } from './table-reader.js';

/** How long a batch waits for its sends, and for its probes. A later batch records the results of those that take longer. */
const SEND_WAIT_MS = 500;
const PROBE_WAIT_MS = 50;
/** The row of such a send is reserved for this long, and the reservation is renewed until the send ends. */
const RESERVED_MS = 5000;
const RENEWAL_MS = 2000;

interface Plan {
  readonly route: Route;
  readonly isProbe: boolean;
  readonly knownError?: string | undefined;
}

type Send = LoadedEntry & Plan & { readonly broker: string | undefined };

interface Result {
  readonly send: Send;
  /** Undefined if the broker has stored the message. */
  readonly verdict: Verdict | undefined;
}

interface RoutedParts {
  readonly sender: RowSender;
  readonly transport: RelayTransport;
  readonly retries: RetryPolicy;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly batchSize: number;
  readonly awaited: Pick<AwaitedRows, 'positions' | 'forget'> | undefined;
  /** Requests another batch. */
  readonly wake: () => void;
}

/** Sends the batches of a table, so that a route that fails or is slow delays only its own rows and the later rows with their keys. */
export class RoutedBatches {
  schedule: ScanSchedule;
  private readonly routes: RouteStates;
  private readonly awaited: AwaitedBatches | undefined;
  /** The first row of each request whose result has not been collected, by id. */
  private readonly pending = new Map<string, { readonly send: Send; renewAtMs: number }>();
  /** The routes that have not answered an earlier batch, each with the first position that waits for it. */
  private readonly busy = new Map<string, number>();
  private readonly running = new Set<Promise<void>>();
  private readonly arrived: Result[] = [];
  /** Results are kept until their batch has committed, so that a table that refuses them causes no duplicates. */
  private uncommitted: Result[] = [];
  private renewal: Timer | undefined;
  /** The keys whose first row is tried once without its pause, because a send waits for it. */
  private prompted = new Set<string | undefined>();

  constructor(private readonly parts: RoutedParts) {
    const { clock, batchSize, transport, awaited } = parts;
    this.schedule = new ScanSchedule(clock, batchSize);
    this.awaited = awaited && new AwaitedBatches(awaited, clock, batchSize);
    this.routes = new RouteStates({
      ...parts,
      brokersOf: (topic, key) => transport.brokersOf?.(topic, key) ?? [],
      revisit: (position) => this.schedule.revisit(position),
    });
  }

  get hasUnsavedResults(): boolean {
    return this.arrived.length + this.uncommitted.length > 0;
  }

  async send(rows: RelayRows, lease: { readonly lost: boolean }): Promise<BatchResult> {
    const current = this.guard();
    await current(this.saveEarlier(rows));
    const plans = new Map<string, Plan>();
    const selection = await current(this.select(rows, (entry, isFirst) => this.plan(entry, isFirst, plans)));
    const sends = await current(this.load(rows, selection.taken, plans));
    await current(this.sendAll(sends, lease));
    // A send of an earlier batch may have ended meanwhile, but its row is not loaded.
    const results = this.collect(({ send }) => plans.has(send.id));
    await current(save(rows, results));
    await this.reserve(rows, sends);
    const done = new Set(results.flatMap(({ send, verdict }) => (verdict?.kind === 'retry' ? [] : send.id)));
    const left = selection.taken.filter(({ id }) => !done.has(id));
    const isIncomplete = left.length > 0;
    return { hasMore: selection.end(left), isIncomplete };
  }

  /** Records what has become of the sends of earlier batches. Another relay may have deleted or moved their rows. */
  async saveEarlier(rows: RelayRows): Promise<void> {
    this.collect(() => true);
    const nowMs = this.parts.clock.monotonic();
    const expiring = [...this.pending.values()].filter(({ renewAtMs }) => renewAtMs <= nowMs);
    const found = await rows.load([...this.uncommitted, ...expiring].map(({ send }) => send));
    const ids = new Set(found.map(({ id }) => id));
    await save(
      rows,
      this.uncommitted.filter(({ send }) => ids.has(send.id)),
    );
    await this.reserve(rows, found);
  }

  prompt(ranges: WaitingRanges): void {
    this.prompted = new Set(ranges.keys());
    for (const { first } of ranges.values()) this.schedule.revisit(first);
  }

  onCommitted(): void {
    this.uncommitted = [];
  }

  /** Call it when the changes of a batch may have been rolled back, because the readers have passed its rows. */
  onAborted(): void {
    this.schedule = new ScanSchedule(this.parts.clock, this.parts.batchSize);
  }

  /** Gives each row a last chance before the shutdown, even if the current pass has missed it or its route has just failed. */
  beginFlush(): void {
    this.routes.endPauses();
    this.schedule = new ScanSchedule(this.parts.clock, this.parts.batchSize);
  }

  /** Resolves when the running sends have ended. */
  async finish(): Promise<void> {
    this.renewal?.cancel();
    this.renewal = undefined;
    await Promise.all(this.running);
  }

  /** A transaction that times out is abandoned while its batch still runs. The returned function ends such a batch after its current step. */
  private guard() {
    const { schedule } = this;
    return async <T>(step: Promise<T>): Promise<T> => {
      const result = await step;
      if (schedule !== this.schedule) throw new Error('the transaction of the outbox relay has ended');
      return result;
    };
  }

  private async select(rows: RelayRows, accepts: Accepts): Promise<Selection> {
    const { schedule } = this;
    const ofAwaitedKeys = schedule.hasBacklog ? await this.awaited?.select(rows, accepts) : undefined;
    return ofAwaitedKeys ?? schedule.select(rows, accepts);
  }

  /** @returns whether the row belongs in the batch */
  private plan(entry: OutboxEntry, isFirst: boolean, plans: Map<string, Plan>): boolean {
    const { routes, busy } = this;
    if (this.pending.has(entry.id)) return false;
    const route = routes.choose(entry, busy);
    const knownError = routes.errorOf(route);
    // A delayed message must not block its key, so it fails at once and thereby leaves the order.
    const mustLeave = entry.mayBeDelayed && entry.orderingKey !== undefined && !entry.isTried;
    if (this.takePrompt(entry, route, isFirst) && !mustLeave) plans.set(entry.id, { route, isProbe: knownError !== undefined });
    else if (knownError !== undefined && !mustLeave) routes.addWaiting(route, entry, isFirst);
    else if (entry.waitMs > 0) this.schedule.retryIn(entry.waitMs, entry.position);
    else if (knownError === undefined && busy.has(route.name)) this.waitFor(route, entry);
    else plans.set(entry.id, { route, isProbe: false, knownError });
    return plans.has(entry.id);
  }

  private takePrompt({ orderingKey, isReserved }: OutboxEntry, route: Route, isFirst: boolean): boolean {
    return this.prompted.delete(orderingKey) && isFirst && isReserved !== true && !this.busy.has(route.name);
  }

  private waitFor({ name }: Route, { position }: OutboxEntry): void {
    this.busy.set(name, Math.min(this.busy.get(name) ?? Infinity, position));
  }

  /** Adds the probes to the batch, and reads the messages. */
  private async load(rows: RelayRows, taken: readonly OutboxEntry[], plans: Map<string, Plan>): Promise<Send[]> {
    const probes: { readonly route: Route; readonly entry: OutboxEntry }[] = [];
    let bytes = 0;
    for (const { route, entry } of this.routes.dueProbes(this.busy)) {
      if (bytes >= BATCH_BYTES || plans.has(entry.id) || this.pending.has(entry.id)) continue;
      plans.set(entry.id, { route, isProbe: true });
      probes.push({ route, entry });
      bytes += entry.size;
    }
    const loaded = await rows.load([...taken, ...probes.map(({ entry }) => entry)]);
    for (const { route, entry } of probes) {
      const waitMs = loaded.find(({ id }) => id === entry.id)?.waitMs;
      if (waitMs === 0) continue;
      plans.delete(entry.id);
      this.routes.missProbe(route, waitMs === undefined);
    }
    return loaded.flatMap((entry) => {
      const plan = plans.get(entry.id);
      return plan === undefined ? [] : { ...entry, ...plan, broker: plan.route.isOptional ? plan.route.broker : undefined };
    });
  }

  /** No request begins after the wait has ended, because the lease ends with the batch. */
  private async sendAll(sends: readonly Send[], lease: { readonly lost: boolean }): Promise<void> {
    const { sender, wake } = this.parts;
    let isOver = false;
    const begin = (send: Send) => {
      if (isOver || lease.lost) {
        this.schedule.revisit(send.position);
        return false;
      }
      this.pending.set(send.id, { send, renewAtMs: 0 });
      return true;
    };
    const end = (send: Send, verdict: Verdict | undefined) => {
      this.arrived.push({ send, verdict });
      return verdict?.kind !== 'retry';
    };
    const start = (key: readonly Send[]) => {
      const running = sender.sendInOrder(key, { begin, end }).finally(() => {
        this.running.delete(running);
        if (isOver) wake();
      });
      this.running.add(running);
      return running;
    };
    const keys = byKey(sends);
    await Promise.all([
      this.waitAtMost(SEND_WAIT_MS, keys.filter(([first]) => !first.isProbe).map(start)),
      this.waitAtMost(PROBE_WAIT_MS, keys.filter(([first]) => first.isProbe).map(start)),
    ]);
    isOver = true;
  }

  private async waitAtMost(waitMs: number, sends: readonly Promise<void>[]): Promise<void> {
    const { clock } = this.parts;
    // The clock of a test must not move on while a send is running.
    const isLimited = sends.length > 0 && clock.timeline === undefined;
    const limit = Promise.withResolvers<void>();
    const timer = isLimited ? clock.after(waitMs, limit.resolve) : undefined;
    await Promise.race([Promise.all(sends), limit.promise]).finally(() => timer?.cancel());
  }

  /** Takes results that have arrived, and updates the states of their routes. */
  private collect(isWanted: (result: Result) => boolean): Result[] {
    const results: Result[] = [];
    for (const result of this.arrived.splice(0)) {
      if (isWanted(result)) results.push(result);
      else this.arrived.push(result);
    }
    for (const { send } of results) this.pending.delete(send.id);
    const tried = results.filter(({ send }) => send.knownError === undefined);
    for (const ofRoute of groupBy(tried, ({ send }) => send.route.name)) this.judgeRoute(ofRoute[0].send.route, ofRoute);
    this.scheduleWaitingRows(results);
    this.uncommitted = this.uncommitted.concat(results);
    return results;
  }

  /** Arranges for failed rows, and for those that have waited for a slow route, to be read again. */
  private scheduleWaitingRows(results: readonly Result[]): void {
    const { busy, pending, routes, schedule } = this;
    const unanswered = new Set([...pending.values()].map(({ send }) => send.route.name));
    for (const { send } of pending.values()) this.waitFor(send.route, send);
    for (const { send, verdict } of results) {
      const { route, isProbe } = send;
      if (verdict?.kind === 'retry' && (route.isOptional || routes.errorOf(route) === undefined) && !isProbe)
        schedule.retryIn(verdict.retryInMs, send.position);
      if (unanswered.has(route.name)) continue;
      if (!isProbe) schedule.revisit(busy.get(route.name) ?? Infinity);
      busy.delete(route.name);
    }
  }

  /** A route has failed if it took no message. An error of an interceptor, or of a message that has failed before, says nothing about it. */
  private judgeRoute(route: Route, results: readonly Result[]): void {
    const { retries } = this.parts;
    const failures = results.flatMap(({ send, verdict }) =>
      verdict?.kind === 'retry' || verdict?.kind === 'delayed' ? { send, verdict } : [],
    );
    const hasAnswered = failures.length < results.length;
    if (hasAnswered) this.routes.succeed(route);
    const [first] = failures;
    if (first === undefined) return;
    const isToBlame = failures.some(({ send, verdict }) => isSendFailed(verdict.cause) && retries.failuresOf(send.id) === 1);
    if (hasAnswered || (!isToBlame && this.routes.errorOf(route) === undefined))
      return retries.warn(first.send.message, first.verdict, failures.length);
    // The entries outlive the batch, and must not keep its bodies in memory.
    const entries = failures.map(({ send }) => ({ ...send, message: undefined, isTried: true }));
    this.routes.fail(route, entries, first.verdict.error, first.send.isProbe);
  }

  /** Reserves those of the loaded rows whose sends are still running. */
  private async reserve(rows: RelayRows, loaded: readonly OutboxEntry[]): Promise<void> {
    const { clock, wake } = this.parts;
    const requests = loaded.flatMap(({ id }) => this.pending.get(id) ?? []);
    for (const request of requests) request.renewAtMs = clock.monotonic() + RENEWAL_MS;
    if (this.pending.size > 0)
      this.renewal ??= clock.after(RENEWAL_MS / 2, () => {
        this.renewal = undefined;
        wake();
      });
    const ids = requests.map(({ send }) => send.id);
    await rows.reserve(ids, RESERVED_MS);
  }
}

async function save(rows: RelayRows, results: readonly Result[]): Promise<void> {
  await rows.sent(results.flatMap(({ send, verdict }) => (verdict === undefined ? send.id : [])));
  const failures: Verdict[] = [];
  for (const verdict of results.flatMap((result) => result.verdict ?? [])) {
    if (verdict.kind === 'retry' || verdict.kind === 'rejected') failures.push(verdict);
    else await rows.park(verdict.id, verdict.retryInMs, verdict.kind === 'early' ? undefined : verdict.error);
  }
  for (const group of groupBy(failures, ({ error, retryInMs }) => `${retryInMs} ${error}`)) {
    const ids = group.map(({ id }) => id);
    await rows.fail(ids, group[0].error, group[0].retryInMs);
  }
}
