import { Injectable } from '@nestjs/common';
import { z } from 'zod';
import { Carrier } from '../src/orders/carrier.js';

export const carrierFault = z.enum(['down', 'refusing']);
export type CarrierFault = z.infer<typeof carrierFault>;

/** A carrier that fails on request. A fault occurs once, so the retry succeeds, and so does a dead letter that is sent again. */
@Injectable()
export class UnreliableCarrier extends Carrier {
  private readonly faults = new Map<string, CarrierFault>();

  /** Makes the shipment fail that follows `pay`, unless the payment itself fails. */
  async failAfter(orderId: string, fault: CarrierFault, pay: () => Promise<void>): Promise<void> {
    this.faults.set(orderId, fault);
    try {
      await pay();
    } catch (error) {
      this.faults.delete(orderId);
      throw error;
    }
  }

  override async ship(orderId: string, signal: AbortSignal): Promise<'accepted' | 'refused'> {
    const fault = this.faults.get(orderId);
    this.faults.delete(orderId);
    if (fault === 'down') throw new Error('the carrier is down');
    return fault === 'refusing' ? 'refused' : super.ship(orderId, signal);
  }
}
