import { isOperationFailed, OperationFailed } from '../../../base/index.js';
import {
  decodeHARuntimeInfo,
  GetAllConsumerOffset,
  GetAllDelayOffset,
  GetBrokerHaStatus,
  GetTimerCheckPoint,
  GetTimerMetrics,
  isBrokerGroup,
} from '../../../protocol/index.js';
import { decodeTimerCheckpoint } from '../../../store/index.js';
import type { DelayProgress } from '../../delay/delayed-delivery.js';
import { parseLevels } from '../../delay/level-table.js';
import { timerCounts } from '../../tables/count-loop.js';
import type { OffsetSnapshot } from '../../offsets/offset-table.js';
import { parseReplicaOffsets } from '../../tables/table-files.js';
import { PendingSnapshot } from './pending-snapshot.js';
import { hasCheckpoints, limitedTo, PopRowCopy } from './pop-row-copy.js';
import type { Call } from '../replica-calls.js';
import type { RoleParts } from '../role-parts.js';

interface Progress extends DelayProgress {
  readonly offsets: OffsetSnapshot;
  /** Missing if the offsets of groups may be outdated already. */
  readonly outdatings?: number;
}

/** The offsets have no usable version and come as a whole. For each multiple of this size, one round is left out. */
const OFFSETS_SIZE_PER_ROUND = 512 * 1024;

/** @returns the end of the log of the master @throws OperationFailed `unavailable` when the broker is not a master */
export async function masterLogEnd(call: Call): Promise<number> {
  const { master, masterCommitLogMaxOffset } = decodeHARuntimeInfo((await call(GetBrokerHaStatus, {})).body);
  if (!master) throw new OperationFailed('unavailable', 'the broker is no longer the master');
  return masterCommitLogMaxOffset;
}

/**
 * Copies from one master how far groups, delay levels, the timer and the transaction checks have come.
 *
 * Invariant: progress of the broker itself applies only once the log has the messages that it produced. Otherwise a promoted slave would count a
 * delayed message as delivered, or a transaction as committed, without having the result.
 */
export class ProgressCopy {
  private readonly waiting = new PendingSnapshot<Progress>();
  private offsets: OffsetSnapshot | undefined;
  private readonly popRows: PopRowCopy;
  private roundsToSkip = 0;
  /** Calls of `outdateOffsets`. */
  private outdatings = 0;

  constructor(
    private readonly parts: Pick<RoleParts, 'tables' | 'store' | 'delays' | 'config'>,
    private readonly call: Call,
  ) {
    this.popRows = new PopRowCopy(parts.store, parts.tables.offsets);
  }

  async copy(): Promise<void> {
    const offsets = await this.copyOffsets();
    if (!this.waiting.isEmpty) return;
    const { outdatings } = this;
    const delays = await this.readDelays();
    // The end of the master's log is read last, so that it covers all this progress.
    this.waiting.offer({ ...delays, offsets, outdatings }, await masterLogEnd(this.call));
    await this.applyReached();
  }

  /** Needs no master. */
  async applyReached(): Promise<void> {
    const { store, tables, delays } = this.parts;
    const { maxPhysicalOffset, dispatchBehindBytes } = store.figures();
    const waiting = store.isReopening ? undefined : this.waiting.takeIfReached(maxPhysicalOffset - dispatchBehindBytes);
    if (waiting === undefined) return;
    // The version stays that of the other groups, whose copy is newer.
    tables.offsets.replace({ ...tables.offsets.snapshot(), offsets: waiting.offsets.offsets }, isBrokerGroup);
    if (this.offsets !== undefined && waiting.outdatings === this.outdatings && hasCheckpoints(this.offsets))
      this.takeGroups(limitedTo(this.offsets, [tables.offsets.snapshot(), waiting.offsets]));
    await delays.follow(waiting);
  }

  dropWaiting(): void {
    this.popRows.outdate();
    this.waiting.invalidate();
  }

  /** Offsets that are on their way from the master must not be used. */
  outdateOffsets(): void {
    this.popRows.outdate();
    this.outdatings += 1;
    this.roundsToSkip = 0;
  }

  /** Copies the offsets of groups, however large the table is. */
  async copyOffsetsNow(): Promise<void> {
    this.popRows.outdate();
    this.roundsToSkip = 0;
    const offsets = await this.copyOffsets();
    // Only our masters mark changes, and they write no checkpoints.
    if (hasCheckpoints(offsets)) this.takeGroups(offsets);
  }

  /** For a master that has ended its log, so that its successor does not repeat the deliveries since the last round. */
  async copyDelaysNow(): Promise<void> {
    const { offsets } = this;
    if (offsets === undefined) return;
    const delays = await this.readDelays();
    const logEnd = await masterLogEnd(this.call);
    this.waiting.invalidate();
    this.waiting.offer({ ...delays, offsets }, logEnd);
  }

  private async readDelays(): Promise<DelayProgress> {
    const levels = parseLevels((await this.call(GetAllDelayOffset, {})).body);
    return { levels, timer: await this.readTimer() };
  }

  private async copyOffsets(): Promise<OffsetSnapshot> {
    if (this.offsets !== undefined && this.roundsToSkip > 0) {
      this.roundsToSkip -= 1;
      return this.offsets;
    }
    const { outdatings } = this;
    const { body } = await this.call(GetAllConsumerOffset, {});
    if (outdatings !== this.outdatings) return this.copyOffsets();
    this.roundsToSkip = Math.floor((body?.length ?? 0) / OFFSETS_SIZE_PER_ROUND);
    this.offsets = parseReplicaOffsets(body);
    const applicable = this.popRows.applicable(this.offsets);
    this.takeGroups(hasCheckpoints(applicable) ? limitedTo(applicable, [this.parts.tables.offsets.snapshot()]) : applicable);
    return this.offsets;
  }

  private takeGroups(snapshot: OffsetSnapshot): void {
    this.parts.tables.offsets.replace(snapshot, (group) => !isBrokerGroup(group));
  }

  private async readTimer(): Promise<DelayProgress['timer']> {
    if (!this.parts.config.timerWheelEnable) return undefined;
    try {
      const { body = Buffer.alloc(0) } = await this.call(GetTimerCheckPoint, {});
      const { readTimeMs, masterQueueOffset: queueOffset, partialTick } = decodeTimerCheckpoint(body);
      const counts = timerCounts.decode((await this.call(GetTimerMetrics, {})).body);
      return { readTimeMs, queueOffset, partialTick, counts };
    } catch (error) {
      // A master without a timer refuses both requests.
      if (isOperationFailed(error) && error.reason === 'refused') return undefined;
      throw error;
    }
  }
}
