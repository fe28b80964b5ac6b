// Gives steps before COMMIT to a transaction that the application has opened itself. The methods that can end the transaction are taken over on its
// connection object until it ends. The messages are in the table either way: a COMMIT that is missed here costs only their order.
import { called, later, textOf, wrapMethod } from './pools.js';
import type { DatabaseDialect, Query } from '../base/database-adapter.js';
import type { CommitSteps } from '../base/dialect.js';
import { parseStatement, type StatementKind } from '../base/statement-classifier.js';
import { isClsTransaction, rootOf, type Transaction } from './sequelize-cls.js';
import { sharedMethodOf } from './shared-methods.js';

type Method = (...args: unknown[]) => unknown;
type Call = (name: string, ...args: unknown[]) => Promise<unknown>;

/** How one library ends a transaction. */
interface Library {
  readonly methods: readonly string[];
  /** `end` is anything else after which the transaction is over. */
  effectOf(method: string, args: readonly unknown[]): 'commit' | 'end' | undefined;
  query(call: Call, text: string, values: unknown[]): Promise<unknown>;
  rollback(call: Call): Promise<unknown>;
  /** For a library that releases its connection as a part of the commit or rollback. */
  beforeRelease?(listener: () => unknown): void;
}

/** From the registry, because several copies of this package may be loaded. */
const STEPS = Symbol.for('nest-rocketmq.commit-steps');
const OTHER_ENDS: readonly StatementKind[] = ['begin', 'rollback', 'script'];

function effectOnDriver(dialect: DatabaseDialect): Library['effectOf'] {
  return (method, [statement]) => {
    if (method !== 'query' && method !== 'execute') return method === 'commit' ? 'commit' : 'end';
    const { kind } = parseStatement(dialect, textOf(statement));
    if (kind === 'commit') return 'commit';
    return OTHER_ENDS.includes(kind) ? 'end' : undefined;
  };
}

const pg: Library = {
  methods: ['query', 'release'],
  effectOf: effectOnDriver('postgres'),
  query: (call, text, values) => call('query', text, values),
  rollback: (call) => call('query', 'ROLLBACK'),
};

const mysql2: Library = {
  ...pg,
  effectOf: effectOnDriver('mysql'),
  methods: ['query', 'execute', 'beginTransaction', 'commit', 'rollback', 'release'],
  query: async (call, text, values) => ((await call('query', text, values)) as unknown[])[0],
};

const typeOrm = (runner: { readonly transactionDepth?: number }): Library => ({
  // `commitTransaction` calls the subscribers before it sends COMMIT, and they must not run under the locks or their idle limit.
  methods: ['query', 'rollbackTransaction', 'release'],
  effectOf: (method, [text]) => {
    if (method === 'query') return text === 'COMMIT' ? 'commit' : undefined;
    // An inner transaction is a savepoint.
    return method === 'release' || (runner.transactionDepth ?? 1) <= 1 ? 'end' : undefined;
  },
  query: (call, text, values) => call('query', text, values),
  // TypeORM's callers roll back after a failed commit, and a second rollback would throw.
  rollback: (call) => call('query', 'ROLLBACK'),
});

function ofSequelize(transaction: Transaction): readonly [object, Library] {
  const library: Library = {
    methods: ['commit', 'rollback'],
    effectOf: (method) => (method === 'commit' ? 'commit' : 'end'),
    query: (_, text, values) => called((done) => transaction.connection.query(text, values, done)),
    rollback: (call) => call('rollback'),
    beforeRelease: (listener) =>
      wrapMethod(transaction, 'cleanup', (cleanup) => {
        listener();
        return cleanup();
      }),
  };
  return [transaction, library];
}

interface Candidate {
  readonly queryRunner?: { readonly isTransactionActive?: boolean; readonly transactionDepth?: number };
  /** Of drizzle. */
  readonly session?: { readonly client?: object };
  readonly connectionParameters?: unknown;
  readonly getTransactionStatus?: () => unknown;
  readonly beginTransaction?: unknown;
  /** Only the callback API of `mysql2` has it. */
  readonly promise?: unknown;
}

function connectionOf(transaction: unknown): readonly [object, Library] | undefined {
  const { queryRunner, session } = Object(transaction) as Candidate;
  if (queryRunner !== undefined) return queryRunner.isTransactionActive === true ? [queryRunner, typeOrm(queryRunner)] : undefined;
  const client = Object(session?.client ?? transaction) as Candidate;
  if (client.connectionParameters !== undefined) return client.getTransactionStatus?.() === 'I' ? undefined : [client, pg];
  return typeof client.beginTransaction === 'function' && client.promise === undefined ? [client, mysql2] : undefined;
}

/** @returns the function that restores the property */
function replace(connection: object, name: PropertyKey, value: unknown): () => unknown {
  const own = Reflect.getOwnPropertyDescriptor(connection, name);
  Reflect.defineProperty(connection, name, { value, configurable: true, writable: true });
  return () => (own === undefined ? Reflect.deleteProperty(connection, name) : Reflect.defineProperty(connection, name, own));
}

/** @returns the function that ends the detour */
function divert(connection: object, name: string, detour: Method): () => unknown {
  const shared = sharedMethodOf(connection, name);
  if (shared === undefined) return replace(connection, name, detour);
  shared.detour = detour;
  return () => {
    shared.detour = undefined;
  };
}

function watch(connection: object, library: Library): CommitSteps {
  const steps: CommitSteps = new Map();
  const methods = connection as Record<string, Method | undefined>;
  const names = library.methods.filter((name) => typeof methods[name] === 'function');
  const originals = new Map(names.map((name) => [name, sharedMethodOf(connection, name)?.direct ?? methods[name]]));
  const original = (name: string, args: unknown[]) => (originals.get(name) ?? methods[name])?.apply(connection, args);
  const call: Call = async (name, ...args) => await original(name, args);
  const resets = new Set<string>();
  const query: Query = Object.assign((text: string, values: unknown[] = []) => library.query(call, text, values), { resets });
  const reset = async () => {
    for (const text of resets) if (resets.delete(text)) await query(text).then(undefined, () => undefined);
  };
  library.beforeRelease?.(reset);
  let committing: Promise<unknown> | undefined;
  const restore = () => restorers.splice(0).forEach((undo) => undo());
  const runSteps = async () => {
    try {
      for (const step of steps.values()) await step.run(query);
    } catch (error) {
      await library.rollback(call).catch(() => undefined);
      await reset();
      throw error;
    } finally {
      restore();
    }
  };
  const intercept = (name: string, args: unknown[]): unknown => {
    const run = () => original(name, args);
    // Code that does not await its COMMIT relies on the order of its calls.
    if (committing !== undefined) return later(committing, args, run);
    const effect = library.effectOf(name, args);
    if (effect === 'end') restore();
    if (effect !== 'commit') return run();
    const done = runSteps();
    const result = later(done, args, () => (resets.size === 0 ? run() : call(name, ...args).finally(reset)));
    committing = done.catch(() => undefined);
    return result;
  };
  const restorers = [
    replace(connection, STEPS, steps),
    ...names.map((name) => divert(connection, name, (...args) => intercept(name, args))),
  ];
  return steps;
}

/** @returns undefined unless it is an open transaction of TypeORM, `pg` or `mysql2`, one of drizzle on these drivers, or one of Sequelize with CLS */
export function watchCommit(transaction: unknown): CommitSteps | undefined {
  const found = isClsTransaction(transaction) ? ofSequelize(rootOf(transaction)) : connectionOf(transaction);
  return found && ((Reflect.get(found[0], STEPS) as CommitSteps | undefined) ?? watch(...found));
}
