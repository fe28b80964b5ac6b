// The long set runs every contract with every library on every dialect. CI runs a fixed selection, which each suite names.
import { isLong } from '../../../../rocketmq-core/test/kit/sizes.js';
import type { DatabaseDialect } from '../../../src/index.js';
import { libraries, type OpenLibrary } from './libraries.js';
import { orms } from './orms.js';
import { usesOldest, usesOrms } from './versions.js';

export const isWide = isLong || usesOldest || usesOrms;

export const testedLibraries: [string, OpenLibrary][] = Object.entries(usesOrms ? orms : libraries);

export type Selection = Readonly<Record<DatabaseDialect, readonly (keyof typeof libraries)[]>>;

export function librariesOn(dialect: DatabaseDialect, inCi: Selection): [string, OpenLibrary][] {
  return testedLibraries.filter(([name]) => isWide || inCi[dialect].some((selected) => selected === name));
}
