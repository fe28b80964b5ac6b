import type { RocketMQConnection } from '../connection/rocketmq.connection.js';

/** Operators may change the setting while the application runs. */
const VALID_MS = 60_000;
const MASTER_ID = 0;

/**
 * How often the brokers deliver a failed message of a group again (`retryMaxTimes`), for log entries and metrics. Read in the background: a delivery
 * does not wait for it, and the brokers apply the setting themselves.
 */
export class GroupRetryLimit {
  private limit: number | undefined;
  private readAtMs = -Infinity;

  constructor(
    private readonly group: string,
    private readonly connection: RocketMQConnection,
  ) {}

  /** The last known value. Undefined when no broker has answered: Apache's default is then the best guess. */
  get current(): number | undefined {
    this.refresh();
    return this.limit;
  }

  refresh(): void {
    const nowMs = this.connection.clock.monotonic();
    if (nowMs - this.readAtMs < VALID_MS) return;
    this.readAtMs = nowMs;
    // Brokers may refuse the request to applications without the rights of an administrator.
    this.read().catch(() => undefined);
  }

  private async read(): Promise<void> {
    const { cluster, groups } = this.connection.unwrap().admin();
    const { brokerAddrTable } = await cluster.info();
    for (const { brokerAddrs } of brokerAddrTable.values()) {
      const address = brokerAddrs.get(MASTER_ID);
      const config = address === undefined ? undefined : await groups.config(this.group, address, { mayCreate: true });
      if (config !== undefined) {
        this.limit = config.retryMaxTimes;
        return;
      }
    }
  }
}
