import { Injectable } from '@nestjs/common';

/** Stands for the HTTP client of a carrier. Replace it by a real one. */
@Injectable()
export class Carrier {
  /**
   * @param orderId lets the carrier recognize a repeated request, because a crash can repeat the call
   * @throws Error while the carrier cannot be reached
   */
  ship(orderId: string): Promise<'accepted' | 'refused'> {
    return Promise.resolve(orderId === '' ? 'refused' : 'accepted');
  }
}
