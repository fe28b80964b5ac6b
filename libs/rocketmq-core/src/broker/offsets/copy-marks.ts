// The floor of a row passes a failed message because the log has its copy. Marks say how far back a row must go for a shorter log.
import type { CopyMark, SavedRow } from '../../protocol/index.js';

const MARKS_MAX = 16;

const merged = (one: CopyMark, other: CopyMark): CopyMark => ({
  queueOffset: Math.min(one.queueOffset, other.queueOffset),
  physicalOffset: Math.max(one.physicalOffset, other.physicalOffset),
});

/**
 * Beyond the limit two neighbours become one mark, which can only cause duplicates. They are those that cover the least of the log in relation
 * to their age, so the duplicates stay in proportion to what a log has lost.
 */
export function withCopy(earlier: readonly CopyMark[], copy: CopyMark): readonly CopyMark[] {
  const marks = earlier.toSpliced(earlier.findLastIndex(({ physicalOffset }) => physicalOffset <= copy.physicalOffset) + 1, 0, copy);
  if (marks.length <= MARKS_MAX) return marks;
  const endOf = (at: number) => marks[at]?.physicalOffset ?? 0;
  const coarseness = (at: number) => (endOf(at + 1) - endOf(at - 1)) / (endOf(marks.length - 1) - endOf(at + 1) + 1);
  let finest = 0;
  for (let at = 1; at < marks.length - 1; at += 1) if (coarseness(at) < coarseness(finest)) finest = at;
  return marks.toSpliced(finest, 2, marks.slice(finest, finest + 2).reduce(merged));
}

/** The row for a log that ends at `logEnd`: it hands out again each message whose copy may lie beyond that. */
export function rowWithin(row: SavedRow, logEnd: number): SavedRow {
  const { copies = [] } = row;
  const firstLost = copies.findIndex(({ physicalOffset }) => physicalOffset >= logEnd);
  if (firstLost < 0) return row;
  const cursor = Math.min(row.cursor, copies.slice(firstLost).reduce(merged).queueOffset);
  return { cursor, leases: row.leases.filter(({ queueOffset }) => queueOffset < cursor), copies: copies.slice(0, firstLost) };
}
