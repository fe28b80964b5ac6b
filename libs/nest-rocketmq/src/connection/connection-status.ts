import type { Reachability } from 'rocketmq-core/client';
import { BehaviorSubject, distinctUntilChanged, type Observable } from 'rxjs';
import { asError } from '../common/errors.js';

/** The phases of a connection. */
export type ConnectionPhase = 'created' | 'connecting' | 'connected' | 'draining' | 'stopped' | 'crashed';

/**
 * The state of a connection:
 * - `created`: before the start.
 * - `connecting`: until every consumer has started, including repeated attempts.
 * - `connected`.
 * - `draining`, then `stopped`: at the end.
 * - `crashed`: the start failed for good.
 *
 * A started connection may also be, in order of severity, `disconnected` (no broker answers), `reconnecting` (some brokers are lost) or `rebalancing`
 * (queues move between the members of a group).
 */
export type ConnectionState = ConnectionPhase | 'disconnected' | 'reconnecting' | 'rebalancing';

/** The state of one connection, for `status` and health checks. */
export class ConnectionStatus {
  /** Describes the declared listeners that the connection has not started and will not start. */
  unstarted: () => readonly string[] = () => [];
  private readonly states = new BehaviorSubject<ConnectionState>('created');
  private readonly moving = new Set<string>();
  private phase: ConnectionPhase = 'created';
  private reachability: Reachability = 'connected';
  private lastError: Error | undefined;
  private unreachableReason: () => string | undefined = () => undefined;

  get state(): ConnectionState {
    return this.states.value;
  }

  /** True between the end of the start and the beginning of the shutdown, even while the cluster does not answer. */
  get hasStarted(): boolean {
    return this.phase === 'connected';
  }

  /** The last error of a connection that is not connected, or why brokers do not answer it. */
  get error(): Error | undefined {
    const reason = this.phase === 'connected' && this.reachability !== 'connected' ? this.unreachableReason() : undefined;
    return reason === undefined ? this.lastError : new Error(reason);
  }

  get changes(): Observable<ConnectionState> {
    return this.states.pipe(distinctUntilChanged());
  }

  become(phase: ConnectionPhase, error?: unknown): void {
    this.lastError = error === undefined ? undefined : asError(error);
    this.phase = phase;
    this.publish();
  }

  /** Records a failed attempt that will be repeated. */
  trouble(error: unknown): void {
    this.lastError = asError(error);
  }

  /**
   * Called by the client when its brokers become reachable or unreachable.
   * @param reason why some of them do not answer at the time of the call
   */
  reaches(reachability: Reachability, reason: () => string | undefined = () => undefined): void {
    this.reachability = reachability;
    this.unreachableReason = reason;
    this.publish();
  }

  /** Called when a rebalance of the group begins and ends. */
  moves(group: string, moving: boolean): void {
    if (moving) this.moving.add(group);
    else this.moving.delete(group);
    this.publish();
  }

  private publish(): void {
    this.states.next(this.currentState());
  }

  private currentState(): ConnectionState {
    if (this.phase !== 'connected') return this.phase;
    if (this.reachability !== 'connected') return this.reachability;
    return this.moving.size > 0 ? 'rebalancing' : 'connected';
  }
}
