import { sameDataVersion, type DataVersion } from '../../protocol/index.js';

/** A slave that has missed the changes of more rows copies the whole table. */
const NAMES_MAX = 5000;

/** The names of the rows that the last changes of a table concerned, so that a slave need not copy the other rows. */
export class RecentChanges {
  /** Oldest first, without a gap up to the present version. */
  private changes: { readonly before: DataVersion; readonly names: readonly string[] }[] = [];
  private size = 0;

  add(before: DataVersion, names: readonly string[]): void {
    this.changes.push({ before, names });
    this.size += sizeOf(names);
    while (this.size > NAMES_MAX) this.size -= sizeOf(this.changes.shift()?.names ?? []);
  }

  /** For a table that gets a version from elsewhere. */
  clear(): void {
    this.changes = [];
    this.size = 0;
  }

  /** @returns undefined unless a remembered change began at this version */
  since(version: DataVersion): string[] | undefined {
    const first = this.changes.findLastIndex(({ before }) => sameDataVersion(before, version));
    return first < 0 ? undefined : [...new Set(this.changes.slice(first).flatMap(({ names }) => names))];
  }
}

const sizeOf = (names: readonly string[]): number => Math.max(1, names.length);
