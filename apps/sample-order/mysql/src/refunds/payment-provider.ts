import { Injectable } from '@nestjs/common';
import { DataSource } from 'typeorm';
import { ProviderRefundEntity } from './provider-refund.entity.js';

/**
 * Stands for the HTTP client of a payment provider. Replace it with a real one that passes `signal` to its requests and keeps the same rule: the
 * first call with a request id decides the request. The simulation keeps its records in a table, so that they outlive this process.
 */
@Injectable()
export class PaymentProvider {
  constructor(private readonly dataSource: DataSource) {}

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
    const refunds = this.dataSource.getRepository(ProviderRefundEntity);
    await refunds.createQueryBuilder().insert().values({ requestId, orderId }).orIgnore().updateEntity(false).execute();
    const first = await refunds.findOneBy({ requestId });
    return first?.orderId ? 'refunded' : 'declined';
  }
}
