interface ScheduleSettings {
  readonly transactionCheckMax: number;
  readonly transactionCheckInterval: number;
}

/** When the broker checks an undecided transaction again, and when it gives up. */
export interface CheckSchedule {
  readonly checksMax: number;
  /** The pause that follows this many checks. With 0, the next check comes in the next round. */
  readonly pauseMs: (checks: number) => number;
}

/** This many checks come in successive rounds. They are all that Apache makes by default. */
const QUICK_CHECKS = 15;
const GROWTH = 1.25;
const PAUSE_MAX_MS = 3_600_000;
/** The transaction log of the Nest package can roll back for half of the seven days for which it keeps a row, so this must stay below that. */
const CHECKING_MS = 3 * 24 * 3_600_000;

/** The schedule counts checks and not the age of a transaction, so that the time without a producer does not use it up. */
export function checkSchedule({ transactionCheckMax, transactionCheckInterval: roundMs }: ScheduleSettings): CheckSchedule {
  if (transactionCheckMax > 0) return { checksMax: transactionCheckMax, pauseMs: () => 0 };
  const pauseMs = (checks: number) => (checks < QUICK_CHECKS ? 0 : Math.min(roundMs * GROWTH ** (checks - QUICK_CHECKS + 1), PAUSE_MAX_MS));
  let checksMax = 1;
  for (let spanMs = 0; spanMs < CHECKING_MS; checksMax += 1) spanMs += Math.max(roundMs, pauseMs(checksMax));
  return { checksMax, pauseMs };
}
