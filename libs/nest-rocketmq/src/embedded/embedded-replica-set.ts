import { type BrokerHealth, Replica, type ReplicaOptions } from 'rocketmq-core/broker';
import { OperationFailed } from 'rocketmq-core/client';
import { sleep, SystemClock } from 'rocketmq-core/internal/runtime';

const POLL_MS = 20;
const TIMEOUT_MS = 60_000;

/** Brokers in controller mode that run in this process. */
export class EmbeddedReplicaSet {
  private readonly running = new Map<ReplicaOptions, Replica>();
  private isStopped = false;

  /** @param inSyncCount how many replicas the controller has recorded as in sync */
  constructor(
    private readonly replicas: readonly ReplicaOptions[],
    private readonly inSyncCount: () => number,
    private readonly onFailure: (reason: string) => void = () => undefined,
  ) {}

  /** Of the master. @throws OperationFailed `unavailable` while there is none */
  get address(): string {
    if (this.master === undefined) throw new OperationFailed('unavailable', 'the replica set has no master', { retriable: true });
    return this.master.address;
  }

  /** The set has one gateway, so that its endpoint outlasts `stopMaster`. The oldest running replica is its host. */
  get gatewayHost(): Replica['gatewayHost'] {
    const [oldest] = this.running.values();
    if (oldest === undefined) throw new OperationFailed('unavailable', 'no replica is running');
    return oldest.gatewayHost;
  }

  health(): BrokerHealth {
    return this.master?.readiness() ?? { status: 'down', reason: 'the replica set has no master' };
  }

  /** Starts the replicas that do not run, and resolves when all are in sync. */
  async start(): Promise<void> {
    for (const options of this.replicas) {
      if (this.isStopped || this.running.has(options)) continue;
      const replica = new Replica(options);
      this.running.set(options, replica);
      replica.onFailure(this.onFailure);
      await replica.start();
    }
    await this.settled();
  }

  /** Cuts the connections of the master without waiting for its requests. */
  async stopMaster(): Promise<void> {
    // Otherwise no replica may be fit to take over.
    await this.settled();
    for (const [options, replica] of [...this.running].filter(([, one]) => one === this.master)) {
      await replica.stop(0);
      this.running.delete(options);
    }
  }

  /** Resolves when a master takes sends and all running replicas are in sync. @throws OperationFailed `timeout`, `closed` */
  async settled(timeoutMs = TIMEOUT_MS): Promise<void> {
    const clock = new SystemClock();
    const endMs = clock.monotonic() + timeoutMs;
    for (let problem = this.problem(); problem !== undefined; problem = this.problem()) {
      if (this.isStopped) throw new OperationFailed('closed', 'the replica set was stopped');
      if (clock.monotonic() >= endMs)
        throw new OperationFailed('timeout', `the replica set did not become ready within ${timeoutMs} ms: ${problem}`);
      await sleep(clock, POLL_MS);
    }
  }

  /** The master first, because its running sends need the slaves. */
  async stop(deadlineMs: number): Promise<void> {
    this.isStopped = true;
    await this.master?.stop(deadlineMs, { handsOver: false });
    await Promise.all([...this.running.values()].map((replica) => replica.stop(0)));
  }

  private get master(): Replica | undefined {
    return [...this.running.values()].find(({ role }) => role === 'master');
  }

  private problem(): string | undefined {
    const unready = [this.health(), ...[...this.running.values()].map((replica) => replica.readiness())].find(
      (health) => health.status === 'down',
    );
    if (unready !== undefined) return unready.reason;
    return this.inSyncCount() < this.running.size ? 'some replicas are not in sync' : undefined;
  }
}
