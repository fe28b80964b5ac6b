// One process of the ledger, with the default pool and concurrency. Arguments: URL of the database, name servers, and 0 or 1 for its half of the transfers.
import 'reflect-metadata';
import { Injectable } from '@nestjs/common';
import { createPool } from 'mysql2/promise';
import pg from 'pg';
import {
  Idempotent,
  mysql2Adapter,
  OrderlyListener,
  pgAdapter,
  RocketMQDatabase,
  RocketMQListener,
  RocketMQOutbox,
  type DatabaseAdapter,
} from '../../src/index.js';
import { rowsOf } from '../../src/database/sql/base/database-adapter.js';
import { runBank } from './ledger/run-bank.js';
import { transferOf } from './ledger/transfers.js';

const [url = ''] = process.argv.slice(2);
const adapter: DatabaseAdapter<unknown> = url.startsWith('mysql')
  ? mysql2Adapter(createPool(url))
  : pgAdapter(new pg.Pool({ connectionString: url }));

@Injectable()
class Bank {
  constructor(
    private readonly database: RocketMQDatabase<unknown>,
    private readonly outbox: RocketMQOutbox<unknown>,
  ) {}

  async debit(id: number): Promise<void> {
    const { from, amount } = transferOf(id);
    if (await this.isStored(id)) return;
    await this.database.sendInTransaction({ destination: 'debited', payload: id }, async () => {
      if (await this.isStored(id)) throw new Error('a killed process has committed it meanwhile');
      await this.query(`INSERT INTO transfers VALUES (${id})`);
      await this.query(`UPDATE accounts SET balance = balance - ${amount} WHERE id = ${from}`);
    });
  }

  /** Numbers the transfers to each account in the order of their commits. */
  @Idempotent()
  @RocketMQListener({ topic: 'debited', group: 'clearing', consumeFrom: 'first' })
  async clear(id: number): Promise<void> {
    const { to } = transferOf(id);
    await this.isStored(id);
    await this.query(`UPDATE accounts SET cleared = cleared + 1 WHERE id = ${to}`);
    const [row] = rowsOf<{ cleared: number }>(await this.query(`SELECT cleared FROM accounts WHERE id = ${to}`));
    await this.outbox.add(this.database.current(), 'cleared', { id, turn: row?.cleared }, { shardingKey: String(to) });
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
    await this.query(`UPDATE accounts SET balance = balance + ${amount} WHERE id = ${to}`);
    await this.query(`INSERT INTO credits (id, turn) VALUES (${id}, ${turn})`);
  }

  /** Needs a second connection when it is called in a transaction. */
  private isStored(id: number): Promise<boolean> {
    const read = async (tx: unknown) => rowsOf(await adapter.query(tx, `SELECT id FROM transfers WHERE id = ${id}`, [])).length > 0;
    return this.database.outside(() => adapter.transaction(read));
  }

  private query(text: string): PromiseLike<unknown> {
    return adapter.query(this.database.current(), text, []);
  }
}

void runBank(Bank, { adapter });
