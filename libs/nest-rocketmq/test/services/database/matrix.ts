// The long set runs every contract with every library on every dialect. CI runs a fixed selection, which each suite names.
import { isLong } from '../../../../rocketmq-core/test/kit/sizes.js';
import type { DatabaseDialect } from '../../../src/index.js';
import { builders } from './builders.js';
import { libraries, type OpenLibrary } from './libraries.js';
import { orms, sequelize } from './orms.js';
import { prisma8 } from './prisma-8.js';
import { namedLibraries, usesBuilders, usesNext, usesOrms } from './versions.js';

function namedAmong(all: Readonly<Record<string, OpenLibrary>>): [string, OpenLibrary][] {
  return (namedLibraries ?? Object.keys(all)).map((name) => {
    const open = all[name];
    if (open === undefined) throw new RangeError(`TEST_LIBRARIES names ${name}, but its set has only ${Object.keys(all).join(', ')}`);
    return [name, open];
  });
}

function librariesOfSet(): Readonly<Record<string, OpenLibrary>> {
  if (usesBuilders) return builders;
  return usesOrms ? orms : { ...libraries, ...(usesNext && { prisma8 }) };
}

export const testedLibraries = namedAmong(librariesOfSet());

export type Selection = Readonly<Record<DatabaseDialect, readonly (keyof typeof libraries)[]>>;

export function librariesOn(dialect: DatabaseDialect, inCi: Selection): [string, OpenLibrary][] {
  // Some contracts hold six transactions at once, which is more than the default pool of Sequelize allows.
  if (usesOrms) return namedAmong({ ...orms, sequelize: (_, url) => sequelize(dialect, url, { pool: { max: 10 } }) });
  if (usesBuilders) return testedLibraries;
  return testedLibraries.filter(([name]) => isLong || namedLibraries !== undefined || inCi[dialect].some((selected) => selected === name));
}
