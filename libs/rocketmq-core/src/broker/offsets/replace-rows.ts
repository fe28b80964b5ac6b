import { isDeepStrictEqual } from 'node:util';

/** Makes `table` equal to `wanted`. @returns the names of the rows that were added, changed or removed */
export function replaceAllRows<T>(table: Map<string, T>, wanted: ReadonlyMap<string, T>): string[] {
  const changed = [...table.keys()].filter((name) => !wanted.has(name));
  for (const name of changed) table.delete(name);
  for (const [name, row] of wanted) {
    if (isDeepStrictEqual(table.get(name), row)) continue;
    table.set(name, row);
    changed.push(name);
  }
  return changed;
}

/** The named rows that the table has. */
export function rowsOf<T>(table: ReadonlyMap<string, T>, names: readonly string[]): Map<string, T> {
  const rows = new Map<string, T>();
  for (const name of names) {
    const row = table.get(name);
    if (row !== undefined) rows.set(name, row);
  }
  return rows;
}

/** Takes the named rows from `rows`, and removes those that are not there. */
export function replaceRows<T>(table: Map<string, T>, names: readonly string[], rows: ReadonlyMap<string, T>): void {
  for (const name of names) {
    const row = rows.get(name);
    if (row === undefined) table.delete(name);
    else table.set(name, row);
  }
}
