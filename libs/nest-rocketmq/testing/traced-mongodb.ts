// The backend already wraps the driver, and shows the application's operations to an observer. Commits and outbox messages are traced here.
import { inspect } from 'node:util';
import {
  ANY_TABLE,
  CODES,
  hasCode,
  ignore,
  isWrite,
  OBSERVER,
  ownerOf,
  type MongoBackend,
  type MongoClient,
  type MongoSession,
  type MongoTransaction,
  type Observer,
  type Operation,
} from '../src/instrumentation.js';
import type { ClientTracer, Lease, TracedClient, TracedStatement } from './traced-statement.js';

type Run = () => Promise<unknown>;

/** These take two arguments before their options, and the other methods take one. */
const TWO_ARGUMENTS = /^(update|replace|distinct|findOneAnd(Update|Replace))/;
/** An upsert copies only equality conditions into its new document, so this condition leaves no trace. */
const NO_MATCH = { rocketmqRehearsal: { $exists: true } };
const ENQUEUE: TracedStatement = { kind: 'write', text: 'insert into rocketmq_outbox', tables: [] };

const fieldsOf = (value: unknown) => Object(value) as Record<string, unknown>;
const listOf = (value: unknown) => (Array.isArray(value) ? value.map(fieldsOf) : []);

function placeOf({ namespace = '' }: Operation) {
  const [database, ...rest] = namespace.split('.');
  return { database, collection: rest.join('.') };
}

/** Upserts by `_id` are left out, because that field always has a unique index. */
function upsertsOf({ method, namespace, args }: Operation): string[] {
  const writes =
    method === 'bulkWrite'
      ? listOf(args[0]).flatMap((write) => listOf(Object.values(write)))
      : [{ filter: args[0], upsert: fieldsOf(args[2]).upsert }];
  return writes
    .filter(({ filter, upsert }) => upsert === true && !('_id' in fieldsOf(filter)))
    .map(({ filter }) => `${namespace} ${inspect(filter, { sorted: true, depth: 8 })}`);
}

/** The module ends its own transactions. One that the application has left open would keep its locks for a minute. */
function leaseOf(session: MongoSession | undefined): Lease | undefined {
  if (session?.inTransaction() !== true || ownerOf(session) !== undefined) return undefined;
  return { isReleased: () => !session.inTransaction(), rollBack: () => session.abortTransaction({}), release: ignore };
}

function statementOf(operation: Operation, transaction: MongoTransaction | undefined): TracedStatement {
  const { method, args, session } = operation;
  const { collection } = placeOf(operation);
  const stages = method === 'aggregate' ? listOf(args[0]).flatMap(Object.keys).join() : '';
  const mayUseOthers = collection === '' || /\$(lookup|graphLookup|unionWith|facet|merge|out)\b/.test(stages);
  return {
    kind: isWrite(operation) || /\$(merge|out)\b/.test(stages) ? 'write' : 'read',
    text: `${collection || 'db'}.${method}`,
    values: args.slice(0, TWO_ARGUMENTS.test(method) ? 2 : 1),
    tables: [mayUseOthers ? ANY_TABLE : collection],
    session: transaction?.client ?? session,
    lease: leaseOf(session),
    upserts: upsertsOf(operation),
  };
}

/** Completes an upsert whose search has found nothing. If a unique index rejects the document, it searches again, as the server does. */
async function insertRegardless({ args }: Operation, run: Run): Promise<unknown> {
  const [filter] = args;
  const runWith = (other: unknown) => {
    Object.assign(args, [other]);
    return run();
  };
  try {
    return await runWith({ $and: [filter, NO_MATCH] });
  } catch (error) {
    if (!hasCode(error, CODES.duplicateKey)) throw error;
    return runWith(filter);
  }
}

class MongoTracer {
  /** The transaction of each operation that is waiting for the server. */
  private readonly running = new Map<Operation, MongoTransaction | undefined>();

  constructor(
    private readonly client: MongoClient,
    private readonly tracer: ClientTracer,
  ) {}

  readonly observe: Observer = (operation, transaction, proceed) => {
    if (this.tracer.isNested()) return proceed();
    const statement = statementOf(operation, transaction);
    const run = () => {
      this.running.set(operation, transaction);
      return proceed().finally(() => this.running.delete(operation));
    };
    if (transaction !== undefined) return this.inTransaction(transaction, operation, statement, run);
    const isLoneUpsert = statement.upserts?.length === 1 && statement.lease === undefined && operation.method !== 'bulkWrite';
    return isLoneUpsert ? this.upsert(operation, statement, run) : this.tracer.statement(statement, run);
  };

  /** A transaction waits for a locked document in this process, and any other write waits on the server. */
  readonly countLockWaits = async (): Promise<number> => {
    const transactions = [...new Set(this.running.values())];
    const pipeline = [{ $currentOp: {} }, { $match: { writeConflicts: { $gt: 0 } } }];
    const onServer = transactions.includes(undefined) ? await this.client.db('admin').aggregate(pipeline, {}).toArray() : [];
    return onServer.length + transactions.filter((one) => one?.waitsFor === 'a database lock').length;
  };

  traceCommit(session: MongoSession): MongoSession {
    this.tracer.replace(session, 'commitTransaction', (commit) => (options) => {
      const isInner = (ownerOf(session)?.client ?? session) !== session;
      const statement = { kind: isInner ? 'other' : 'commit', text: 'COMMIT', tables: [], session, lease: leaseOf(session) } as const;
      return this.tracer.statement(statement, () => commit.call(session, options));
    });
    return session;
  }

  /** A real failure usually ends the transaction even if it is caught, so an injected one has to pass through the transaction too. */
  private async inTransaction(transaction: MongoTransaction, operation: Operation, statement: TracedStatement, run: Run) {
    let sent: Promise<unknown> | undefined;
    return this.tracer
      .statement(statement, () => (sent = run()))
      .catch((error: Error) => sent ?? transaction.operate(operation, () => Promise.reject(error)));
  }

  /** The server searches and then inserts, without a lock in between. Two steps let a race hold the call in that gap. */
  private async upsert(operation: Operation, statement: TracedStatement, run: Run): Promise<unknown> {
    const { database, collection } = placeOf(operation);
    const [filter, , options] = operation.args;
    const documents = this.client.db(database).collection(collection);
    const found = await this.tracer.statement({ ...statement, kind: 'read', text: `${statement.text} searches`, values: [filter] }, () =>
      // The upsert itself reports an invalid filter.
      documents.findOne(fieldsOf(filter), { collation: fieldsOf(options).collation, readPreference: 'primary' }).catch(ignore),
    );
    // A step that is not held is sent at once.
    let wasHeld = false;
    const result = this.tracer.statement(statement, () => (wasHeld && found === null ? insertRegardless(operation, run) : run()));
    wasHeld = true;
    return result;
  }
}

export function traceMongo(backend: MongoBackend, tracer: ClientTracer): TracedClient {
  const { server, parts } = backend.transactions;
  const client: MongoClient & { [OBSERVER]?: Observer } = server.client;
  const traced = new MongoTracer(client, tracer);
  tracer.replace(client, OBSERVER, () => traced.observe);
  tracer.replace(
    client,
    'startSession',
    (start) =>
      (...args) =>
        traced.traceCommit(start.apply(client, args)),
  );
  tracer.replace(
    backend,
    'append',
    (append) =>
      (session, ...rest) =>
        tracer.statement({ ...ENQUEUE, session: ownerOf(session)?.client ?? session }, () => append.call(backend, session, ...rest)),
  );
  // The scheduler would take the module's own commands for silence, and let another call run.
  tracer.replace(
    server,
    'run',
    (run) =>
      (...args) =>
        run
          .bind(server)(...args)
          .finally(tracer.beginWait()),
  );
  tracer.replace(
    parts.outbox,
    'insert',
    (insert) =>
      (...args) =>
        insert.apply(parts.outbox, args).finally(tracer.beginWait()),
  );
  return traced;
}
