import { isOutage } from '../../../supervision/driver-errors.js';
import {
  connectionsOf,
  type Ask,
  type PooledConnection,
  type SessionIdentity,
  type SessionSql,
  type WatchedPool,
} from '../base/driver-pool.js';

export interface SessionParts {
  readonly sql: SessionSql;
  readonly pool: () => WatchedPool | undefined;
  /** Runs statements on another connection of the application's pool. */
  readonly aside: (work: (ask: Ask) => Promise<void>) => Promise<void>;
}

/** What is known about the two ends of a connection. */
export interface Link {
  readonly identity?: SessionIdentity | undefined;
  readonly connection?: Pick<PooledConnection, 'driver' | 'socket' | 'id'> | undefined;
}

/** Whether the connection keeps its session. A pooler reports an id that differs from the server's. */
export const isDirect = ({ identity, connection }: Link): boolean => identity !== undefined && identity.id === connection?.id;

/** Ties one transaction to its connection in the pool and to its session at the server. */
export class TransactionSession {
  /** Undefined until the library has opened the transaction. */
  link: Link | undefined;
  /** What the server has said about a statement that takes long. */
  waitsFor: string | undefined;
  /** Whether a statement takes long, and the server has not confirmed that it is working on it. */
  isUnanswered = false;
  hasEnded = false;

  /** @param links those of the direct connections by the driver's object, which saves a round trip in their later transactions */
  constructor(
    private readonly parts: SessionParts,
    private readonly links: WeakMap<object, Link>,
    readonly sinceMs: number,
    /** Whether the first statement of the transaction is one of the module's anyway. */
    readonly mayQueryFirst: boolean,
  ) {}

  /**
   * @param driver the driver's connection, which Prisma does not reveal
   * @param ask undefined if the transaction must not run a statement yet
   */
  attach(driver: object | undefined, ask: Ask | undefined): Promise<void> | undefined {
    this.link = driver && this.links.get(driver);
    if (this.link !== undefined) return undefined;
    this.link = { connection: driver && this.find((one) => one.driver === driver) };
    return ask && this.identify(ask, driver);
  }

  /** Cancels the running statement, unless its session may be serving other work by now. */
  async cancel(): Promise<void> {
    const { link = {}, parts } = this;
    const { identity, connection } = link;
    if (identity === undefined || (connection !== undefined && (connection.socket.destroyed || !isDirect(link)))) return;
    await parts.aside(async (ask) => {
      if ((await parts.sql.identify(ask)).server === identity.server && !this.hasEnded) await parts.sql.cancel(ask, identity);
    });
  }

  private async identify(ask: Ask, driver: object | undefined): Promise<void> {
    // A server that only imitates MySQL may lack these functions.
    const identity = await this.parts.sql.identify(ask).catch((error: unknown) => {
      if (isOutage(error) || this.parts.sql.abortsOnError) throw error;
      return undefined;
    });
    const isIdentified = ({ id, isIdle, pendingText }: PooledConnection) => id === identity?.id && !isIdle && pendingText === undefined;
    this.link = { identity, connection: driver === undefined ? this.find(isIdentified) : this.link?.connection };
    if (driver !== undefined && isDirect(this.link)) this.links.set(driver, this.link);
  }

  private find(matches: (connection: PooledConnection) => boolean): PooledConnection | undefined {
    return connectionsOf(this.parts.pool()).findLast(matches);
  }
}
