// What is particular to Sequelize and MikroORM. With TEST_LIBRARIES=orms, their Nest modules, the common contracts and the failover matrix run too.
import 'reflect-metadata';
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { eventually } from 'rocketmq-core/internal/testing';
import { MySql } from '../../../../rocketmq-core/test/kit/mysql.js';
import { Postgres } from '../../../../rocketmq-core/test/kit/postgres.js';
import { isConflict } from '../../../src/supervision/driver-errors.js';
import { compileNest } from '../../kit/compiled-nest.js';
import { useServer } from '../atomicity/atomicity.suite.js';
import { sendsInInnerHooks, suspendedSends, applicationSqlTransactions } from '../atomicity/application-transactions.suite.js';
import { transactionsByHand } from '../builders/transaction-objects.suite.js';
import { installed } from '../database/installed.js';
import { orms, sequelizeObjects, type OrmFolder, type Sequelize } from '../database/orms.js';
import { reasonContract } from '../database/reasons.suite.js';
import { usesOrms } from '../database/versions.js';
import { World } from '../database/world.js';
import { mikroOrmDetails } from './mikro-orm.suite.js';
import { sequelizeDetails } from './sequelize.suite.js';

const CONFLICT = {
  postgres: `DO 'BEGIN RAISE serialization_failure; END'`,
  mysql: `SIGNAL SQLSTATE '40001' SET MYSQL_ERRNO = 1213`,
};
const IN_CI = { postgres: ['mikroOrm6'], mysql: ['sequelize'] };

let folder: string;
let program: string;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'orms-'));
  if (usesOrms) [program = ''] = await compileNest(folder, ['test/services/orms-child']);
});
afterAll(() => rm(folder, { recursive: true }));

/** In a process, so that these modules load the ES modules of Nest with Node's own `require`. */
function nestModule(world: World, name: string, tools: OrmFolder, url: () => string): void {
  it('starts with its Nest module without a warning, writes and sends once through duplicates and retries, and exits', async () => {
    const { testing, topic } = world;
    await testing.createTopic(`${topic}-paid`);
    const args = [name, join(await installed(tools), 'package.json'), url(), topic];
    const child = fork(program, args, { env: { ...process.env, NAMESRV_ADDR: testing.namesrvAddr }, execArgv: [] });
    const exited = once(child, 'exit');
    try {
      expect((await Promise.race([once(child, 'message'), exited]))[0]).toEqual([]);
      await (await world.start({ relay: false })).template.sendBatch(topic, ['a', 'a', 'b']);
      await eventually(async () => (await world.count('rocketmq_idempotency')) === 2 && (await world.count('rocketmq_outbox')) === 0);
      child.disconnect();
      expect(await exited).toEqual([0, null]);
    } finally {
      child.kill();
    }
    expect((await testing.published(`${topic}-paid`)).map(({ payload }) => payload).sort()).toEqual(['a', 'b']);
    expect(await world.count('writes')).toBe(2);
  });
}

describe.each([
  ['postgres', () => Postgres.start()],
  ['mysql', () => MySql.start()],
] as const)('on %s', (dialect, start) => {
  const running = useServer(dialect, start);
  const url = () => running.server.url;

  describe.each(Object.entries(orms).filter(([name]) => usesOrms || IN_CI[dialect].includes(name)))('%s', (name, open) => {
    const world = new World(dialect, () => open(dialect, url()));
    const tools = name === 'mikroOrm7' ? 'mikro-orm-7' : 'orms';
    beforeEach(() => world.execute('DELETE FROM writes'));

    if (usesOrms) nestModule(world, name, tools, url);
    reasonContract(world);
    applicationSqlTransactions(world);
    (name === 'sequelize' ? sendsInInnerHooks : suspendedSends)(world);

    it("recognizes a conflict inside the library's error", async () => {
      expect(await world.library.ordinary.run(CONFLICT[dialect]).then(String, isConflict)).toBe(true);
    });

    if (name === 'sequelize') transactionsByHand(world, () => sequelizeObjects(world.library.client as Sequelize));
    if (name === 'sequelize') sequelizeDetails(world, url);
    else mikroOrmDetails(world, tools, url);
  });
});
