import { MASTER_ID } from '../../protocol/index.js';
import type { BrokerAddress, RouteTable } from '../instance/route-table.js';
import type { PullOutcome } from './pull.js';

/** Longest pause between the pulls of a queue whose master may be about to change, ms. */
export const FAILOVER_PAUSE_MS = 500;

export type ReplicaAddresses = Pick<RouteTable, 'readAddress' | 'isReplicated'>;

/** Chooses the replica from which a queue is pulled: the one that the last answer suggested. As Java: PullAPIWrapper.pullFromWhichNodeTable. */
export class PullSource {
  private brokerId = MASTER_ID;
  private isSlave = false;

  constructor(
    private readonly table: ReplicaAddresses,
    private readonly brokerName: string,
  ) {}

  next(): BrokerAddress | undefined {
    const broker = this.table.readAddress(this.brokerName, this.brokerId);
    this.isSlave = broker !== undefined && broker.brokerId !== MASTER_ID;
    return broker;
  }

  /**
   * @returns false for the answer of a slave that brings the queue no further. The caller ignores it and pauses: a slave may be behind, so it must
   * not set a consumer back, and Apache's slaves answer at once instead of holding a pull
   */
  answered(outcome: PullOutcome, queueOffset: number): boolean {
    this.brokerId = 'nextBrokerId' in outcome ? outcome.nextBrokerId : MASTER_ID;
    if (!this.isSlave || outcome.kind === 'found' || outcome.kind === 'refused') return true;
    // Only the master can tell that messages have expired: a slave may have joined with the last segment.
    return outcome.kind === 'nothing' && outcome.nextOffset > queueOffset;
  }

  /** The pull failed for a reason that a fail-over may have. @returns how long to pause instead of `usualMs` */
  failed(usualMs: number): number {
    this.brokerId = MASTER_ID;
    return this.table.isReplicated(this.brokerName) ? Math.min(usualMs, FAILOVER_PAUSE_MS) : usualMs;
  }
}
