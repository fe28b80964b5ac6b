/** The part of the log that one elected master wrote. It ends where the next epoch starts, or with the log. */
export interface Epoch {
  readonly epoch: number;
  readonly startOffset: number;
}

/** The epochs of a log, oldest first, and its end. */
export interface LogHistory {
  readonly epochs: readonly Epoch[];
  readonly end: number;
}

export const lastEpochOf = (epochs: readonly Epoch[]): number => epochs.at(-1)?.epoch ?? 0;

/** Whether the epochs rise and their starts do not fall. */
export const isOrdered = (epochs: readonly Epoch[]): boolean =>
  epochs.every((one, i) => one.epoch > (epochs[i - 1]?.epoch ?? -1) && one.startOffset >= (epochs[i - 1]?.startOffset ?? 0));

/** A crash during a cut can leave epochs that start beyond the log, so the end of the log limits every epoch. */
export const endOfEpoch = ({ epochs, end }: LogHistory, index: number): number => Math.min(epochs[index + 1]?.startOffset ?? end, end);

/**
 * Compares two logs. An epoch has one writer, so logs that start it at the same offset are equal as far as both have it. As Java:
 * EpochFileCache.findConsistentPoint.
 * @returns the offset up to which the logs are equal; undefined without a common epoch
 */
export function commonEnd(own: LogHistory, other: LogHistory): number | undefined {
  for (const [index, { epoch, startOffset }] of [...own.epochs.entries()].reverse()) {
    const otherIndex = other.epochs.findLastIndex((one) => one.epoch === epoch && one.startOffset === startOffset);
    if (otherIndex >= 0) return Math.min(endOfEpoch(own, index), endOfEpoch(other, otherIndex));
  }
  return undefined;
}

/** Continues `earlier` with `later`. Earlier epochs without a byte are dropped, because Apache needs rising starts. */
export function joinEpochs(earlier: readonly Epoch[], later: readonly Epoch[]): readonly Epoch[] {
  const [first] = later;
  if (first === undefined) return earlier;
  return [...earlier.filter((one) => one.epoch < first.epoch && one.startOffset < first.startOffset), ...later];
}

/** Leaves out the epochs that have expired from a log, and those that start after its end. */
export const epochsWithin = (epochs: readonly Epoch[], start: number, end: number): readonly Epoch[] =>
  epochs.filter((one, i) => one.startOffset <= end && (epochs[i + 1]?.startOffset ?? Infinity) >= start);
