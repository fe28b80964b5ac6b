// What the tests of repeated requests share with the processes of teller-child.ts.
import type { Observable } from 'rxjs';
import { RocketMQRecord, type RocketMQClient } from '../../../src/index.js';
import type { Library } from '../database/libraries.js';
import { numbers, select } from '../database/service.js';

export interface Payment {
  readonly id: number;
  /** How many values the reply has. */
  readonly lines: number;
  readonly stopsAt?: 'before the write' | 'after the write' | 'after the commit' | 'within the reply' | 'after the reply';
}

/** The table has no unique key, which would hide a second effect. */
export const PAYMENTS_TABLE = 'CREATE TABLE payments (id int, receipt varchar(36))';

export const pay = (client: RocketMQClient, topic: string, payment: Payment, timeoutMs = 60_000): Observable<string> =>
  client.send<string>(topic, new RocketMQRecord(payment, { timeoutMs }));

/** @returns the reply that belongs to each booking of the payment */
export async function bookingsOf(library: Library, { id, lines }: Payment): Promise<string[][]> {
  const rows = await select<{ receipt: string }>(library, `SELECT receipt FROM payments WHERE id = ${id}`);
  return rows.map(({ receipt }) => numbers(lines).map((line) => `${receipt} ${line}`));
}
