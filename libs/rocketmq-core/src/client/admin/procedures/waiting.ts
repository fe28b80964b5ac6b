import { OperationFailed } from '../../../base/index.js';
import { sleep, type Clock } from '../../../runtime/index.js';
import { duration } from '../../config/ranges.js';
import type { AdminCallLimits } from '../admin-call.js';

/** Waiting times of a procedure. */
export interface ProcedureOptions {
  /** How long producers may keep using an old route, ms. Default 40000: clients refresh routes every 30 s, and a send may follow. */
  readonly settleMs?: number;
  /** Time between two checks of the progress, ms; default 1000. */
  readonly pollMs?: number;
  /** Ends the procedure. Changes that were made stay, and the procedure can be called again. */
  readonly signal?: AbortSignal;
  /** Called with each check; describes what the procedure waits for. */
  readonly onWait?: (what: string) => void;
}

const SETTLE_MS = 40_000;
const POLL_MS = 1000;

/** The waiting times of a procedure. */
export class ProcedureWait {
  readonly settleMs: number;
  private readonly pollMs: number;

  constructor(
    private readonly clock: Clock,
    private readonly options: ProcedureOptions,
  ) {
    this.settleMs = duration('settleMs', options.settleMs, SETTLE_MS, 0);
    this.pollMs = duration('pollMs', options.pollMs, POLL_MS, 10);
  }

  get limits(): AdminCallLimits {
    const { signal } = this.options;
    return signal === undefined ? {} : { signal };
  }

  /** Waits until every producer has a route that is newer than this call. */
  async settled(): Promise<void> {
    this.options.onWait?.('producers to refresh their routes');
    await sleep(this.clock, this.settleMs, this.options.signal);
  }

  /**
   * Waits until `pending` returns an empty list.
   * @param pending describes what the procedure still waits for
   * @throws OperationFailed `aborted`
   */
  async until(pending: () => Promise<readonly string[]>): Promise<void> {
    for (let left = await pending(); left.length > 0; left = await pending()) {
      this.options.onWait?.(left.join(', '));
      if (this.options.signal?.aborted === true) throw new OperationFailed('aborted', `still waiting for ${left.join(', ')}`);
      await sleep(this.clock, this.pollMs, this.options.signal);
    }
  }
}
