// The situations in which the messages of a transaction cannot wait in memory until its commit.
import type { DataSource } from 'typeorm';
import { rowsOf } from '../../../src/database/sql/base/database-adapter.js';
import { numbers, type Service } from '../database/service.js';
import type { World } from '../database/world.js';

export function earlyInserts(world: World): void {
  describe('the messages of a transaction', () => {
    let service: Service;
    beforeEach(async () => (service = await world.start()));

    const run = async (text: string) => world.library.adapter.query(service.database.current(), text, []);
    const valueOf = async (text: string) => Number(Object.values(rowsOf<object>(await run(text))[0] ?? {})[0]);
    const send = (id: number, pad = '') => service.template.send(world.topic, { id, pad }, { shardingKey: 'k' });
    const undone = (work: () => Promise<unknown>) =>
      expect(service.database.transaction(() => work().then(() => Promise.reject(new Error('sold out'))))).rejects.toThrow('sold out');
    const relayed = async (work: () => Promise<unknown>) => {
      await service.database.transaction(work);
      await service.outboxSent();
      return (await world.published<{ id: number }>()).map(({ id }) => id);
    };

    it('leave the memory beyond 16 MiB, and keep their order', async () => {
      const work = async () => {
        for (const id of numbers(18)) await send(id, 'x'.repeat(1024 * 1024));
        expect(await valueOf('SELECT count(*) FROM rocketmq_outbox')).toBe(16);
      };
      expect(await relayed(work)).toEqual(numbers(18));
    });

    it('can be added through a query runner and sent through the template before that runner commits', async () => {
      const work = async () => {
        const runner = (world.library.adapter.pool as DataSource).createQueryRunner();
        await runner.startTransaction();
        await service.outbox.add(runner.manager, world.topic, { id: 1 }, { shardingKey: 'k' });
        await send(2);
        await runner.commitTransaction();
        await runner.release();
      };
      expect(await relayed(work)).toEqual([1, 2]);
    });

    if (world.dialect === 'mysql')
      it('do not change LAST_INSERT_ID() when a procedure makes the module insert them', async () => {
        await world.execute('CREATE PROCEDURE do_nothing() BEGIN END');
        const work = async () => {
          await send(1);
          await run('INSERT INTO bookings (room) VALUES (1)');
          const id = await valueOf('SELECT LAST_INSERT_ID()');
          await undone(() => run('CALL do_nothing()'));
          expect(await valueOf('SELECT LAST_INSERT_ID()')).toBe(id);
        };
        expect(await relayed(work)).toEqual([1]);
      });
    else
      it.each([
        ['SAVEPOINT s; SELECT 1', 'ROLLBACK TO s'],
        ['SAVEPOINT s', 'ROLLBACK TO s; RELEASE s'],
      ])('share the fate of the writes between "%s" and "%s"', async (set, rollBack) => {
        const work = async () => {
          await send(1);
          await undone(() => run(set).then(() => send(-1)));
          await run(set);
          await send(-2);
          await expect(run('SELECT 1 / 0')).rejects.toThrow('zero');
          await run(rollBack);
          await send(2);
        };
        expect(await relayed(work)).toEqual([1, 2]);
      });
  });
}
