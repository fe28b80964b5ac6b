import { Injectable } from '@nestjs/common';
import { eq, sum } from 'drizzle-orm';
import { Database } from '../database/database.js';
import { pointsEntries } from '../database/schema.js';

@Injectable()
export class PointsService {
  constructor(private readonly database: Database) {}

  /** Does nothing if the order already has an entry for this event. */
  async add(entry: typeof pointsEntries.$inferInsert): Promise<void> {
    await this.database.queries.insert(pointsEntries).values(entry).onConflictDoNothing();
  }

  async balance(customer: string): Promise<number> {
    const total = sum(pointsEntries.amount);
    const [row] = await this.database.queries.select({ total }).from(pointsEntries).where(eq(pointsEntries.customer, customer));
    return Number(row?.total ?? 0);
  }
}
