// The long set runs every contract with every library on every dialect. CI runs a fixed selection, which each suite names.
import { isLong } from '../../../../rocketmq-core/test/kit/sizes.js';
import type { DatabaseDialect } from '../../../src/index.js';
import { libraries, type OpenLibrary } from './libraries.js';
import { orms, sequelize } from './orms.js';
import { usesOldest, usesOrms } from './versions.js';

export const isWide = isLong || usesOldest || usesOrms;

export const testedLibraries: [string, OpenLibrary][] = Object.entries(usesOrms ? orms : libraries);

export type Selection = Readonly<Record<DatabaseDialect, readonly (keyof typeof libraries)[]>>;

export function librariesOn(dialect: DatabaseDialect, inCi: Selection): [string, OpenLibrary][] {
  // Some contracts hold six transactions at once, which is more than the default pool of Sequelize allows.
  if (usesOrms) return Object.entries<OpenLibrary>({ ...orms, sequelize: (_, url) => sequelize(dialect, url, { pool: { max: 10 } }) });
  return testedLibraries.filter(([name]) => isWide || inCi[dialect].some((selected) => selected === name));
}
