import type { Logger } from '../../runtime/index.js';
import type { StoreIdentity } from '../registration/store-identity.js';

export interface StoreMarksOptions {
  readonly identity: Pick<StoreIdentity, 'recordedStart' | 'continues'>;
  readonly store: { readonly confirmOffset: number };
  /** A promoted slave has the log of its master, but not that master's starts. */
  readonly isPromoted: () => boolean;
  /** Whether the broker has already warned of another store. */
  readonly displacement: { readonly hasOccurred: boolean };
  readonly logger: Logger;
}

/**
 * A mark, `<start>-<end of the log>`, says in which log a consumer has reached its offset. The consumer keeps it and returns it with the offset.
 * It is the only witness of another store if the name servers have restarted too, as that of `rocketmq serve` always has.
 */
export class StoreMarks {
  private hasWarned = false;

  constructor(private readonly options: StoreMarksOptions) {}

  /**
   * A reader that stays in place keeps its end of the log, so a power cut that takes the messages of other queues does not set it back.
   * @param mark that of the request, which is absent for Apache's clients
   * @returns the mark for the response, if the client keeps marks and this start will be recognized later
   */
  next(mark: string | undefined, hasAdvanced: boolean): string | undefined {
    const start = this.options.identity.recordedStart;
    if (mark === undefined || start === undefined) return undefined;
    const seen = hasAdvanced ? undefined : parsed(mark);
    const isKept = seen !== undefined && this.options.identity.continues(seen.start, seen.logEnd);
    return `${start}-${isKept ? seen.logEnd : this.options.store.confirmOffset}`;
  }

  /** Whether the mark stems from another store, or from a part of the log that this store lacks. */
  isForeign(mark: string | undefined): boolean {
    const { identity, isPromoted, displacement, logger } = this.options;
    const seen = mark === undefined ? undefined : parsed(mark);
    if (seen === undefined || identity.continues(seen.start, seen.logEnd) || isPromoted()) return false;
    if (!this.hasWarned && !displacement.hasOccurred)
      logger.log('warn', 'consumers have read messages that this store does not contain, so they return to their committed offsets', {});
    this.hasWarned = true;
    return true;
  }
}

/** @returns undefined for the mark of a consumer that has read nothing yet */
function parsed(mark: string): { readonly start: string; readonly logEnd: number } | undefined {
  const dashAt = mark.indexOf('-');
  return dashAt < 1 ? undefined : { start: mark.slice(0, dashAt), logEnd: Number(mark.slice(dashAt + 1)) };
}
