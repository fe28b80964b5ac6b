export const ACCOUNTS = 23;

export const transferOf = (id: number) => ({ from: id % ACCOUNTS, to: (7 * id + 3) % ACCOUNTS, amount: 1 + (id % 97) });

/**
 * For a process of the ledger: place the transfers with these ids, where `start` is even; die between a send of the relay and its DELETE; or shut
 * down as in a deployment.
 */
export type Command = { readonly start: number; readonly end: number } | 'die in the relay' | 'shut down';

/** What a process reports after an audit of one group. */
export interface Audited {
  readonly complete: boolean;
  /** The ids of the missing messages. */
  readonly missing: readonly string[];
}
