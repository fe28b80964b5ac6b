import { compareText } from '../message-queues.js';

/** Groups rows, sorted by their key. */
export function groupedBy<T>(rows: readonly T[], keyOf: (row: T) => string): (readonly [key: string, rows: readonly [T, ...T[]]])[] {
  const groups = Map.groupBy(rows, keyOf) as Map<string, [T, ...T[]]>;
  return [...groups].sort(([a], [b]) => compareText(a, b));
}

/** The first row with each key, sorted by key. */
export const distinctBy = <T>(rows: readonly T[], keyOf: (row: T) => string): T[] => groupedBy(rows, keyOf).map(([, [first]]) => first);

export const sumOf = <T>(rows: readonly T[], valueOf: (row: T) => number): number => rows.reduce((sum, row) => sum + valueOf(row), 0);
