// The long set runs every contract with every library on every dialect. CI runs a fixed selection, which each suite names.
import { isLong } from '../../../../rocketmq-core/test/kit/sizes.js';
import type { DatabaseDialect } from '../../../src/index.js';
import { libraries, type OpenLibrary } from './libraries.js';
import { usesOldest } from './versions.js';

export const isWide = isLong || usesOldest;

export type Selection = Readonly<Record<DatabaseDialect, readonly (keyof typeof libraries)[]>>;

export function librariesOn(dialect: DatabaseDialect, inCi: Selection): [string, OpenLibrary][] {
  return Object.entries(libraries).filter(([name]) => isWide || inCi[dialect].some((selected) => selected === name));
}
