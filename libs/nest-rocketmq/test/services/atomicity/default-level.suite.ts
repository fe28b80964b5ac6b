// Concurrent calls of a listener on MySQL that states no isolation level.
import { rowsOf } from '../../../src/database/sql/base/database-adapter.js';
import { Arrivals } from '../../kit/listening.js';
import { numbers } from '../database/service.js';
import type { World } from '../database/world.js';

const ONE_ATTEMPT = { maxReconsumeTimes: 0 };

export function defaultLevel(world: World): void {
  if (world.dialect !== 'mysql') return;

  describe('a listener without an isolation level', () => {
    it('finishes 20 concurrent messages that read and then update one row, each in its first attempt', async () => {
      const service = await world.start();
      const query = (text: string) => service.database.transaction(async (tx) => world.library.adapter.query(tx, text, []));
      await world.execute('INSERT INTO effects VALUES (0)');
      const reads = new Arrivals<number>();
      const increment = async (value: number) => {
        const [row] = rowsOf<{ value: number }>(await query('SELECT value FROM effects'));
        reads.add(value);
        await reads.atLeast(2);
        await query(`UPDATE effects SET value = ${Number(row?.value) + 1}`);
        await service.template.send(world.nextTopic, value, { shardingKey: 'one' });
      };
      await service.template.sendBatch(world.topic, numbers(20));
      await service.listen(world.topic, increment, ONE_ATTEMPT);
      await world.testing.drain({ timeoutMs: 120_000 });
      await service.outboxSent();
      expect([await service.effects(), (await world.testing.published(world.nextTopic)).length]).toEqual([[20], 20]);
    });

    it('books a room once when two calls have found it free', async () => {
      const service = await world.start();
      await world.execute('DELETE FROM bookings');
      const [searches, finished] = [new Arrivals<number>(), new Set<number>()];
      const book = async (guest: number) => {
        await service.database.transaction(async (tx) => {
          const query = (text: string) => world.library.adapter.query(tx, text, []);
          if (rowsOf(await query('SELECT room FROM bookings WHERE room = 7 FOR UPDATE')).length > 0) return;
          searches.add(guest);
          await searches.atLeast(2);
          await query('INSERT INTO bookings (room) VALUES (7)');
        });
        await service.database.afterCommit(() => finished.add(guest));
      };
      await service.template.sendBatch(world.topic, [1, 2]);
      await service.listen(world.topic, book, ONE_ATTEMPT);
      await world.testing.drain({ timeoutMs: 120_000 });
      expect([await world.count('bookings'), finished.size]).toEqual([1, 2]);
    });
  });
}
