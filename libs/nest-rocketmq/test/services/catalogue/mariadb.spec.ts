// A transaction that streams its rows cannot insert its messages meanwhile. Those that do not fit into memory exist only as copies until its commit.
import 'reflect-metadata';
import { eventually } from 'rocketmq-core/internal/testing';
import { MySql } from '../../../../rocketmq-core/test/kit/mysql.js';
import { useServer } from '../atomicity/atomicity.suite.js';
import { typeOrm } from '../database/libraries.js';
import { select } from '../database/service.js';
import { World } from '../database/world.js';
import { startOn, write } from './sql-stage.js';

const ROWS = 6;
const running = useServer('mysql', () => MySql.start());

describe('the catalogue of sends with a stream', () => {
  const world = new World('mysql', () => typeOrm('mysql', running.server.url));
  const copyIds = async () => (await select<{ id: string }>(world.library, 'SELECT id FROM rocketmq_outbox')).map(({ id }) => id);

  async function exporting(beforeCommit: (stage: Awaited<ReturnType<typeof startOn>>) => Promise<unknown>) {
    await world.execute('DELETE FROM writes');
    const stage = await startOn(world);
    const ended = stage.source.transaction(async (manager) => {
      await write(manager);
      const rows = await manager.queryRunner!.stream(`SELECT seq FROM seq_1_to_${ROWS}`);
      for await (const { seq } of rows as AsyncIterable<{ seq: unknown }>)
        await stage.template.send(stage.topic, String(seq).repeat(1 << 20));
      await stage.database.outside(() => beforeCommit(stage));
    });
    return { ended, published: stage.published };
  }

  it('keeps the copies of an open transaction from an operator, and delivers all of its messages', async () => {
    const { ended, published } = await exporting(async ({ outbox }) => {
      const ids = await copyIds();
      expect(ids).toHaveLength(4);
      expect((await outbox.listFailed()).messages).toEqual([]);
      expect([await outbox.discardFailed(ids), await outbox.retryFailed(ids)]).toEqual([0, 0]);
    });
    await ended;
    expect(await published()).toHaveLength(ROWS);
    await eventually(async () => (await copyIds()).length === 0);
  });

  it('lists the copies of a process that no longer renews them, and refuses its commit once they are discarded', async () => {
    const { ended, published } = await exporting(async ({ outbox }) => {
      const discard = async () => {
        await world.execute(`UPDATE rocketmq_outbox SET next_attempt_at = '2000-01-01'`);
        const { messages } = await outbox.listFailed();
        await outbox.discardFailed(messages.map(({ id }) => id));
        return (await copyIds()).length === 0;
      };
      await eventually(discard);
    });
    await expect(ended).rejects.toThrow('were retried or discarded');
    expect([await published(), await world.count('writes')]).toEqual([[], 0]);
  });
});
