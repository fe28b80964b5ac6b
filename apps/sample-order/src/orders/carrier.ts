import { Injectable } from '@nestjs/common';

/** Stands for the HTTP client of a carrier. Replace it with a real one that passes `signal` to its request. */
@Injectable()
export class Carrier {
  /**
   * @param orderId lets the carrier recognize a repeated request, because a crash or a timeout can repeat the call
   * @throws Error if the carrier has not responded, in which case it may still accept the order
   */
  ship(orderId: string, signal: AbortSignal): Promise<'accepted' | 'refused'> {
    signal.throwIfAborted();
    return Promise.resolve(orderId === '' ? 'refused' : 'accepted');
  }
}
