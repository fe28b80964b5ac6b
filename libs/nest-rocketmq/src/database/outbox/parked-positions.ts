// A row is *parked* while it waits for a later time outside the order of its key, such as a delayed message that is still too early for the broker's timer.

/** Parked rows have negative positions, with this many for each second of their due time. The index of the positions is thus their index by time. */
export const PARKED_PER_SECOND = 2 ** 20;

/** The position of the rows that are parked until 1970. All positions are safe integers, because some drivers return them as numbers. */
export const PARKED_FIRST = -Number.MAX_SAFE_INTEGER;

export const parkedPosition = (second: number): number => PARKED_FIRST + second * PARKED_PER_SECOND;

/** The parked rows below this position are due. */
export const parkedDueBelow = (nowMs: number): number => parkedPosition(Math.floor(nowMs / 1000) + 1);

/** The time at which a row becomes due, or Infinity if it is not parked. */
export const parkedUntil = (position: number): number =>
  position < 0 ? Math.floor((position - PARKED_FIRST) / PARKED_PER_SECOND) * 1000 : Infinity;
