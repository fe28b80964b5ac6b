// What is particular to Knex and Kysely. With TEST_LIBRARIES=builders, each runs on both dialects, and the common contracts run with them too.
import 'reflect-metadata';
import { MySql } from '../../../../rocketmq-core/test/kit/mysql.js';
import { Postgres } from '../../../../rocketmq-core/test/kit/postgres.js';
import { useServer } from '../atomicity/atomicity.suite.js';
import { builders, type Knex, type Kysely } from '../database/builders.js';
import { usesBuilders, usesOldestBuilders } from '../database/versions.js';
import { World } from '../database/world.js';
import { knexDetails, knexObjects } from './knex.suite.js';
import { kyselyDetails, kyselyObjects } from './kysely.suite.js';
import { transactionObjects, transactionsByHand } from './transaction-objects.suite.js';

type Name = keyof typeof builders;

const ON_POSTGRES: Name[] = ['knex', 'kysely', 'kyselyOnPostgresJs'];
const ON_MYSQL: Name[] = usesBuilders ? ['knex', 'kysely'] : [];
const SERVERS = [
  { dialect: 'postgres', start: () => Postgres.start(), names: ON_POSTGRES },
  { dialect: 'mysql', start: () => MySql.start(), names: ON_MYSQL },
] as const;

describe.each(SERVERS.filter(({ names }) => names.length > 0))('on $dialect', ({ dialect, start, names }) => {
  const running = useServer(dialect, start);
  const url = () => running.server.url;

  describe.each(names)('%s', (name) => {
    const world = new World(dialect, () => builders[name](dialect, url()));
    const objects = () => (name === 'knex' ? knexObjects(world.library.client as Knex) : kyselyObjects(world.library.client as Kysely));

    transactionObjects(world, objects);
    if (name === 'knex' || !usesOldestBuilders) transactionsByHand(world, objects);
    if (name === 'knex') knexDetails(world, url);
    else kyselyDetails(world, url, name === 'kysely' ? 'native' : 'postgres.js');
  });
});
