// The combinations of database servers and libraries that the checks run beyond the defaults. Each supported value appears once.
// `libraries` is a value of TEST_LIBRARIES, and `specs` is a pattern for paths below `test/services`.

export const ciStacks = {
  mysql: { servers: { mysql: '8.4' }, libraries: 'oldest:typeOrm', specs: 'atomicity/mysql' },
};

export const releaseStacks = {
  'postgres-oldest': {
    servers: { postgres: '13' },
    libraries: 'oldest:prisma,drizzle',
    specs: '(atomicity|database|failover)/postgres',
  },
  'postgres-newest': {
    servers: { postgres: '18' },
    libraries: 'orms:sequelize,mikroOrm7',
    specs: '(atomicity|database|failover)/postgres',
  },
  'postgres-next': {
    servers: {},
    libraries: 'next:drizzle,prisma8',
    specs: '(atomicity|database|failover|rehearsal)/postgres',
  },
  'mysql-oldest': {
    servers: { mysql: '8.0' },
    libraries: 'oldest:typeOrmTransactional',
    specs: '(atomicity|database|failover)/mysql',
  },
  'mysql-newest': { servers: { mysql: '9.6' }, libraries: 'next:prisma,drizzle', specs: '(atomicity|database|failover)/mysql' },
  orms: { servers: {}, libraries: 'orms:mikroOrm6', specs: '(atomicity|failover)/mariadb|orms/' },
  builders: { servers: {}, libraries: 'builders:kysely,knex', specs: '(atomicity|database|failover|rehearsal|timers)/postgres|builders/' },
  'builders-mariadb': { servers: {}, libraries: 'builders:knex,kysely', specs: '(atomicity|database|failover|rehearsal)/mariadb' },
  'builders-oldest': { servers: {}, libraries: 'oldest-builders:knex,kysely', specs: '(atomicity|failover|timers)/postgres|builders/' },
  // Without a watchdog, postgres.js cannot pass the contract for failovers.
  'postgres-js': { servers: {}, libraries: 'builders:kyselyOnPostgresJs', specs: '(atomicity|database|rehearsal|timers)/postgres' },
  'mongodb-oldest': { servers: { mongodb: '6.0' }, specs: 'mongodb/(mongoose-|replica-set)' },
};

/** The variables that make the test kit start these servers and load these libraries. */
export const variablesOf = ({ servers, libraries = 'newest' }) =>
  [...Object.entries(servers).map(([name, version]) => `${name.toUpperCase()}_VERSION=${version}`), `TEST_LIBRARIES=${libraries}`].join(
    ' ',
  );
