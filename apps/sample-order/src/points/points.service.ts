import { Injectable } from '@nestjs/common';
import { eq, sql } from 'drizzle-orm';
import { Database } from '../database/database.js';
import { points } from '../database/schema.js';

@Injectable()
export class PointsService {
  constructor(private readonly database: Database) {}

  /** Not idempotent: each call adds the amount. */
  async add(customer: string, amount: number): Promise<void> {
    await this.database.queries
      .insert(points)
      .values({ customer, balance: amount })
      .onConflictDoUpdate({ target: points.customer, set: { balance: sql`${points.balance} + ${amount}` } });
  }

  async balance(customer: string): Promise<number> {
    const [row] = await this.database.queries.select().from(points).where(eq(points.customer, customer));
    return row?.balance ?? 0;
  }
}
