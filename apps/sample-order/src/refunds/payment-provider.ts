import { Injectable } from '@nestjs/common';
import { eq } from 'drizzle-orm';
import { Database } from '../database/database.js';
import { providerRefunds } from '../database/schema.js';

/**
 * Stands for the HTTP client of a payment provider. Replace it with a real one that passes `signal` to its requests and keeps the same rule: the
 * first call with a request id decides the request. The simulation keeps its records in a table, so that they outlive this process.
 */
@Injectable()
export class PaymentProvider {
  constructor(private readonly database: Database) {}

  /** Declines a request that has been cancelled, and a second request for the same order. */
  refund(requestId: string, orderId: string, signal: AbortSignal) {
    return this.decide(requestId, orderId, signal);
  }

  /** Makes sure that the request can no longer succeed, unless it already has. */
  cancel(requestId: string, signal: AbortSignal) {
    return this.decide(requestId, null, signal);
  }

  private async decide(requestId: string, orderId: string | null, signal: AbortSignal): Promise<'refunded' | 'declined'> {
    signal.throwIfAborted();
    await this.database.queries.insert(providerRefunds).values({ requestId, orderId }).onConflictDoNothing();
    const [first] = await this.database.queries.select().from(providerRefunds).where(eq(providerRefunds.requestId, requestId));
    return first?.orderId ? 'refunded' : 'declined';
  }
}
