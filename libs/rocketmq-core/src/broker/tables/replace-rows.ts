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
