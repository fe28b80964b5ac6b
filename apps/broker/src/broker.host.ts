import type { Broker, BrokerHealth, Metric, Replica } from 'rocketmq-core/broker';

/** The state of the broker for the management endpoints. */
export class BrokerHost {
  private failure: string | undefined;
  private started = false;

  /** @param givesReasons whether anonymous callers may read why the broker is unhealthy */
  constructor(
    private readonly broker: Broker | Replica,
    readonly givesReasons = true,
  ) {
    broker.onFailure((reason) => (this.failure = reason));
  }

  get address(): string {
    return this.broker.address;
  }

  /** A broker is alive until its store fails, also during recovery and shutdown. */
  health(): BrokerHealth {
    if (this.failure !== undefined) return { status: 'down', reason: `the store has failed: ${this.failure}` };
    const health = this.started ? this.broker.health() : undefined;
    return health?.status === 'up' ? health : { status: 'up' };
  }

  mayRead(login: Parameters<Broker['mayRead']>[0]): boolean {
    return this.broker.mayRead(login);
  }

  readiness(): BrokerHealth {
    return this.broker.readiness();
  }

  /** @returns undefined while the store is not open yet */
  async metrics(): Promise<Metric[] | undefined> {
    return this.started ? this.broker.metrics() : undefined;
  }

  async start(): Promise<void> {
    await this.broker.start();
    this.started = true;
  }

  stop(deadlineMs: number): Promise<void> {
    return this.broker.stop(deadlineMs);
  }

  onFailure(listener: (reason: string) => void): void {
    this.broker.onFailure(listener);
  }
}
