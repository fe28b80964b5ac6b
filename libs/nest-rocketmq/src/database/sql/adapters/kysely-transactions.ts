// Follows the transactions of a Kysely instance. Its fields are private, so its public methods are wrapped, and so are those of what they return.
import { isolationLevelIn } from '../../../receiving/idempotency/isolation-level.js';
import type { ManualTransaction } from '../../unit-of-work/manual-transaction.js';
import type { TransactionWatch } from '../../unit-of-work/transaction-watch.js';
import type { FindTransaction } from '../base/interception.js';
import { hasMethods, wrapMethod, type Method, type Methods } from './pools.js';

export interface Kysely extends Methods<'transaction' | 'withoutPlugins'> {
  readonly isTransaction: boolean;
  connection(): { execute(work: () => Promise<unknown>): Promise<unknown> };
  getExecutor(): {
    readonly adapter: object;
    withConnectionProvider(provider: object): object;
    provideConnection<T>(work: (connection: object) => Promise<T>): Promise<T>;
  };
}

type Builder = Methods<'execute'>;

interface Settings {
  readonly setIsolationLevel?: string;
  readonly setAccessMode?: string;
}

type Execute = (execute: Method, settings: Settings, ...args: unknown[]) => unknown;

const FOLLOWED = Symbol.for('nest-rocketmq.followed-kysely');
/** These methods return another instance on the same driver. */
const COPYING = ['withPlugin', 'withoutPlugins', 'withSchema', 'withTables', '$extendTables', '$omitTables', '$pickTables'];
const SAVEPOINTS: readonly PropertyKey[] = ['savepoint', 'rollbackToSavepoint', 'releaseSavepoint'];

export const isKysely = (value: unknown): value is Kysely =>
  ['selectFrom', 'withoutPlugins', 'getExecutor', 'connection'].every((name) => name in Object(value));

/** Each setter of a builder returns a new builder. */
function watchBuilder(builder: Builder, around: Execute, settings: Settings = {}): Builder {
  for (const name of ['setIsolationLevel', 'setAccessMode'].filter((setter) => hasMethods(builder, setter)))
    wrapMethod(builder as Methods<string>, name, (set, value) =>
      watchBuilder(set(value) as Builder, around, { ...settings, [name]: value }),
    );
  wrapMethod(builder, 'execute', (execute, ...args) => around(execute, settings, ...args));
  return builder;
}

/** Reports each use of a controlled transaction. Its methods read private fields, so they run on the object itself. */
function watchControlled(transaction: object, manualOf: () => ManualTransaction): object {
  const watchResult = (name: PropertyKey, result: unknown) => {
    if (COPYING.includes(String(name))) return watchControlled(result as object, manualOf);
    if (SAVEPOINTS.includes(name))
      wrapMethod(result as Builder, 'execute', async (execute) => watchControlled((await execute()) as object, manualOf));
    if (name === 'commit' || name === 'rollback')
      wrapMethod(result as Builder, 'execute', (execute) => {
        manualOf().noteEnd(name === 'commit');
        return execute();
      });
    return result;
  };
  return new Proxy(transaction, {
    get(target, name) {
      const member: unknown = Reflect.get(target, name);
      if (name === 'schema') manualOf().use();
      // `fn` is a function with members of its own, and builds only expressions.
      if (typeof member !== 'function' || name === 'constructor' || name === 'fn') return member;
      return (...args: unknown[]) => {
        if (name !== 'commit' && name !== 'rollback') manualOf().use();
        return watchResult(name, Reflect.apply(member, target, args));
      };
    },
  });
}

export function followKysely(db: Kysely, find: FindTransaction, watch: TransactionWatch): Kysely {
  if (Object.hasOwn(db, FOLLOWED) || !Reflect.defineProperty(db, FOLLOWED, { value: true })) return db;
  const withCallback: Execute = async (execute, settings, work) => {
    const begin = (callback: Method) => execute(callback) as Promise<unknown>;
    const outer = find();
    const alone = () => watch.open(work as Method, begin, { isReadOnly: settings.setAccessMode === 'read only' });
    const level = isolationLevelIn(String(settings.setIsolationLevel));
    return outer?.route(() => outer.enclose(() => begin(work as Method), level), alone) ?? alone();
  };
  const controlled: Execute = (execute, settings) => {
    // MikroORM announces the transactions that it begins through Kysely.
    if (!watch.followsManual || watch.opening !== undefined || settings.setAccessMode === 'read only') return execute();
    const begin = async (): Promise<object> => watchControlled((await execute()) as object, () => manual);
    const { manual, started } = watch.start(begin);
    return started;
  };
  const onOneConnection: Execute = (execute, _, work, ...more) =>
    execute((bound: Kysely) => (work as Method)(followKysely(bound, find, watch)), ...more);

  const methods = db as unknown as Methods<string>;
  for (const [name, around] of Object.entries({ transaction: withCallback, startTransaction: controlled, connection: onOneConnection }))
    if (hasMethods(db, name)) wrapMethod(methods, name, (create) => watchBuilder(create() as Builder, around));
  for (const name of COPYING.filter((method) => hasMethods(db, method)))
    wrapMethod(methods, name, (copy, ...args) => followKysely(copy(...args) as Kysely, find, watch));
  return db;
}
