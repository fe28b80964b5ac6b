// Every operation of Prisma passes through `_executeRequest`, after its extensions and middleware, with the transaction as a parameter. Extended
// clients and transaction clients inherit that method from the original client. A client without these members is not guarded, and startup says so.
import { rowsOf, type DatabaseAdapter, type DatabaseDialect } from '../database-adapter.js';
import { OWN_STATEMENT, type FindTransaction, type GuardedTransaction, type Participant, type Protected } from '../transaction/guard.js';
import { isolationLevelIn, type IsolationLevel } from '../transaction/statement.js';
import { hasMethods, override } from './pools.js';
import { runNested } from './prisma-savepoint.js';

/** `itx` is an interactive transaction, and `batch` the array form of `$transaction`. */
interface Handle {
  readonly kind: 'itx' | 'batch';
  readonly id: unknown;
}

interface Request {
  readonly action: string;
  readonly args?: unknown;
  readonly transaction?: Handle;
}

interface Interactive {
  readonly callback: (client: Client) => Promise<unknown>;
  readonly options?: { readonly isolationLevel?: string };
}

interface Batch {
  readonly promises: readonly PromiseLike<unknown>[];
  readonly options?: Interactive['options'];
}

interface Client {
  readonly _originalClient?: Client;
  readonly _clientVersion?: string;
  $queryRawUnsafe(text: string): PromiseLike<unknown>;
  $transaction(work: (client: Client) => PromiseLike<unknown>): Promise<unknown>;
  $executeRawUnsafe(text: string): PromiseLike<unknown>;
  _createPrismaPromise(run: (handle?: Handle) => Promise<Handle | undefined>): PromiseLike<Handle | undefined>;
  _executeRequest: (this: Client, request: Request) => Promise<unknown>;
  _transactionWithArray: (this: Client, call: Batch) => Promise<unknown>;
  _transactionWithCallback: (this: Client, call: Interactive) => Promise<unknown>;
}

interface View {
  readonly handle: Handle;
  readonly participant: Participant;
}

/** The guarded transactions of a client by their ids. It is kept on the client, which several adapters may share. */
type OpenTransactions = Map<unknown, GuardedTransaction>;
const OPEN = Symbol.for('nest-rocketmq.prisma-transactions');

const handleOf = (client: Client) => client._createPrismaPromise((handle) => Promise.resolve(handle));

/** Prisma spells the levels like `ReadCommitted`. */
const prismaLevel = (level: IsolationLevel) => level.toLowerCase().replace(/(?:^| )(\w)/g, (_, letter: string) => letter.toUpperCase());
const levelOf = ({ options }: Batch | Interactive) => isolationLevelIn(String(options?.isolationLevel));
const optionsFor = (level: IsolationLevel) => ({ isolationLevel: prismaLevel(level) });

/** The text of a raw statement. The statements of other operations are not known yet, so one word stands for them. */
function textOf({ action, args }: Request): string {
  if (!/^(query|execute)Raw$/.test(action)) return /^(find|count|aggregate|groupBy)/.test(action) ? 'SELECT' : 'UPDATE';
  const first: unknown = Array.isArray(args) ? args[0] : args;
  const { sql = first } = Object(first) as { sql?: unknown };
  return Array.isArray(sql) ? sql.join('?') : typeof sql === 'string' ? sql : '';
}

const NESTED_WRITE = /^(create|update|upsert|delete|connect|disconnect)/;

/** `set` also assigns a column, but only a relation takes records. */
const isNestedWrite = ([name, value]: [string, unknown]) =>
  NESTED_WRITE.test(name) || (name === 'set' && [value].flat().some((one) => one?.constructor === Object));

/** Outside a transaction, Prisma opens one for such an operation, so that it cannot fail halfway. */
function hasNestedWrites({ args }: Request): boolean {
  const { data, create, update } = Object(args) as Record<string, unknown>;
  const fields = [data, create, update].flatMap((given): unknown[] => (Array.isArray(given) ? [] : Object.values(Object(given) as object)));
  return fields.some((field) => field?.constructor === Object && Object.entries(field).some(isNestedWrite));
}

function interceptRequests(root: Client, open: OpenTransactions, find: FindTransaction): void {
  const execute = root._executeRequest;
  override(root, '_executeRequest', async function (request) {
    const { transaction: given } = request;
    const alone = () => execute.call(this, request);
    const run = async ({ handle, participant }: View) => {
      let isSent = false as boolean;
      const result = await participant.run(textOf(request), () => {
        isSent = true;
        return execute.call(this, { ...request, transaction: handle });
      });
      return isSent ? result : request.action === 'queryRaw' ? [] : 0;
    };
    if (given?.kind === 'itx') {
      const own = open.get(given.id);
      return own === undefined ? alone() : run({ handle: given, participant: own.root });
    }
    const transaction = given === undefined ? find() : undefined;
    if (transaction === undefined) return alone();
    const joined = () => {
      const view = transaction.joinedView() as View;
      const send = () => run(view).finally(() => view.participant.release());
      return hasNestedWrites(request) ? transaction.join(send) : send();
    };
    return transaction.route(joined, alone);
  });
}

function interceptTransactions(root: Client, dialect: DatabaseDialect, open: OpenTransactions, find: FindTransaction): void {
  const begin = root._transactionWithCallback;
  override(root, '_transactionWithCallback', async function (call) {
    const alone = () => begin.call(this, call);
    const outer = await handleOf(this);
    const own = open.get(outer?.id);
    if (own !== undefined)
      return own.nest(() => runNested(own.root, dialect, (callback) => begin.call(this, { ...call, callback }), call.callback));
    if (outer !== undefined) return alone();
    const transaction = find();
    // The callback gets the ordinary client, whose operations join too.
    return transaction?.route(() => transaction.join(() => call.callback(this), levelOf(call)), alone) ?? alone();
  });
}

function interceptBatches(root: Client, find: FindTransaction): void {
  const begin = root._transactionWithArray;
  override(root, '_transactionWithArray', async function (call) {
    const transaction = find();
    const alone = () => begin.call(this, call);
    // An operation of Prisma starts when it is awaited.
    const inOrder = async () => {
      const results: unknown[] = [];
      for (const operation of call.promises) results.push(await operation);
      return results;
    };
    return transaction?.route(() => transaction.join(inOrder, levelOf(call)), alone) ?? alone();
  });
}

const SESSION_ID = { postgres: 'SELECT pg_backend_pid()::text AS id', mysql: 'SELECT CONNECTION_ID() AS id' };

async function protect(root: Client, dialect: DatabaseDialect, opened: Client, transaction: GuardedTransaction) {
  const open = Reflect.get(root, OPEN) as OpenTransactions | undefined;
  const handle = hasMethods(opened, '_createPrismaPromise') ? await handleOf(opened) : undefined;
  if (open === undefined || handle === undefined) return undefined;
  // Prisma gives no access to its connection, so only the server can cancel a statement.
  const id = Number(rowsOf<{ id: unknown }>(await opened.$queryRawUnsafe(OWN_STATEMENT + SESSION_ID[dialect]))[0]?.id);
  const cancel = dialect === 'mysql' ? `KILL QUERY ${id}` : `SELECT pg_cancel_backend(${id})`;
  // By the time that the pool provides a connection, the session may be serving other work.
  const interrupt = () => root.$transaction(async (other) => open.has(handle.id) && other.$executeRawUnsafe(cancel));
  open.set(handle.id, transaction);
  transaction.onEnd(() => open.delete(handle.id));
  return {
    client: opened,
    connection: { view: (participant: Participant): View => ({ handle, participant }), interrupt },
  };
}

/** Prisma's defaults, 2 s for a connection and 5 s for a transaction, are too short for listeners. The module's own limits end earlier than these. */
const MAX_WAIT_MS = 60_000;
const TIMEOUT_MS = 15 * 60_000;
const TIMER_MAX_MS = 2 ** 31 - 1;

const UNKNOWN_POOL =
  'this version of Prisma does not expose its pool size, so only one transaction runs at a time. Pass poolSize to prismaAdapter';

/** For a `PrismaClient`, which reveals neither its dialect nor the size of its pool. The transaction is a `Prisma.TransactionClient`. */
export function prismaAdapter<Tx extends { $queryRawUnsafe(text: string, ...values: unknown[]): PromiseLike<unknown> }>(
  client: { $transaction<T>(work: (transaction: Tx) => Promise<T>, limits: { maxWait: number; timeout: number }): Promise<T> },
  { dialect, poolSize }: { readonly dialect: DatabaseDialect; readonly poolSize?: number },
): DatabaseAdapter<Tx> {
  const { _originalClient: root = client as unknown as Client, _clientVersion: version } = client as unknown as Client;
  // Prisma 7 has 10 connections by default. Earlier versions have 2 for each core and one more, so only 3 are certain.
  const size = poolSize ?? (parseInt(String(version), 10) >= 7 ? 10 : undefined);
  const intercept = (find: FindTransaction) => {
    const open: OpenTransactions = new Map();
    Reflect.defineProperty(root, OPEN, { value: open, configurable: true });
    interceptRequests(root, open, find);
    interceptTransactions(root, dialect, open, find);
    interceptBatches(root, find);
  };
  return {
    dialect,
    pool: root,
    poolSize: size ?? 3,
    warning: size === undefined ? UNKNOWN_POOL : undefined,
    transaction: (work, { isolationLevel, timeoutMs = TIMEOUT_MS } = {}) =>
      client.$transaction(work, {
        maxWait: MAX_WAIT_MS,
        timeout: Math.min(timeoutMs + MAX_WAIT_MS, TIMER_MAX_MS),
        ...(isolationLevel && optionsFor(isolationLevel)),
      }),
    query: (transaction, text, values) => transaction.$queryRawUnsafe(text, ...values),
    guard: hasMethods(root, '_executeRequest', '_transactionWithCallback', '_transactionWithArray', '_createPrismaPromise')
      ? {
          protect: (opened, transaction) =>
            protect(root, dialect, opened as unknown as Client, transaction) as Promise<Protected<Tx> | undefined>,
          intercept,
          isOrdinaryClient: (given) => hasMethods(given, '$connect'),
          isOtherClient: (instance) =>
            hasMethods(instance, '_executeRequest') && ((instance as Client)._originalClient ?? instance) !== root,
          // The original client has no extension that could send the query to a replica.
          queryOrdinary: (text) => root.$queryRawUnsafe(text),
          optionsFor,
        }
      : undefined,
  };
}
