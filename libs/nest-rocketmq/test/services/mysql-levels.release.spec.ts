// Runs each cell of the manual's table of isolation levels.
import 'reflect-metadata';
import { readFileSync } from 'node:fs';
import { MySql } from '../../../rocketmq-core/test/kit/mysql.js';
import type { IdempotentOptions, IsolationLevel } from '../../src/index.js';
import { rowsOf } from '../../src/database/sql/base/database-adapter.js';
import { isLockTimeout } from '../../src/supervision/driver-errors.js';
import { Arrivals } from '../kit/listening.js';
import { driver, typeOrm, type Library } from './database/libraries.js';
import { execute } from './database/service.js';
import { World } from './database/world.js';

interface Scene {
  readonly world: World;
  /** The pool of another process. */
  readonly rival: Library;
  readonly handle: (values: number[], handler: (value: number) => Promise<void>) => Promise<void>;
}

/** Each returns whether its fault has occurred. They are in the order of the table's columns. */
const FAULTS: ((scene: Scene) => Promise<boolean>)[] = [
  async function booksTwice({ world, handle }) {
    const searched = new Arrivals<number>();
    await handle([1, 2], async (guest) => {
      await world.library.ordinary.transactions[0]?.(async (run) => {
        if (rowsOf(await run('SELECT id FROM bookings WHERE room = 7 FOR UPDATE')).length > 0) return;
        searched.add(guest);
        await searched.atLeast(2);
        await run(`INSERT INTO bookings VALUES (${guest}, 7)`);
      });
    });
    expect(await world.count('bookings')).toBeGreaterThan(0);
    return (await world.count('bookings')) > 1;
  },
  async function readsOldData({ world, rival, handle }) {
    let found: unknown[] = [];
    await handle([1], async () => {
      await world.library.ordinary.run('SELECT * FROM effects');
      await execute(rival, 'INSERT INTO bookings VALUES (1, 7)');
      found = [...rowsOf(await world.library.ordinary.run('SELECT id FROM bookings'))];
    });
    return found.length === 0;
  },
  async function blocksRequests({ world, rival, handle }) {
    let isBlocked = false;
    await world.execute('INSERT INTO bookings VALUES (1, 7)');
    await handle([1], async () => {
      await world.library.ordinary.run('SELECT room FROM bookings WHERE id = 1');
      isBlocked = await execute(rival, 'SELECT room FROM bookings WHERE id = 1 FOR UPDATE NOWAIT').then(() => false, isLockTimeout);
    });
    return isBlocked;
  },
  async function repeatsUnrelatedCalls({ world, handle }) {
    const calls = new Arrivals<number>();
    await handle([1, 2], async (id) => {
      await world.library.ordinary.run(`SELECT room FROM bookings WHERE id = ${id}`);
      calls.add(id);
      await calls.atLeast(2);
      await world.library.ordinary.run(`INSERT INTO bookings VALUES (${id}, ${id})`);
    });
    return calls.items.length > 2;
  },
];

const LEVELS: IsolationLevel[] = ['READ COMMITTED', 'REPEATABLE READ', 'SERIALIZABLE'];
const ROWS: [string, IdempotentOptions][] = [
  ...LEVELS.map((isolationLevel): [string, IdempotentOptions] => [isolationLevel, { isolationLevel }]),
  ['transaction: false', { transaction: false }],
];
const page = readFileSync('docs/nest/database.md', 'utf8').split('\n');

describe.each(['mariadb', 'mysql8'] as const)('an idempotent listener on %s', (product) => {
  let server: MySql;
  let rival: Library;
  beforeAll(async () => {
    server = await MySql.start(product);
    rival = driver('mysql', server.url);
    await execute(rival, 'CREATE TABLE bookings (id int PRIMARY KEY, room int, KEY (room))');
  });
  const world = new World('mysql', () => typeOrm('mysql', server.url));
  afterAll(() => rival.close().then(() => server.stop()));

  it.each(ROWS)('has exactly the faults that the manual lists for %s', async (name, idempotent) => {
    const service = await world.start();
    const handle: Scene['handle'] = async (values, handler) => {
      await service.listen(world.topic, handler, { idempotent, maxReconsumeTimes: 0 });
      await service.template.sendBatch(world.topic, values);
      await world.testing.drain({ timeoutMs: 60_000 });
    };
    const cells: string[] = [];
    for (const occurs of FAULTS) {
      await Promise.all([world.renew(), world.execute('TRUNCATE bookings')]);
      cells.push((await occurs({ world, rival, handle })) ? 'yes' : 'no');
    }
    expect(cells).toEqual(page.find((line) => line.startsWith(`| \`${name}\``))?.match(/\b(yes|no)\b/g));
  });
});
