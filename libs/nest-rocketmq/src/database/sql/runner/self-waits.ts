// A listener keeps its locks and its connection until it returns, so a method that has left its transaction and needs either of them waits forever.
// The database sees no deadlock in that. A lock timeout would also fail correct code, so a method fails only if its wait is shown to be circular.
import type { Clock, Timer } from 'rocketmq-core/client';
import { HighChurnMap } from 'rocketmq-core/internal/base';
import { within } from 'rocketmq-core/internal/runtime';
import { joinRefusal } from '../../../common/errors.js';
import { untraced } from '../../../telemetry/untraced.js';
import {
  connectionsOf,
  type Ask,
  type LockWait,
  type PooledConnection,
  type ProbeConnection,
  type WatchedPool,
} from '../base/driver-pool.js';
import { callerOf, SeparateCall } from '../base/separate-call.js';
import type { SessionParts, TransactionSession } from './transaction-session.js';

const CHECK_MS = 1500;
const PROBE_TIMEOUT_MS = 5000;

const METHOD = 'a method with the propagation REQUIRES_NEW or NOT_SUPPORTED was waiting for';
const REMEDY = 'Use the propagation REQUIRED, or call the method in database.afterCommit()';
const OWN_LOCK = `${METHOD} a lock that its own listener holds until it returns. ${REMEDY}`;
const OWN_CONNECTION = `${METHOD} a database connection, but all of them belong to listeners that are waiting for such methods. ${REMEDY}. A larger pool or a lower transactionsMax also helps`;

/** The transaction of a listener. */
interface Listener {
  readonly state: { readonly isClosed: boolean };
  readonly opening: { readonly watched?: TransactionSession | undefined };
}

interface Parts extends Pick<SessionParts, 'sql' | 'pool'> {
  readonly clock: Clock;
  readonly poolSize: () => number;
  readonly onError: (what: string, error: unknown) => void;
}

/** A call whose statement has not been answered, while the connection of its listener has nothing to do. */
interface Suspect {
  readonly call: SeparateCall;
  readonly id: string;
  readonly listenerId: string;
  readonly server: string | undefined;
}

function suspectsOf({ opening }: Listener, calls: ReadonlySet<SeparateCall>, connections: readonly PooledConnection[]): Suspect[] {
  const { connection, identity } = opening.watched?.link ?? {};
  const own = connections.find(({ driver }) => driver === connection?.driver);
  if (own?.id === undefined || own.pendingText !== undefined) return [];
  const listenerId = own.id;
  return connections.flatMap(({ driver, id, pendingText }) => {
    const call = callerOf(driver);
    const isWaiting = call !== undefined && calls.has(call) && id !== undefined && pendingText !== undefined;
    return isWaiting ? [{ call, id, listenerId, server: identity?.server }] : [];
  });
}

const callersOf = ({ parent }: SeparateCall): SeparateCall[] => (parent === undefined ? [] : [parent, ...callersOf(parent)]);

/** The statement may be queued behind another waiter, or behind another listener that waits for its own method. */
function waitsForListener({ id, listenerId }: Suspect, waits: readonly LockWait[], suspects: readonly Suspect[]): boolean {
  const reached = new Set([id]);
  for (const session of reached) {
    for (const wait of waits) if (wait.id === session) reached.add(wait.holder);
    for (const other of suspects) if (other.listenerId === session) reached.add(other.id);
  }
  return reached.has(listenerId);
}

/** Fails the methods that wait for a lock or a connection of their own listener. Two checks in a row must show the wait. */
export class SelfWaits {
  private readonly listeners = new HighChurnMap<Listener, Set<SeparateCall>>();
  /** The calls that the previous check has found running, and those that it has found stuck. */
  private running = new Set<SeparateCall>();
  private starved = new Set<SeparateCall>();
  private blocked = new Set<SeparateCall>();
  private timer: Timer | undefined;
  private probe: ProbeConnection | undefined;

  constructor(private readonly parts: Parts) {}

  async run<T>(listener: Listener, work: () => PromiseLike<T>): Promise<T> {
    const calls = this.listeners.get(listener) ?? new Set();
    this.listeners.set(listener, calls);
    this.schedule();
    try {
      return await new SeparateCall(calls).run(work);
    } finally {
      if (calls.size === 0) this.listeners.delete(listener);
      this.schedule();
    }
  }

  private schedule(): void {
    if (this.listeners.size > 0) {
      this.timer ??= this.parts.clock.after(CHECK_MS, () => this.check(), 'timeout');
      return;
    }
    this.timer?.cancel();
    this.timer = undefined;
  }

  private check(): void {
    this.timer = undefined;
    for (const [listener, calls] of [...this.listeners]) if (listener.state.isClosed || calls.size === 0) this.listeners.delete(listener);
    this.checkConnections();
    this.checkLocks();
    this.running = new Set([...this.listeners].flatMap(([, calls]) => [...calls]));
    this.schedule();
  }

  /** No connection can become free if each belongs to a transaction inside which a call is waiting for one. */
  private checkConnections(): void {
    const holders = new Set<object>();
    const waiters: SeparateCall[] = [];
    for (const [listener, calls] of this.listeners) {
      for (const call of [...calls].filter(({ connection }) => connection === 'awaited')) {
        waiters.push(call);
        holders.add(listener);
        for (const outer of callersOf(call).filter((one) => one.connection === 'held' && calls.has(one))) holders.add(outer);
      }
    }
    const starved = holders.size >= this.parts.poolSize() ? waiters : [];
    for (const call of starved) if (this.starved.has(call)) call.refuse(joinRefusal(OWN_CONNECTION));
    this.starved = new Set(starved);
  }

  private checkLocks(): void {
    const pool = this.parts.pool();
    if (pool?.isClosed !== false || this.probe !== undefined) return;
    const connections = connectionsOf(pool);
    const suspects = [...this.listeners].flatMap(([listener, calls]) => suspectsOf(listener, calls, connections));
    const lasting = suspects.filter(({ call }) => this.running.has(call));
    const earlier = this.blocked;
    this.blocked = new Set();
    // The next check repeats a probe that fails.
    if (lasting.length > 0) untraced(() => this.examine(pool, lasting, earlier)).catch(() => undefined);
  }

  private async examine(pool: WatchedPool, suspects: readonly Suspect[], earlier: ReadonlySet<SeparateCall>): Promise<void> {
    const probe = pool.createProbe();
    this.probe = probe;
    try {
      await within(this.question(probe, suspects, earlier), { clock: this.parts.clock, timeoutMs: PROBE_TIMEOUT_MS });
    } finally {
      this.probe = undefined;
      probe.close();
    }
  }

  private async question(probe: ProbeConnection, suspects: readonly Suspect[], earlier: ReadonlySet<SeparateCall>): Promise<void> {
    const { sql, onError } = this.parts;
    const ask: Ask = (text) => probe.query(text);
    const announcedId = await probe.connect();
    const { id, server } = await sql.identify(ask);
    // Behind a pooler, the ids of the pool's connections are not those of the sessions.
    if (id !== announcedId) return;
    const waits = await sql.lockWaits(ask);
    for (const suspect of suspects) {
      const wait = waits.find((one) => one.id === suspect.id);
      if (wait === undefined || (suspect.server ?? server) !== server || !waitsForListener(suspect, waits, suspects)) continue;
      this.blocked.add(suspect.call);
      if (!earlier.has(suspect.call)) continue;
      const error = joinRefusal(OWN_LOCK);
      suspect.call.refuse(error);
      // The method may catch the error of its statement, which names no remedy.
      onError('a statement was cancelled', error);
      // After a rollback of the listener, the method would go on and commit, and the retry would repeat its writes.
      await sql.cancel(ask, { id: wait.id, since: wait.since, server });
    }
  }
}
