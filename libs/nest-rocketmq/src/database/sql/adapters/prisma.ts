// Every operation of Prisma passes through `_executeRequest`, after its extensions and middleware, with the transaction as a parameter. Extended
// clients and transaction clients inherit that method from the original client. A client without these members is not guarded, and startup says so.
import { InvalidInput } from 'rocketmq-core/client';
import { TransactionEndedError } from '../../../common/errors.js';
import { type DatabaseAdapter, type DatabaseDialect } from '../base/database-adapter.js';
import { type FindTransaction, type GuardedTransaction, type Participant, type Protected } from '../base/interception.js';
import { NESTED_ROLLBACK } from '../joining/transaction-control.js';
import { ANY_TABLE, dataAccessOf } from '../base/statement-classifier.js';
import { hasMethods, override, withPlaceholders } from './pools.js';
import { prismaPool } from './prisma-pool.js';
import { engineSavepoints, runNested, type Engine } from './prisma-savepoint.js';
import { DeadlockWatch } from './deadlock-watch.js';
import { runStatement } from './statement-watch.js';
import { isolationLevelIn, type IsolationLevel } from '../../../receiving/idempotency/isolation-level.js';
import { noteAccess, type TransactionWatch } from '../../unit-of-work/transaction-watch.js';
import { isPrisma8 } from '../../unit-of-work/unjoined-clients.js';
import { numberOption } from 'rocketmq-core/internal/client';

/** `itx` is an interactive transaction, and `batch` the array form of `$transaction`. */
interface Handle {
  readonly kind: 'itx' | 'batch';
  readonly id: unknown;
  /** Set in the copy that an inner transaction uses. */
  readonly participant?: Participant;
  isRolledBack?: boolean;
  isInHook?: () => boolean;
}

/** A hook, and code that outlives its inner transaction and the real one, are treated like any other late work. */
const hasOutlived = (handle: Handle) => handle.isInHook?.() === true || (handle.participant !== undefined && handle.isRolledBack !== true);

export interface Request {
  readonly action: string;
  readonly model?: string;
  readonly args?: unknown;
  readonly transaction?: Handle | undefined;
}

interface Interactive {
  readonly callback: (client: Client) => Promise<unknown>;
  readonly options?: { readonly isolationLevel?: string };
}

interface Batch {
  readonly promises: readonly { readonly spec?: Request; requestTransaction?(handle: Handle): PromiseLike<unknown> }[];
  readonly options?: Interactive['options'];
}

export interface Client {
  readonly _originalClient?: Client;
  readonly _clientVersion?: string;
  readonly _activeProvider?: string;
  readonly _engine: Engine;
  readonly _runtimeDataModel: {
    readonly models: Record<
      string,
      { readonly dbName?: string | null; readonly fields: readonly { name: string; kind: string; type: string }[] }
    >;
  };
  _createItxClient(handle: Handle, scopeId: string, scopeState: object): Client;
  $queryRawUnsafe(text: string, ...values: unknown[]): PromiseLike<unknown> & { requestTransaction(handle?: Handle): PromiseLike<unknown> };
  $transaction(work: (client: Client) => PromiseLike<unknown>): Promise<unknown>;
  $executeRawUnsafe(text: string): PromiseLike<unknown>;
  _createPrismaPromise<T>(run: (handle?: Handle) => PromiseLike<T>): PromiseLike<T>;
  _executeRequest: (this: Client, request: Request) => Promise<unknown>;
  _transactionWithArray: (this: Client, call: Batch) => Promise<unknown>;
  _transactionWithCallback: (this: Client, call: Interactive) => Promise<unknown>;
}

type View = Handle & { readonly participant: Participant };

/** The guarded transactions of a client by their ids. It is kept on the client, which several adapters may share. */
type OpenTransactions = Map<unknown, GuardedTransaction>;
const OPEN = Symbol.for('nest-rocketmq.prisma-transactions');

export const handleOf = (client: Client) => client._createPrismaPromise((handle) => Promise.resolve(handle));

/** The client of a transaction has the extensions of the client that has opened it, which must not see the module's statements. */
function queryUnextended(client: Client, text: string, values: unknown[]): PromiseLike<unknown> {
  const { _originalClient: root } = client;
  if (root === undefined || !hasMethods(client, '_createPrismaPromise')) return client.$queryRawUnsafe(text, ...values);
  return client._createPrismaPromise((handle) => root.$queryRawUnsafe(text, ...values).requestTransaction(handle));
}

/** Prisma spells the levels like `ReadCommitted`. */
const prismaLevel = (level: IsolationLevel) => level.toLowerCase().replace(/(?:^| )(\w)/g, (_, letter: string) => letter.toUpperCase());
const levelOf = ({ options }: Batch | Interactive) => isolationLevelIn(String(options?.isolationLevel));
export const optionsFor = (level: IsolationLevel) => ({ isolationLevel: prismaLevel(level) });

/** The statements of a model's operation are not known yet, so this outline stands for them. */
function outlineOf(root: Client, { action, model = '' }: Request): string {
  const { dbName, fields = [] } = root._runtimeDataModel.models[model] ?? {};
  const table = dbName ?? model;
  const where = /^(findUnique.*|update|upsert|delete)$/.test(action) ? ' WHERE id = ?' : '';
  const hasRelations = fields.some(({ kind }) => kind === 'object');
  if (/^(find|count|aggregate|groupBy)/.test(action)) return `SELECT FROM ${table}${hasRelations ? ` JOIN ${ANY_TABLE}` : ''}${where}`;
  return action.startsWith('create') ? `INSERT INTO ${table}` : `UPDATE ${table}${where}`;
}

export function statementOf(root: Client, request: Request): readonly [text: string, values?: unknown] {
  const { action, args } = request;
  if (!/^(query|execute)Raw$/.test(action)) return [outlineOf(root, request)];
  const [first, ...given] = Array.isArray(args) ? (args as unknown[]) : [args];
  if (Array.isArray(first)) return [withPlaceholders(first as string[]), given];
  const { sql = first, text = sql, values = given } = Object(first) as Record<string, unknown>;
  return [typeof text === 'string' ? text : '', values];
}

/** Outside a transaction, Prisma opens one for a write to a relation, so that it cannot fail halfway. */
function writesRelation(root: Client, { model = '', args }: Request): boolean {
  const { data, create, update } = Object(args) as Record<string, Record<string, unknown> | undefined>;
  const isWritten = (name: string) => [data, create, update].some((given) => !Array.isArray(given) && given?.[name] !== undefined);
  return root._runtimeDataModel.models[model]?.fields.some(({ name, kind }) => kind === 'object' && isWritten(name)) === true;
}

/** Runs a request in a transaction that the application has opened. */
type RunFollowed = (handle: Handle, request: Request, send: () => Promise<unknown>) => Promise<unknown>;

function followedRequests(root: Client, dialect: DatabaseDialect, watch: TransactionWatch): RunFollowed {
  const deadlocks = new WeakMap<object, DeadlockWatch>();
  return async ({ id }, request, send) => {
    const followed = watch.current;
    // The calling code may also hold the client of another transaction.
    const client = followed?.client as Client;
    if (followed === undefined || !hasMethods(client, '_createPrismaPromise') || (await handleOf(client))?.id !== id) return send();
    if (dialect === 'mysql' && !deadlocks.has(followed)) deadlocks.set(followed, new DeadlockWatch(followed));
    const watched = () => deadlocks.get(followed)?.run(send) ?? send();
    return runStatement(followed, dialect, statementOf(root, request)[0], watched);
  };
}

function interceptRequests(root: Client, open: OpenTransactions, find: FindTransaction, runFollowed: RunFollowed): void {
  const execute = root._executeRequest;
  override(root, '_executeRequest', async function (request) {
    const { transaction: given, action } = request;
    const run = async (view: View) => {
      if (view.isRolledBack === true) throw new TransactionEndedError(NESTED_ROLLBACK);
      const [text, values] = statementOf(root, request);
      const sendIn = (transaction: Handle | undefined) => async () => [await execute.call(this, { ...request, transaction })];
      const sent = await view.participant.run(text, sendIn(view), { values, sendAside: sendIn(undefined) });
      return sent === undefined ? (action === 'queryRaw' ? [] : 0) : sent[0];
    };
    const own = open.get(given?.id);
    if (own !== undefined) return run({ participant: own.root, ...(given as Handle), kind: 'itx' });
    const isOrdinary = given === undefined || hasOutlived(given);
    const alone = () => execute.call(this, isOrdinary ? { ...request, transaction: undefined } : request);
    if (given?.kind !== 'itx') noteAccess(dataAccessOf(statementOf(root, request)[0]), undefined);
    if (!isOrdinary) return runFollowed(given, request, alone);
    const transaction = find();
    if (transaction === undefined) return alone();
    const joined = () => {
      // Prisma splits a large `createMany` into several statements.
      if (writesRelation(root, request) || (transaction.hasSavepoints && action.startsWith('createMany')))
        return joinOnView(transaction, run);
      const view = transaction.joinedView() as View;
      return run(view).finally(() => view.participant.release());
    };
    return transaction.route(joined, alone);
  });
}

function joinOnView(transaction: GuardedTransaction, work: (view: View) => Promise<unknown>, level?: IsolationLevel): Promise<unknown> {
  return transaction.joinOnView(async (view) => {
    try {
      return await work(view as View);
    } catch (error) {
      (view as View).isRolledBack = true;
      throw error;
    }
  }, level);
}

function interceptTransactions(root: Client, open: OpenTransactions, find: FindTransaction, watch: TransactionWatch): void {
  const begin = root._transactionWithCallback;
  override(root, '_transactionWithCallback', async function (call) {
    const outer = await handleOf(this);
    const beginWith = (callback: (client: Client) => unknown) =>
      begin.call(this, { ...call, callback: callback as Interactive['callback'] });
    const alone = () => (outer === undefined ? watch.open(call.callback, beginWith) : watch.nest(call.callback, beginWith));
    const own = open.get(outer?.id);
    if (own !== undefined)
      return own.nest(() => runNested(outer?.participant ?? own.root, own.server.savepoints, () => call.callback(this)));
    const transaction = outer === undefined ? find() : undefined;
    // Extensions treat a transaction client differently: for example, its reads do not go to a replica.
    const work = (view: View) => call.callback(this._createItxClient(view, 'joined', { stack: [] }));
    return transaction?.route(() => joinOnView(transaction, work, levelOf(call)), alone) ?? alone();
  });
}

function interceptBatches(root: Client, find: FindTransaction): void {
  const begin = root._transactionWithArray;
  override(root, '_transactionWithArray', async function (call) {
    const transaction = find();
    const alone = () => begin.call(this, call);
    const inOrder = async (view: View) => {
      // Prisma runs an operation only once in an interactive transaction, but again in each batch that contains it.
      const batch = { ...view, kind: 'batch' as const, lock: Promise.resolve() };
      const results: unknown[] = [];
      for (const operation of call.promises) results.push(await (operation.requestTransaction?.(batch) ?? operation));
      return results;
    };
    return transaction?.route(() => joinOnView(transaction, inOrder, levelOf(call)), alone) ?? alone();
  });
}

async function protect(root: Client, dialect: DatabaseDialect, opened: Client, transaction: GuardedTransaction) {
  const open = Reflect.get(root, OPEN) as OpenTransactions | undefined;
  const handle = hasMethods(opened, '_createPrismaPromise') ? await handleOf(opened) : undefined;
  if (open === undefined || handle === undefined) return undefined;
  open.set(handle.id, transaction);
  handle.isInHook = () => transaction.effects.isInHook;
  transaction.onEnd(() => open.delete(handle.id));
  // A transaction client has `$transaction` in the versions whose engine sets savepoints.
  const savepoints = dialect === 'mysql' && hasMethods(opened, '$transaction') ? engineSavepoints(root._engine, handle.id) : undefined;
  return {
    client: opened,
    connection: { view: (participant: Participant): View => ({ ...handle, participant }), savepoints },
  };
}

/** Prisma's defaults, 2 s for a connection and 5 s for a transaction, are too short for listeners. The module's own limits end earlier than these. */
const MAX_WAIT_MS = 60_000;
const TIMEOUT_MS = 15 * 60_000;
const TIMER_MAX_MS = 2 ** 31 - 1;

const UNKNOWN_POOL =
  'this version of Prisma does not expose its pool size, so only one transaction runs at a time. Pass poolSize to prismaAdapter';

const NOT_VERSION_8 = 'prismaAdapter supports Prisma 6 and 7, but it was given a client of Prisma 8. Use prisma8Adapter(db, pool)';

/** For a `PrismaClient` of Prisma 6 or 7, which reveals neither its dialect nor the size of its pool. The transaction is a `Prisma.TransactionClient`. */
export function prismaAdapter<Tx extends { $queryRawUnsafe(text: string, ...values: unknown[]): PromiseLike<unknown> }>(
  client: { $transaction<T>(work: (transaction: Tx) => Promise<T>, limits: { maxWait: number; timeout: number }): Promise<T> },
  { dialect, poolSize }: { readonly dialect: DatabaseDialect; readonly poolSize?: number },
): DatabaseAdapter<Tx> {
  if (isPrisma8(client)) throw new InvalidInput('client', NOT_VERSION_8);
  const { _originalClient: root = client as unknown as Client, _clientVersion: version } = client as unknown as Client;
  const major = parseInt(String(version), 10);
  // Prisma 7 has 10 connections by default. Earlier versions have 2 for each core and one more, so only 3 are certain.
  const size = numberOption('poolSize', poolSize, major >= 7 ? 10 : undefined);
  const intercept = (find: FindTransaction, watch: TransactionWatch) => {
    const open: OpenTransactions = new Map();
    Reflect.defineProperty(root, OPEN, { value: open, configurable: true });
    interceptRequests(root, open, find, followedRequests(root, dialect, watch));
    interceptTransactions(root, open, find, watch);
    interceptBatches(root, find);
  };
  return {
    dialect,
    pool: root,
    watchedPool: prismaPool(root, major),
    poolSize: size ?? 2,
    warning: size === undefined ? UNKNOWN_POOL : undefined,
    transaction: (work, { isolationLevel, timeoutMs = TIMEOUT_MS } = {}) =>
      client.$transaction(work, {
        maxWait: MAX_WAIT_MS,
        timeout: Math.min(timeoutMs + MAX_WAIT_MS, TIMER_MAX_MS),
        ...(isolationLevel && optionsFor(isolationLevel)),
      }),
    query: (transaction, text, values) => queryUnextended(transaction as unknown as Client, text, values),
    guard: hasMethods(
      root,
      '_executeRequest',
      '_transactionWithCallback',
      '_transactionWithArray',
      '_createPrismaPromise',
      '_createItxClient',
    )
      ? {
          protect: (opened, transaction) =>
            protect(root, dialect, opened as unknown as Client, transaction) as Promise<Protected<Tx> | undefined>,
          intercept,
          isOrdinaryClient: (given) => hasMethods(given, '$connect'),
          // The original client has no extension that could send the query to a replica.
          queryOrdinary: (text) => root.$queryRawUnsafe(text),
          optionsFor,
        }
      : undefined,
  };
}
