/** Held rows have negative positions, with this many for each second of their due time. The index of the positions is thus their index by time. */
export const HELD_PER_SECOND = 2 ** 20;

/** The position of the rows that are held until 1970. All positions are safe integers, because some drivers return them as numbers. */
export const HELD_FIRST = -Number.MAX_SAFE_INTEGER;

export const heldPosition = (second: number): number => HELD_FIRST + second * HELD_PER_SECOND;

/** The held rows below this position are due. */
export const heldDueBelow = (nowMs: number): number => heldPosition(Math.floor(nowMs / 1000) + 1);

/** The time at which a row becomes due, or Infinity if it is not held. */
export const heldUntil = (position: number): number =>
  position < 0 ? Math.floor((position - HELD_FIRST) / HELD_PER_SECOND) * 1000 : Infinity;
