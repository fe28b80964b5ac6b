import type { ListenerShare } from './conflict-limiter.js';
import type { IsolationLevel } from './isolation-level.js';

/** Identifies a message that is handled once. */
export interface IdempotencyEntry {
  /** The consumer group. Each group handles a message for itself. */
  readonly group: string;
  readonly key: string;
  /** A second key, under which another copy of the message may have been handled. A store may ignore it. */
  readonly alias?: string;
  /** A digest of the message in at most 20 ASCII characters, when the key is its id or seems to lack a value. A store with `fingerprintOf` keeps it with the key. */
  readonly fingerprint?: string;
  /** How long the store remembers that the message was handled, in milliseconds. */
  readonly ttlMs: number;
  /** After how long another delivery may start when the first one has not ended, in milliseconds. */
  readonly leaseMs: number;
  /** For a store that runs the work in a database transaction. */
  readonly isolationLevel?: IsolationLevel;
  /** Set for a request. If the store ignores it, a duplicate of the request fails with AlreadyHandledError. */
  readonly reply?: IdempotentReply;
  /** @internal How long the message has waited at its broker. A table counts a key that has expired within this time. */
  readonly ageMs?: number;
  /** @internal Whether the key function has returned a key that seems to contain a missing value. */
  readonly isSuspect?: boolean;
  /** @internal Set only for the stores of this package. */
  readonly share?: ListenerShare;
  /** @internal Set only for the stores of this package. Without it, a lease is not renewed. */
  readonly leasePolicy?: LeasePolicy;
}

/** Carries the reply to a request between the listener and `run`. The text is opaque to the store. */
export interface IdempotentReply {
  /** Has its value when the work has resolved. The store saves it together with the key, unless it is undefined. */
  readonly produced: string | undefined;
  /** Before the store returns `done`, it assigns the text that it has saved with the key, if any. */
  stored: string | undefined;
  /** @internal False if the listener stores no replies. */
  readonly isWanted?: boolean;
  /** @internal How long the caller waits. */
  readonly timeoutMs?: number;
  /** @internal Ends the wait for another call with the same key. */
  readonly signal?: AbortSignal;
  /** @internal Reports why the store cannot save the reply. */
  readonly warn?: (text: string) => void;
}

/** How a listener keeps the leases of its running calls. @internal */
export interface LeasePolicy {
  /** A call that runs longer than this counts as abandoned, so its lease is left to expire. */
  readonly renewForMs: number;
  readonly shutdown: AbortSignal;
  /** Called when a renewal finds that another delivery has taken the key. */
  onLost(key: string): void;
}

/** Another delivery has the lease of the key. Its process may have died. */
export interface LeasedElsewhere {
  /** The time until the lease ends, in milliseconds. The message is delivered again after that time. */
  readonly leaseLeftMs: number;
}

/**
 * The result of `run`:
 * - `ran`: the work has run to its end.
 * - `done`: the message was handled before.
 * - `in progress`: another delivery handles it, and the store does not know for how long.
 */
export type IdempotencyResult = 'ran' | 'done' | 'in progress' | LeasedElsewhere;

/** Remembers which messages were handled. Implement it for a store that the package does not have. */
export interface IdempotencyStore {
  /** Called before the first message. When it throws, the application does not start. */
  prepare?(): void | Promise<void>;
  /**
   * Runs the work unless the message was handled before or is being handled. When the work rejects, the key is released and the error is passed on.
   */
  run(entry: IdempotencyEntry, work: () => Promise<void>): Promise<IdempotencyResult>;
  /**
   * Called when `run` has found the key taken, to tell a copy from another message with the same id. Returns the fingerprint with which the key was
   * stored, if any. When it differs from that of the entry and the key is done, the store must keep the key for at least `ttlMs` from now.
   */
  fingerprintOf?(entry: IdempotencyEntry): Promise<string | undefined>;
}
