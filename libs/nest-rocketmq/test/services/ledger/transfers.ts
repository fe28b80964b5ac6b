export const ACCOUNTS = 23;

export const transferOf = (id: number) => ({ from: id % ACCOUNTS, to: (7 * id + 3) % ACCOUNTS, amount: 1 + (id % 97) });

/** For a process of the ledger: place the transfers with these ids, where `start` is even; or die between a send of the relay and its DELETE. */
export type Command = { readonly start: number; readonly end: number } | 'die in the relay';
