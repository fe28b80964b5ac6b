import { OperationFailed } from '../../base/index.js';
import type { MessageQueue } from '../../protocol/index.js';
import type { Clock } from '../../runtime/index.js';
import { unknownBroker } from '../errors.js';
import type { BrokerCalls } from '../instance/calls.js';
import { byBroker } from '../message-queues.js';

export interface RedriveLockParts {
  readonly calls: Pick<BrokerCalls, 'lockQueues' | 'unlockQueues'>;
  readonly addressOf: (brokerName: string) => string | undefined;
  /** The group that has the locks. */
  readonly group: string;
  /** Different for each run, so that two runs of one client also exclude each other. */
  readonly clientId: string;
  readonly clock: Clock;
  readonly timeoutMs: number;
}

type Target = readonly [address: string, queues: readonly MessageQueue[]];

/** Time between two renewals. A broker releases a lock 60 s after its last renewal. As Java: RebalanceLockManager. */
export const RENEW_MS = 20_000;

/** Prevents two redrives of one group at the same time, in any process: both would resend the same messages. */
export class RedriveLock {
  private renewedMs = -Infinity;
  private targets: readonly Target[] | undefined;

  constructor(
    private readonly parts: RedriveLockParts,
    private readonly queues: readonly MessageQueue[],
  ) {}

  /** Takes or renews the locks. @throws OperationFailed `refused` when another run has a queue; CallRefused */
  async hold(): Promise<void> {
    const { clock, calls, group, clientId, timeoutMs } = this.parts;
    if (clock.monotonic() - this.renewedMs < RENEW_MS) return;
    this.targets ??= this.addressed();
    for (const [address, queues] of this.targets) {
      const locked = await calls.lockQueues(address, { group, clientId, queues }, { timeoutMs });
      if (locked.length < queues.length)
        throw new OperationFailed(
          'refused',
          `dead letters in ${queues[0]?.topic} are already being redriven, dismissed or copied by the broker: try again when that operation has finished. If it was interrupted, its lock expires within a minute`,
        );
    }
    this.renewedMs = clock.monotonic();
  }

  /** Releases the locks. Those of a broker that does not answer expire after a minute. */
  async release(): Promise<void> {
    const { calls, group, clientId, timeoutMs } = this.parts;
    const all = [...(this.targets ?? [])].map(([address, queues]) =>
      calls.unlockQueues(address, { group, clientId, queues }, { timeoutMs }).catch(() => undefined),
    );
    await Promise.all(all);
  }

  private addressed(): readonly Target[] {
    return [...byBroker(this.queues)].map(([brokerName, queues]) => [this.addressOf(brokerName), queues] as const);
  }

  private addressOf(brokerName: string): string {
    const address = this.parts.addressOf(brokerName);
    if (address === undefined) throw unknownBroker(brokerName);
    return address;
  }
}
