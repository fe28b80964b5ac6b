import { isLong, SEARCH_TIMEOUT_MS, seed, sizes } from '../../../../rocketmq-core/test/kit/sizes.js';
import type { DatabaseDialect } from '../../../src/index.js';
import { driver, libraries, typeOrm, type Library } from '../database/libraries.js';
import { execute, numbers } from '../database/service.js';
import { World, type DatabaseServer } from '../database/world.js';
import { ambientDetails, joiningContract, mysqlStatements, timeLimits, typeOrmDetails } from './joining.suite.js';
import { nestingContract } from './nesting.suite.js';
import { Search } from './search.js';

export const PROGRAMS = 32;
/** These join through their own `@Transactional()`, so they also keep the guarantee without the option. */
const AMBIENT = ['nestjsCls', 'typeOrmTransactional'];
/** The transaction objects of these libraries open nested transactions. */
const NESTING = ['drizzle', 'typeOrm', 'prisma'];

/** Starts the server of a `describe` block, and a pool for the sessions that cause faults. */
export function useServer(dialect: DatabaseDialect, start: () => Promise<DatabaseServer>) {
  const running = {} as { server: DatabaseServer; rival: Library };
  beforeAll(async () => {
    running.server = await start();
    running.rival = driver(dialect, running.server.url);
    const tables = ['writes (id varchar(100) PRIMARY KEY)', 'locks (id int PRIMARY KEY, count int)', 'ballast (id int)'];
    await execute(running.rival, ...tables.map((table) => `CREATE TABLE ${table}`));
  });
  afterAll(async () => {
    await running.rival.close();
    await running.server.stop();
  });
  return running;
}

export function describeAtomicity(dialect: DatabaseDialect, start: () => Promise<DatabaseServer>): void {
  const running = useServer(dialect, start);

  describe.each(Object.entries(libraries))('with %s', (name, open) => {
    const world = new World(dialect, () => open(dialect, running.server.url));
    const modes = AMBIENT.includes(name) ? [true, false] : [true];
    const first = (isLong ? seed : 1) + Object.keys(libraries).indexOf(name) * sizes.atomicitySeeds;
    const runs = modes.flatMap((joins) => numbers(sizes.atomicitySeeds).map((at) => [first + at, joins] as const));

    it.each(runs)(
      'commits all effects of a generated handler once, or none (seed %s, joinTransactions %s)',
      async (own, joins) => expect(await new Search(world, running.rival, { seed: own, count: PROGRAMS, joins }).run()).toEqual([]),
      SEARCH_TIMEOUT_MS,
    );

    joiningContract(world, () => running.rival);
    if (AMBIENT.includes(name)) ambientDetails(world, () => running.rival, name);
    if (NESTING.includes(name)) nestingContract(world, () => running.rival, dialect);
  });

  describe('in detail', () => {
    const world = new World(dialect, () => typeOrm(dialect, running.server.url));
    for (const contract of [typeOrmDetails, timeLimits, ...(dialect === 'mysql' ? [mysqlStatements] : [])])
      contract(world, () => running.rival);
  });
}
