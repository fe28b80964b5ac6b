import type { Socket } from 'node:net';

/** The state of one connection of a driver's pool at this moment. */
export interface PooledConnection {
  /** The driver's own object. */
  readonly driver: object;
  readonly socket: Socket;
  /** The session id that the server or a pooler has announced. It is undefined until the login has succeeded. */
  readonly id: string | undefined;
  readonly isIdle: boolean;
  /** The statement whose response is outstanding, which is empty during the login. A stream does not count, because its reader sets the pace. */
  readonly pendingText: string | undefined;
  /** Closes the connection. Code that is using it gets the error, as after a failure of the network. */
  close(error: Error): void;
}

/** A connection with the settings of the pool, but outside it, because the pool may be exhausted. */
export interface ProbeConnection {
  /** @returns the session id that the server or a pooler has announced */
  connect(): Promise<string>;
  query(text: string, values?: unknown[]): Promise<unknown>;
  close(): void;
}

/** The pool of the driver below a database library. */
export interface WatchedPool {
  readonly isClosed: boolean;
  connections(): PooledConnection[];
  createProbe(): ProbeConnection;
}

/** Identifies a session at the server. Its id alone may belong to another client after a failover, or behind a pooler. */
export interface SessionIdentity {
  readonly id: string;
  /** Differs between servers, and between two runs of one server. */
  readonly server: string;
  /** In PostgreSQL, the start of the transaction that has asked, in microseconds. */
  readonly since: string;
}

export interface SessionActivity {
  readonly id: string;
  readonly runningMs: number;
  readonly waitsForLock: boolean;
}

/** A session that waits for a lock, with one of the sessions that it waits for. */
export interface LockWait extends Pick<SessionIdentity, 'id' | 'since'> {
  readonly holder: string;
}

interface Orphan extends SessionIdentity {
  /** Whether a pooler has lent the session for only one transaction. */
  readonly isBorrowed: boolean;
  /** How long ago this process has lost its connection. */
  readonly lostForMs: number;
}

export type Ask = (text: string) => PromiseLike<unknown>;

/** The statements about sessions. They need no privileges beyond those that a user has over its own sessions. */
export interface SessionSql {
  /** Whether a failed statement makes its transaction unusable. */
  readonly abortsOnError: boolean;
  identify(ask: Ask): Promise<SessionIdentity>;
  /** Whether a proxy may run any statement on a standby, even in a transaction. It must be asked outside a transaction. */
  isBalanced?(ask: Ask): PromiseLike<boolean>;
  /** Lists the other sessions that are working on a statement, or whose state is hidden. */
  working(ask: Ask): Promise<SessionActivity[]>;
  /** In MySQL, this one needs the privilege to see InnoDB's transactions, and rejects without it. */
  lockWaits(ask: Ask): Promise<readonly LockWait[]>;
  /** Cancels the running statement. The caller has checked the server. */
  cancel(ask: Ask, session: SessionIdentity): Promise<void>;
  /** Ends the session if it is provably still the orphan. The caller has checked the server. */
  end(ask: Ask, orphan: Orphan): Promise<void>;
}

/** A pool is read through private members. If they have an unexpected shape, it is not watched, and startup says so. */
export function connectionsOf(pool: WatchedPool | undefined): PooledConnection[] {
  try {
    return pool?.connections() ?? [];
  } catch {
    return [];
  }
}
