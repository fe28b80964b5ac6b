// The ledger as a plain TypeORM application, which never asks for the open transaction. Its arguments are those of `ledger-child.ts`.
import 'reflect-metadata';
import { Injectable } from '@nestjs/common';
import { setTimeout as pause } from 'node:timers/promises';
import { DataSource, EntitySchema } from 'typeorm';
import { Idempotent, OrderlyListener, RocketMQDatabase, RocketMQListener, RocketMQOutbox, typeOrmAdapter } from '../../src/index.js';
import { runBank } from './ledger/run-bank.js';
import { transferOf } from './ledger/transfers.js';

const [url = ''] = process.argv.slice(2);
const [int, id] = [{ type: 'int' }, { type: 'int', primary: true }] as const;
const Account = new EntitySchema<{ id: number; balance: number; cleared: number }>({
  name: 'accounts',
  columns: { id, balance: int, cleared: int },
});
const Transfer = new EntitySchema<{ id: number }>({ name: 'transfers', columns: { id } });
const source = new DataSource({ type: url.startsWith('mysql') ? 'mysql' : 'postgres', url, entities: [Account, Transfer] });
const [accounts, transfers] = [source.getRepository(Account), source.getRepository(Transfer)];

@Injectable()
class Bank {
  constructor(
    private readonly database: RocketMQDatabase<unknown>,
    private readonly outbox: RocketMQOutbox<unknown>,
  ) {}

  async debit(id: number): Promise<void> {
    const { from, amount } = transferOf(id);
    if (await transfers.existsBy({ id })) return;
    await this.database.sendInTransaction({ destination: 'debited', payload: id }, () =>
      Promise.all([transfers.insert({ id }), accounts.decrement({ id: from }, 'balance', amount)]),
    );
  }

  /** Opens its own transaction, and writes through its manager. */
  @Idempotent()
  @RocketMQListener({ topic: 'debited', group: 'clearing', consumeFrom: 'first' })
  async clear(id: number): Promise<void> {
    const { to } = transferOf(id);
    await source.transaction(async (manager) => {
      const account = await manager.findOneOrFail(Account, { where: { id: to }, lock: { mode: 'pessimistic_write' } });
      const turn = account.cleared + 1;
      await manager.update(Account, to, { cleared: turn });
      await this.outbox.add(manager, 'cleared', { id, turn }, { shardingKey: String(to) });
    });
  }

  @Idempotent()
  @OrderlyListener({
    topic: 'cleared',
    group: 'crediting',
    consumeFrom: 'first',
    consumer: { lockIntervalMs: 500, lockMaxLiveTimeMs: 3000 },
  })
  async credit({ id, turn }: { id: number; turn: number }): Promise<void> {
    const { to, amount } = transferOf(id);
    const runner = source.createQueryRunner();
    await runner.startTransaction();
    try {
      await runner.manager.increment(Account, { id: to }, 'balance', amount);
      await source.query(`INSERT INTO credits (id, turn) VALUES (${id}, ${turn})`);
      await runner.commitTransaction();
    } catch (error) {
      await runner.rollbackTransaction();
      throw error;
    } finally {
      await runner.release();
    }
  }
}

/** The process may start while the database is down. `TypeOrmModule` tries again too. */
const connect = (): Promise<unknown> => source.initialize().catch(() => pause(200).then(connect));

void connect().then(() => runBank(Bank, { adapter: typeOrmAdapter(source) }));
