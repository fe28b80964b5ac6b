import { promisify } from 'node:util';
import { createPool, type Pool, type PoolConnection } from 'mysql2';
import { mysql2Adapter } from '../../../src/index.js';
import { held } from '../database/dialect.suite.js';
import type { ServiceOptions } from '../database/service.js';
import type { World } from '../database/world.js';
import { refusal } from './joining.suite.js';

const insert = (value: number) => `INSERT INTO effects VALUES (${value})`;

/** Code that manages the connections and sessions of `mysql2` itself. */
export function mysqlConnections(world: World, url: () => string): void {
  describe('with connections of mysql2', () => {
    const pools: Pool[] = [];
    afterAll(() => Promise.all(pools.map((pool) => pool.promise().end())));

    async function start(options: ServiceOptions = {}, onConnect = 'DO 1') {
      const callbacks = createPool({ uri: url(), connectionLimit: 3 });
      callbacks.on('connection', (connection) => void connection.query(onConnect));
      pools.push(callbacks);
      const pool = callbacks.promise();
      const service = await world.start({ adapter: mysql2Adapter(pool), relay: false, ...options });
      const connect = promisify<PoolConnection>(callbacks.getConnection.bind(callbacks));
      const play = (...texts: string[]) =>
        service.database.transaction(async () => {
          const connection = await pool.getConnection();
          for (const text of texts) await connection.query(text);
          connection.release();
        });
      return { service, database: service.database, callbacks, pool, connect, play };
    }

    it('does not lend a joined connection to other code after pool.releaseConnection', async () => {
      const { service, database, callbacks, pool, connect } = await start();
      const open = await held((hold) => database.transaction(async () => (callbacks.releaseConnection(await connect()), hold())));
      const other = await pool.getConnection();
      await other.query(insert(1));
      other.release();
      await expect(open.end(refusal)).rejects.toBe(refusal);
      expect(await service.effects()).toEqual([1]);
    });

    it('keeps code that waits for the pool out of a transaction that destroys a second connection', async () => {
      const { service, database, pool } = await start();
      const [second, third] = [await pool.getConnection(), await pool.getConnection()];
      const work = async () => {
        const waiting = database.outside(() => pool.getConnection());
        second.destroy();
        const other = await waiting;
        await database.outside(() => other.query(insert(1)));
        for (const connection of [other, third]) connection.release();
        throw refusal;
      };
      await expect(database.transaction(work)).rejects.toBe(refusal);
      expect(await service.effects()).toEqual([1]);
    });

    it.each(['changeUser', 'reset'])('allows %s, which rolls back, only before the first write', async (method) => {
      const { service, database, pool } = await start();
      const reset = async () => {
        const connection = await pool.getConnection();
        await (method === 'reset' ? connection.reset() : connection.changeUser({})).finally(() => connection.release());
      };
      await expect(database.transaction(() => pool.query(insert(1)).then(reset).catch(String))).rejects.toThrow(method);
      await database.transaction(() => reset().then(() => pool.query(insert(2))));
      expect(await service.effects()).toEqual([2]);
    });

    it('runs the statement of a wrapper that passes undefined after the callback', async () => {
      const { service, database, callbacks } = await start();
      const work = () => new Promise((resolve) => void callbacks.query(insert(1), resolve as never, undefined));
      await database.transaction(work);
      expect(await service.effects()).toEqual([1]);
    });

    it.each([
      ['a second BEGIN has committed', ['BEGIN', insert(1), 'BEGIN', insert(2), 'ROLLBACK']],
      ['autocommit has been turned off', ['SET autocommit = 0', insert(1), 'ROLLBACK', 'SET autocommit = 1']],
    ])('refuses a rollback that would have another result after %s', async (_, texts) => {
      const { service, play } = await start();
      await expect(play(...texts)).rejects.toThrow('rollback');
      await play('SET autocommit = 0', 'SELECT 1', 'ROLLBACK', insert(3), 'COMMIT', 'SELECT 1', 'ROLLBACK', 'SET autocommit = 1');
      expect(await service.effects()).toEqual([3]);
    });

    it.each([
      ['a second BEGIN', ['BEGIN', insert(1), 'BEGIN', 'ROLLBACK', 'SELECT 1']],
      ['SET autocommit = 0', ['SET autocommit = 0', insert(1), 'ROLLBACK', 'SET autocommit = 1']],
    ])('keeps the error of work that rolls back after %s and then throws', async (_, texts) => {
      const { service, database, pool, play } = await start();
      const failing = () => database.transaction(() => play(...texts).then(() => Promise.reject(refusal)));
      await expect(failing()).rejects.toBe(refusal);
      await database.transaction(() => failing().catch(() => pool.query(insert(2))));
      expect(await service.effects()).toEqual([2]);
    });

    it('allows such a rollback if the connection has changed no row', async () => {
      const { service, play } = await start();
      const miss = 'UPDATE effects SET value = 0 WHERE value < 0';
      await play('SET autocommit = 0', miss, 'ROLLBACK', 'SET autocommit = 1', insert(1));
      await play(insert(2), 'BEGIN', miss, 'BEGIN', insert(3), 'ROLLBACK');
      await play(insert(4), 'SET autocommit = 0', 'SELECT 1', 'ROLLBACK', 'SET autocommit = 1');
      expect(await service.effects()).toEqual([1, 2, 4]);
    });

    it('refuses such a rollback after a stored procedure, but undoes that procedure after a single BEGIN', async () => {
      const { service, play } = await start();
      await world.execute(`CREATE PROCEDURE writes_one() ${insert(1)}`);
      const call = 'CALL writes_one()';
      await expect(play('SET autocommit = 0', call, 'ROLLBACK', 'SET autocommit = 1')).rejects.toThrow('with one BEGIN');
      await expect(play('BEGIN', call, 'BEGIN', 'ROLLBACK')).rejects.toThrow('with one BEGIN');
      await play('BEGIN', call, 'ROLLBACK', insert(2));
      expect([await service.effects(), service.warnings]).toEqual([[2], []]);
    });

    it('accepts code that restores the default isolation level of its session', async () => {
      const { service, play } = await start({ isolationLevel: 'READ COMMITTED' });
      await play(...['READ UNCOMMITTED', 'REPEATABLE READ'].map((level) => `SET SESSION TRANSACTION ISOLATION LEVEL ${level}`));
      expect(service.warnings).toEqual([]);
    });

    it.each([
      ['SET SESSION TRANSACTION ISOLATION LEVEL SERIALIZABLE', "Set isolationLevel: 'SERIALIZABLE'"],
      ['LOCK TABLES effects WRITE', 'FOR UPDATE'],
    ])('refuses %s, which would not protect the transaction', async (text, remedy) => {
      const { service, database, pool, play } = await start();
      await expect(play(text, insert(1))).rejects.toThrow(remedy);
      const ignoring = () =>
        pool
          .query(text)
          .catch(String)
          .then(() => pool.query(insert(2)));
      await expect(database.transaction(ignoring)).rejects.toThrow(remedy);
      expect(await service.effects()).toEqual([]);
    });

    it('accepts a SERIALIZABLE session in a transaction of that level, and LOCK TABLES in database.outside', async () => {
      const { service, database, pool, play } = await start({ isolationLevel: 'SERIALIZABLE' });
      const locking = async () => {
        const connection = await pool.getConnection();
        for (const text of ['LOCK TABLES effects WRITE', insert(2), 'UNLOCK TABLES']) await connection.query(text);
        connection.release();
      };
      await play('SET SESSION TRANSACTION ISOLATION LEVEL SERIALIZABLE', insert(1));
      await database.transaction(() => database.outside(locking));
      expect([await service.effects(), service.warnings]).toEqual([[1, 2], []]);
    });

    it('keeps the isolation level after a statement with an implicit commit', async () => {
      const { database, pool } = await start({ isolationLevel: 'SERIALIZABLE' });
      await pool.query(insert(1));
      await database.transaction(async () => {
        for (const text of ['TRUNCATE ballast', 'SELECT * FROM effects']) await pool.query(text);
        await expect(world.execute('SELECT * FROM effects FOR UPDATE NOWAIT')).rejects.toThrow(/lock/i);
      });
    });

    it.each(['before', 'after'])('commits no write that is submitted %s the deadlock of a stream', async (moment) => {
      const { service, database, callbacks, pool } = await start();
      await world.execute('REPLACE INTO locks VALUES (1, 0), (2, 0)');
      const lock = (id: number) => `SELECT id FROM locks WHERE id = ${id} FOR UPDATE`;
      const rival = await pool.getConnection();
      // InnoDB rolls back the transaction that has written less.
      for (const text of ['BEGIN', insert(7), insert(8), insert(9), lock(2)]) await rival.query(text);
      const work = async () => {
        await pool.query(lock(1));
        const deadlock = Promise.allSettled([callbacks.query(lock(2)).stream().toArray(), rival.query(lock(1))]);
        if (moment === 'after') await deadlock;
        await pool.query(insert(1));
      };
      await expect(database.transaction(work).finally(() => rival.rollback())).rejects.toThrow('rolled back');
      rival.release();
      expect(await service.effects()).toEqual([]);
    });

    it('sends no uncommitted message if the sessions default to READ UNCOMMITTED', async () => {
      const { service, database } = await start({ relay: {} }, 'SET SESSION TRANSACTION ISOLATION LEVEL READ UNCOMMITTED');
      const writer = await world.start({ relay: false });
      const open = await held((hold) => writer.database.transaction((tx) => writer.outbox.add(tx, world.topic, 1).then(hold)));
      await database.transaction(() => service.template.send(world.topic, 2));
      await world.testing.waitFor(world.topic);
      await expect(open.end(refusal)).rejects.toBe(refusal);
      await service.outboxSent();
      expect(await world.published()).toEqual([2]);
    });
  });
}
