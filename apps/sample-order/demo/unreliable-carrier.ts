import { Injectable } from '@nestjs/common';
import { z } from 'zod';
import { Carrier } from '../src/orders/carrier.js';

export const carrierFault = z.enum(['down', 'refusing']);
export type CarrierFault = z.infer<typeof carrierFault>;

/** A carrier that fails on request. A fault occurs once, so the retry succeeds, and so does a dead letter that is sent again. */
@Injectable()
export class UnreliableCarrier extends Carrier {
  private readonly faults = new Map<string, CarrierFault>();

  failOnce(orderId: string, fault: CarrierFault): void {
    this.faults.set(orderId, fault);
  }

  override async ship(orderId: string): Promise<'accepted' | 'refused'> {
    const fault = this.faults.get(orderId);
    this.faults.delete(orderId);
    if (fault === 'down') throw new Error('the carrier is down');
    return fault === 'refusing' ? 'refused' : super.ship(orderId);
  }
}
