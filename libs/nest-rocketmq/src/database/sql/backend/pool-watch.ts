import type { Logger } from 'rocketmq-core/client';
import { Loop } from 'rocketmq-core/internal/runtime';
import type { RocketMQListenerRegistry } from '../../../receiving/consumers/listener.registry.js';
import type { TransactionRunner } from '../runner/transaction-runner.js';

const PROBE_INTERVAL_MS = 5000;

/**
 * Names the listeners that may have exhausted the pool. Calls that each hold a connection and wait for a second one never end, and most pools let them
 * wait without a limit, so that nothing would be logged.
 */
export class PoolWatch {
  /** Asks for a connection while listeners run, because the calls of those without `@Idempotent` do not pass through the runner. */
  readonly probe: Loop;

  constructor(
    private readonly runner: TransactionRunner<unknown>,
    private readonly registry: RocketMQListenerRegistry,
    logger: Logger,
  ) {
    const { clock } = runner;
    this.probe = new Loop({
      name: 'database pool check',
      clock,
      logger,
      periodMs: PROBE_INTERVAL_MS,
      run: () => this.connect(),
    });
  }

  get problem(): string | undefined {
    const { problem, isPoolSlow } = this.runner.waits;
    const names = isPoolSlow ? this.runningListeners() : [];
    if (problem === undefined || names.length === 0) return problem;
    return (
      `${problem}. Calls to ${names.join(', ')} are running. If the database is available, each call may be holding one connection while waiting for ` +
      'a second one. In that case, make each call use a single connection with @Idempotent(), or keep the concurrency of ' +
      'these listeners below the pool size'
    );
  }

  private runningListeners(): string[] {
    return this.registry.list().flatMap(({ name, running }) => (running > 0 ? [name] : []));
  }

  private connect(): void {
    if (this.runner.waits.isPoolSlow || this.runningListeners().length === 0) return;
    // Only the wait matters, and the shutdown must not depend on it.
    this.runner.maintain(() => Promise.resolve()).catch(() => undefined);
  }
}
