import { isOperationFailed } from '../base/index.js';
import { type Clock, Cooldown } from '../runtime/index.js';

const MEMORY_MS = 30_000;
/** Enough for a server that has recovered to respond. */
const PROBE_TIMEOUT_MS = 200;

/** Remembers the servers whose last request has timed out, so that an operation with many requests waits for each of them only once. */
export class SilentServers {
  private readonly silent: Cooldown;

  constructor(clock: Clock) {
    this.silent = new Cooldown(clock, MEMORY_MS);
  }

  /** Sends a request with its full timeout, or with a short one if the server is known to be silent. */
  ask<T>(address: string, timeoutMs: number, send: (timeoutMs: number) => Promise<T>): Promise<T> {
    return this.observe(address, send(this.silent.isActive(address) ? Math.min(timeoutMs, PROBE_TIMEOUT_MS) : timeoutMs));
  }

  async observe<T>(address: string, request: Promise<T>): Promise<T> {
    try {
      const answer = await request;
      this.silent.end(address);
      return answer;
    } catch (error) {
      if (isOperationFailed(error) && error.reason === 'timeout') this.silent.tryStart(address);
      throw error;
    }
  }
}
