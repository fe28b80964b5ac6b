import type { LookupAddress } from 'node:dns';
import { lookup } from 'node:dns/promises';
import type { Clock } from '../../runtime/index.js';

export type Lookup = (host: string, hints: number | undefined) => Promise<LookupAddress[]>;

/** How long a connection waits for a lookup before it takes the addresses of the last one. */
const PATIENCE_MS = 250;
const KNOWN_MAX = 1024;

/**
 * Looks up host names so that one without an answer delays no other. A process runs two `getaddrinfo` at a time, in order (libuv,
 * `slow_work_thread_threshold`), and none can be cancelled. So each name has at most one lookup, and a name that waits behind others keeps
 * its last addresses.
 */
export class HostNames {
  private readonly running = new Map<string, Promise<LookupAddress[]>>();
  private readonly known = new Map<string, LookupAddress[]>();

  constructor(private readonly ask: Lookup = (host, hints) => lookup(host, { all: true, hints })) {}

  /** @returns at least one address @throws the error of the lookup */
  async addressesOf(host: string, clock: Clock, hints?: number): Promise<LookupAddress[]> {
    const last = this.known.get(host);
    const fresh = this.running.get(host) ?? this.start(host, hints);
    if (last === undefined) return fresh;
    return new Promise((resolve, reject) => {
      const timer = clock.after(PATIENCE_MS, () => resolve(last));
      void fresh.then(resolve, reject).finally(() => timer.cancel());
    });
  }

  private start(host: string, hints: number | undefined): Promise<LookupAddress[]> {
    const remember = (addresses: LookupAddress[]) => {
      this.known.delete(host);
      for (const oldest of this.known.keys()) if (this.known.size >= KNOWN_MAX) this.known.delete(oldest);
      this.known.set(host, addresses);
      return addresses;
    };
    const forget = (error: NodeJS.ErrnoException) => {
      // The address of a name that is gone may belong to another machine by now. A silent DNS server (EAI_AGAIN) does not say that.
      if (error.code === 'ENOTFOUND') this.known.delete(host);
      throw error;
    };
    const running = this.ask(host, hints)
      .then(remember, forget)
      .finally(() => this.running.delete(host));
    this.running.set(host, running);
    return running;
  }
}
