import { sql } from 'drizzle-orm';
import { withReplicas } from 'drizzle-orm/mysql-core';
import { drizzle as drizzleMysql, type MySql2Database, type MySql2PreparedQueryHKT, type MySql2QueryResultHKT } from 'drizzle-orm/mysql2';
import { drizzle } from 'drizzle-orm/node-postgres';
import { createPool } from 'mysql2/promise';
import { EventEmitter } from 'node:events';
import pg from 'pg';
import { watchOf } from '../../unit-of-work/transaction-watch.js';
import { watchCommit } from './commit-watch.js';
import { drizzleAdapter } from './drizzle.js';
import { mysql2Adapter } from './mysql2.js';
import { pgAdapter } from './pg.js';
import { prismaAdapter } from './prisma.js';
import { typeOrmAdapter, typeOrmTransactionalAdapter } from './typeorm.js';

describe('the adapters on a pool of pg', () => {
  const failure = new Error('Client has encountered a connection error');
  const fail = () => Promise.reject(failure);
  const fakePool = () => Object.assign(new EventEmitter(), { connect: fail });
  type Pool = ReturnType<typeof fakePool>;
  const sourceOn = (master: Pool) => ({ driver: { master }, manager: { query: fail }, transaction: fail });

  it('run the queries of a pool behind a proxy that wraps its functions, as @nestjs/observe does', async () => {
    const pool = new pg.Pool();
    await pool.end();
    const get = (_: object, name: string): unknown => {
      const value: unknown = Reflect.get(pool, name);
      return typeof value === 'function' ? (...args: unknown[]): unknown => Reflect.apply(value, pool, args) : value;
    };
    const observed = new Proxy<pg.Pool>(pool, { get });
    pgAdapter(observed).guard?.intercept(() => undefined, watchOf(observed));
    await expect(observed.query('SELECT 1')).rejects.toThrow('after calling end');
  });

  it.each([
    ['pg', (pool: Pool) => pgAdapter(pool)],
    ['TypeORM', (pool: Pool) => typeOrmAdapter(sourceOn(pool))],
    ['typeorm-transactional', (pool: Pool) => typeOrmTransactionalAdapter(sourceOn(pool), fail)],
  ])('survive a connection that is lost before %s listens to it', async (_name, adapterOn) => {
    const [pool, client] = [fakePool(), new EventEmitter()];
    await expect(adapterOn(pool).transaction(fail)).rejects.toBe(failure);
    pool.emit('acquire', client);
    expect(() => client.emit('error', failure)).not.toThrow();
  });
});

describe('the clients that a pool of pg lends', () => {
  class Client extends EventEmitter {
    readonly connectionParameters = {};
    readonly texts: string[] = [];
    query(text: string) {
      return Promise.resolve(this.texts.push(text));
    }
  }
  function lent() {
    const [pool, first, second] = [new pg.Pool(), new Client(), new Client()];
    pgAdapter(pool).guard?.intercept(() => undefined, watchOf(pool));
    for (const client of [first, second]) pool.emit('acquire', client);
    return [first, second] as const;
  }
  const addStep = (client: Client) => watchCommit(client)?.set(client, { run: async (query) => void (await query('the step')) });

  it('run a borrowed query method on its receiver, even while the lender waits for its COMMIT', async () => {
    const [first, second] = lent();
    await first.query.call(second, 'SELECT 1');
    addStep(first);
    await first.query.call(second, 'COMMIT');
    expect([first.texts, second.texts]).toEqual([[], ['SELECT 1', 'COMMIT']]);
  });

  it('take the steps before one COMMIT without a second wrapper around their query method', async () => {
    const [client] = lent();
    const wrapper: unknown = Reflect.get(client, 'query');
    addStep(client);
    expect(Reflect.get(client, 'query')).toBe(wrapper);
    await Promise.all([client.query('COMMIT'), client.query('SELECT 1')]);
    await client.query('COMMIT');
    expect(client.texts).toEqual(['the step', 'COMMIT', 'SELECT 1', 'COMMIT']);
  });
});

describe('set-ups that cannot keep a transaction atomic', () => {
  const onPostgresJs = { constructor: { [Symbol.for('drizzle:entityKind')]: 'PostgresJsDatabase' }, transaction: String };

  it.each([
    ['a single Client', () => pgAdapter(new pg.Client() as never)],
    ['not a single connection', () => mysql2Adapter({} as never)],
    ['the drizzle instance uses a single connection', () => drizzleAdapter(drizzle(new pg.Client()), sql)],
    ['postgres.js is not supported', () => drizzleAdapter(onPostgresJs as never, sql)],
  ])('are refused with "%s"', (text, create) => expect(create).toThrow(text));

  it('include an older Prisma without poolSize, which is reported', () => {
    const warning = (poolSize?: number) =>
      prismaAdapter({ _clientVersion: '6.19.0' } as never, { dialect: 'postgres', ...(poolSize && { poolSize }) }).warning;
    expect([warning(), warning(9)]).toEqual([expect.stringContaining('Pass poolSize'), undefined]);
  });

  it('do not include the replicas of drizzle on MySQL', async () => {
    const pool = createPool({ connectionLimit: 5 });
    // TypeScript 7.1 does not infer the driver's types for `withReplicas`.
    const replicated = withReplicas<
      MySql2QueryResultHKT,
      MySql2PreparedQueryHKT,
      Record<string, never>,
      Record<string, never>,
      MySql2Database
    >(drizzleMysql(pool), [drizzleMysql(pool)]);
    expect(drizzleAdapter(replicated, sql)).toMatchObject({ dialect: 'mysql', poolSize: 5 });
    await pool.end();
  });
});
