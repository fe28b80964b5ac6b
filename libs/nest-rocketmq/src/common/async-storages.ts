// Up to Node 22, each enabled AsyncLocalStorage slows down every promise of the process. The package therefore has a fixed number of them, and
// disables them when nothing needs them. They are kept on `globalThis`, because several copies of the package may be loaded.
// Jest deletes the properties of such globals after each test file, while the garbage collector may call back later, so the objects are sealed.
import { AsyncLocalStorage, AsyncResource } from 'node:async_hooks';

const KEYS = {
  delivery: Symbol.for('nest-rocketmq.delivery-scope'),
  send: Symbol.for('nest-rocketmq.send-scope'),
  store: Symbol.for('nest-rocketmq.store-scope'),
  databases: Symbol.for('nest-rocketmq.database-scopes'),
};
const USERS = Symbol.for('nest-rocketmq.storage-users');

export const sharedStorage = <T>(name: keyof typeof KEYS): AsyncLocalStorage<T> =>
  ((globalThis as Record<symbol, AsyncLocalStorage<T> | undefined>)[KEYS[name]] ??= Object.seal(new AsyncLocalStorage<T>()));

/**
 * Counts the applications and transactions that need the storages. A user whose code may still be running is never deleted, and counts until it is
 * garbage collected. Otherwise, the late work of a failed transaction would lose its context, and would be autocommitted instead of refused.
 */
class StorageUsers {
  private readonly registry = new FinalizationRegistry<undefined>(() => this.countDown());
  private readonly storages = (Object.keys(KEYS) as (keyof typeof KEYS)[]).map((name) => sharedStorage(name));
  private count = 0;

  /** Must be called only once for each user. */
  add(user: object): void {
    this.count += 1;
    this.registry.register(user, undefined, user);
  }

  delete(user: object): void {
    if (this.registry.unregister(user)) this.countDown();
  }

  private countDown(): void {
    this.count -= 1;
    if (this.count === 0) for (const storage of this.storages) storage.disable();
  }
}

export const storageUsers = (): StorageUsers => ((globalThis as { [USERS]?: StorageUsers })[USERS] ??= Object.seal(new StorageUsers()));

const databases = () => sharedStorage<ReadonlyMap<object, unknown> | undefined>('databases');

/** Tells the calling code which transaction of one database it runs in. It works like an AsyncLocalStorage, but all databases share one. */
export class DatabaseScope<T> {
  private readonly storage = databases();

  getStore(): T | undefined {
    return this.storage.getStore()?.get(this) as T | undefined;
  }

  run<Result>(store: T, work: () => Result): Result {
    return this.storage.run(new Map(this.storage.getStore()).set(this, store), work);
  }
}

/** Binds a hook to the current asynchronous context, except for its transactions, which will have ended by the time the hook runs. */
export function bindToCaller<Argument>(hook: (argument: Argument) => unknown): (argument: Argument) => unknown {
  const caller = new AsyncResource('RocketMQHook');
  return (argument) => {
    const transactions = databases().getStore();
    // Prisma and drizzle start a query only when it is awaited, which has to happen inside the context.
    return caller.runInAsyncScope(() => databases().run(transactions, () => Promise.resolve(hook(argument))));
  };
}
