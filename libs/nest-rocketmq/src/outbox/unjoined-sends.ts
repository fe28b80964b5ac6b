// A send does not join a transaction that the application opens with its database library alone. Released programs rely on that, so it only warns.
import { Logger } from '@nestjs/common';
import { applicationFrames, currentStack } from '../connection/call-site.js';
import type { RocketMQConnection } from '../connection/rocketmq.connection.js';
import { enterSendScope, inSendScope, type UnjoinedTransaction } from '../connection/send-scope.js';
import type { TransactionWatch } from '../unit-of-work/transaction-watch.js';

const WATCH = Symbol.for('nest-rocketmq.transaction-watch');
const CALLERS_MAX = 2;

const WRAP = 'wrap the whole transaction in database.transaction(() => …)';
const ADD = 'replace the send with await outbox.add(transaction, destination, payload)';

/** What the transactions of one module know about the calling code. */
interface ModuleTransactions {
  /** Whether a transaction that opens now is one of the module's own, or lies inside one. */
  isManaged(): boolean;
  /** Whether `database.transaction` has adopted the application's transaction, so that sends join it. */
  isAdopted(): boolean;
  /** Whether the application's transaction becomes a part of a `database.transaction` around it. */
  readonly joins: boolean;
}

/** Only subclasses of Logger can read which logger the application has given to Nest. */
class VisibleLogger extends Logger {
  /** The logger of Nest's testing module prints only errors. */
  report(text: string): void {
    if (VisibleLogger.staticInstanceRef?.constructor.name === 'TestingLogger') this.error(text);
    else this.warn(text);
  }
}

/** Is kept on the pool, whose methods are wrapped only once, however many applications use it. The one that has started last reports. */
class PoolTransactionWatch implements TransactionWatch {
  readonly users: UnjoinedSends[] = [];

  get isActive(): boolean {
    return this.users.at(-1)?.transactions.isManaged() === false;
  }

  around<Args extends unknown[], T>(work: (...args: Args) => T): (...args: Args) => T | Promise<Awaited<T>> {
    if (typeof work !== 'function' || !this.isActive) return work;
    return async (...args): Promise<Awaited<T>> => {
      let isOpen = true;
      try {
        // Prisma and drizzle start a query only when it is awaited.
        return await inSendScope(
          this.entryOf(() => isOpen, true),
          async () => await work(...args),
        );
      } finally {
        isOpen = false;
      }
    };
  }

  enter(isOpen: () => boolean): void {
    if (this.isActive) enterSendScope(this.entryOf(isOpen, false));
  }

  /** Only the first send of a transaction is examined, because that takes a stack trace. */
  private entryOf(isOpen: () => boolean, hasCallback: boolean): UnjoinedTransaction {
    let isReported = false;
    const onSend = () => {
      const user = this.users.at(-1);
      if (isReported || user === undefined || !isOpen() || user.transactions.isAdopted()) return;
      isReported = true;
      user.report(hasCallback);
    };
    return Object.assign(onSend, { isOpen });
  }
}

/** Warns once for each place that sends inside a transaction which the send does not join. */
export class UnjoinedSends {
  private readonly logger = new VisibleLogger('RocketMQDatabaseModule');
  private readonly places = new Set<string | undefined>();

  constructor(
    private readonly connection: RocketMQConnection,
    readonly transactions: ModuleTransactions,
  ) {}

  /**
   * Watches the transactions of a pool until the connection stops.
   * @param install makes the library report its transactions. It is called for the first user of the pool
   */
  watch(pool: object, install: (watch: TransactionWatch) => void): void {
    const known = Reflect.get(pool, WATCH) as PoolTransactionWatch | undefined;
    const watch = known ?? new PoolTransactionWatch();
    if (known === undefined && Reflect.defineProperty(pool, WATCH, { value: watch, configurable: true })) install(watch);
    watch.users.push(this);
    const stop = () => Promise.resolve(void watch.users.splice(watch.users.indexOf(this), 1));
    this.connection.stores.addTask({ start: () => undefined, stop });
  }

  /** Inside `database.transaction`, only the rollback of a transaction with a callback withdraws its sends. */
  report(hasCallback: boolean): void {
    const [place, ...callers] = applicationFrames(currentStack());
    if (this.places.has(place)) return;
    this.places.add(place);
    const calls = callers.length === 0 ? '' : `, called from ${callers.slice(0, CALLERS_MAX).join(' and ')},`;
    const remedy = hasCallback && this.connection.isRecommended && this.transactions.joins ? WRAP : ADD;
    this.logger.report(
      `${place === undefined ? 'a send' : `the send at ${place}${calls}`} does not join the transaction that the database library has opened around it, ` +
        `so its message is delivered even if that transaction rolls back. To send it only after the commit, ${remedy}. ` +
        'If it has to leave at once, wrap the send in database.outside(() => …)',
    );
  }
}
