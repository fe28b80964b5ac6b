/** The state of a broker in its set. Offsets are positions in the commit log. */
export interface ReplicationStatus {
  readonly role: 'master' | 'slave';
  /** The id in routes: 0 for the master. */
  readonly brokerId: number;
  readonly maxOffset: number;
  /** The replicas that a send waits for have the log up to here. */
  readonly confirmOffset: number;
  /** Master: what its slowest connected slave lacks. Slave: what it lacks of the last known end of its master. */
  readonly lagBytes: number;
  /** Master: its connected slaves. */
  readonly slaves?: readonly { readonly address: string; readonly lagBytes: number; readonly isInSync: boolean }[];
  /** Slave: whether it receives the log, and otherwise why not. */
  readonly master?: { readonly address: string | undefined; readonly isConnected: boolean; readonly problem: string | undefined };
}
