// Follows the transactions of a Knex instance, whichever pool it has. Knex does not document the members that are used here.
import { AsyncResource } from 'node:async_hooks';
import { isolationLevelIn } from '../../../receiving/idempotency/isolation-level.js';
import type { ApplicationTransaction } from '../../unit-of-work/application-transaction.js';
import type { ManualTransaction } from '../../unit-of-work/manual-transaction.js';
import type { TransactionWatch } from '../../unit-of-work/transaction-watch.js';
import type { FindTransaction, GuardedTransaction } from '../base/interception.js';
import { called, hasMethods, ignore, wrapMethod, type Method, type Methods } from './pools.js';
import type { KnexClient } from './watched-library-pools.js';

export interface Client extends KnexClient, Methods<'transaction' | 'acquireConnection' | 'releaseConnection'> {
  readonly driverName: string;
  readonly config: { readonly connectionPool?: object };
  readonly transacting?: boolean;
}

export interface Knex {
  readonly client: Client;
  readonly context: Methods<'_transaction' | 'withUserParams'>;
  readonly userParams: object;
}

/** The object through which the application uses a transaction. */
export interface Transactor extends Knex, Methods<'commit' | 'rollback'> {
  readonly executionPromise: Promise<unknown>;
  isCompleted(): boolean;
}

/** What `knex.transaction(callback)` returns. It begins one microtask after its construction. */
interface Transaction
  extends PromiseLike<unknown>, Methods<'_evaluateContainer' | 'begin' | 'release' | 'rollbackTo' | '_resolver' | '_rejecter'> {
  readonly client: Client;
  /** The transaction or savepoint around a savepoint. */
  outerTx: Transaction | null;
  readonly isolationLevel?: string;
  readonly readOnly?: boolean;
}

interface Options {
  /** A connection of the application's own. */
  readonly connection?: unknown;
  readonly readOnly?: boolean;
}

type Container = (transactor: Transactor) => unknown;
type Evaluate = (container: Container) => Promise<unknown>;

/** A transaction or savepoint that is about to begin. `evaluate` runs it with the given callback. */
interface Opening {
  readonly evaluate: Evaluate;
  readonly container: Container;
  readonly transaction: Transaction;
}

/** What the savepoints of a transaction share with it. */
interface Family {
  readonly owner?: GuardedTransaction | undefined;
  followed?: ApplicationTransaction | undefined;
  manual?: ManualTransaction | undefined;
  isUsed?: boolean;
}

const FOLLOWED = Symbol.for('nest-rocketmq.followed-knex');

export const isKnex = (value: unknown): value is Knex =>
  hasMethods(value, 'queryBuilder', 'transactionProvider') && hasMethods((value as Knex).context, '_transaction');

export const isFollowedKnex = (client: object): boolean => FOLLOWED in client;

/** Knex ends a transaction only if its callback returns a promise. Otherwise, it waits for a call of `commit` or `rollback`. */
const isThenable = (result: unknown) => hasMethods(result, 'then');

/** Wraps the time from the request for a connection to the end of each transaction that the client creates. */
function aroundTransactions(
  client: Client,
  around: (opening: Opening) => Promise<unknown> | undefined,
  isExempt: () => boolean = () => false,
): void {
  wrapMethod(client, 'transaction', (create, given: unknown, options?: Options, ...more: unknown[]) => {
    const transaction = create(given, options, ...more) as Transaction;
    if (options?.connection || isExempt()) return transaction;
    wrapMethod(transaction, '_evaluateContainer', (original, config: unknown, container: Container) => {
      const evaluate: Evaluate = (other) => original(config, other) as Promise<unknown>;
      return around({ evaluate, container, transaction }) ?? evaluate(container);
    });
    return transaction;
  });
}

/**
 * Runs a callback through the watch, which makes it asynchronous. That must not make Knex commit after a callback without a promise.
 * @param observe calls a method of the watch
 */
function keepingItsEnd(
  evaluate: Evaluate,
  container: Container,
  observe: (work: Container, begin: Evaluate) => Promise<unknown>,
): Promise<unknown> {
  let endsByHand = false;
  const work: Container = (transactor) => {
    const result = container(transactor);
    endsByHand = !isThenable(result);
    return endsByHand ? transactor.executionPromise : result;
  };
  return observe(work, (watched) =>
    evaluate((transactor) => {
      const result = watched(transactor) as Promise<unknown>;
      if (!endsByHand) return result;
      result.catch(ignore);
      return undefined;
    }),
  );
}

/** Every way to use a transactor reads its client, including `transacting(trx)`, and does so in the context of the application. */
function watchUse(transactor: Transactor, family: Family): void {
  const { context, client } = transactor;
  Reflect.defineProperty(context, 'client', {
    get() {
      family.isUsed = true;
      family.manual?.use();
      return client;
    },
  });
}

/**
 * Knex does not send the end of a savepoint that has outlived the one around it, and reports a failure although the writes stay. The gate has to see
 * that end, so that it can refuse the commit.
 */
function revealEnd(savepoint: Transaction): void {
  const { outerTx } = savepoint;
  let outermost = outerTx;
  while (outermost?.client.transacting === true) outermost = outermost.outerTx;
  for (const name of ['release', 'rollbackTo'] as const)
    wrapMethod(savepoint, name, (end, ...args) => {
      savepoint.outerTx = outermost;
      const ended = end(...args);
      savepoint.outerTx = outerTx;
      return ended;
    });
}

/** Reports the use and the savepoints of a transaction or a savepoint. */
function watchTransactor(transactor: Transactor, family: Family, watch: TransactionWatch | undefined): Transactor {
  let isByHand = false;
  const nest = ({ evaluate, container: given, transaction: savepoint }: Opening) => {
    if (family.owner !== undefined) revealEnd(savepoint);
    const container: Container = (nested) => given(watchTransactor(nested, family, watch));
    return (
      family.owner?.nest(() => evaluate(container)) ??
      (watch && keepingItsEnd(evaluate, container, (work, begin) => watch.nest(work, begin, family.followed)))
    );
  };
  aroundTransactions(transactor.client, nest, () => isByHand);
  // The statements of a savepoint without a callback show by themselves what its rollback undoes.
  wrapMethod(transactor.context, '_transaction', (begin, container: unknown, ...more: unknown[]) => {
    if (container) return begin(container, ...more);
    isByHand = true;
    const begun = begin(container, ...more) as Promise<Transactor>;
    isByHand = false;
    return begun.then((nested) => watchTransactor(nested, family, watch));
  });
  watchUse(transactor, family);
  return transactor;
}

function watchOutermost(transactor: Transactor, family: Family, watch: TransactionWatch): Transactor {
  for (const name of ['commit', 'rollback'] as const)
    wrapMethod(transactor, name, (end, ...args) => {
      family.manual?.noteEnd(name === 'commit');
      return end(...args);
    });
  return watchTransactor(transactor, family, watch);
}

/** A callback without a promise may hand the transaction to other code, as `transaction.start` of Objection does. That code joins only if it uses the object directly. */
function openAlone({ evaluate, container, transaction }: Opening, watch: TransactionWatch): Promise<unknown> {
  const family: Family = {};
  const watched: Container = (transactor) => {
    const result = container(watchOutermost(transactor, family, watch));
    if (isThenable(result) || family.followed === undefined) return result;
    family.manual = watch.begin({}, family.followed);
    family.manual.noteBegun();
    return result;
  };
  const onBegun = (followed: ApplicationTransaction) => {
    family.followed = followed;
  };
  return keepingItsEnd(evaluate, watched, (work, begin) => watch.open(work, begin, { isReadOnly: transaction.readOnly, onBegun }));
}

/**
 * The code that a callback hands the transaction to would count as parallel code, and wait for its end. So a transaction that has been handed on
 * unused, and has therefore sent nothing to the server, begins again as one without a callback.
 */
function openJoined({ evaluate, container, transaction }: Opening, outer: GuardedTransaction, watch: TransactionWatch) {
  const family: Family = { owner: outer };
  let connection: Methods<'query'>;
  wrapMethod(transaction, 'begin', (begin, given: Methods<'query'>) => {
    connection = given;
    return begin(given);
  });
  // A failure of these statements fails the real transaction.
  const send = (text: string) => called((done) => connection.query(text, done)).catch(ignore);
  const beginAgain = AsyncResource.bind(() => {
    if (!watch.followsManual) return;
    void send('COMMIT');
    family.manual = watch.start(() => send('BEGIN')).manual;
    family.manual.noteBegun();
  });
  const watched: Container = (transactor) => {
    const result = container(watchOutermost(transactor, family, watch));
    if (!isThenable(result) && family.isUsed !== true) beginAgain();
    return result;
  };
  return outer.enclose(() => evaluate(watched), isolationLevelIn(String(transaction.isolationLevel)));
}

function beginByHand(
  begin: () => Promise<Transactor>,
  owner: GuardedTransaction | undefined,
  watch: TransactionWatch,
): Promise<Transactor> {
  const family: Family = { owner };
  const { manual, started } = watch.start(() => begin().then((transactor) => watchOutermost(transactor, family, watch)), {
    freesDoubtfulTimers: true,
  });
  family.manual = manual;
  family.followed = manual.followed;
  return started;
}

/** @param onCopy gets each instance that `withUserParams` makes of this one, which has a client of its own */
export function followKnex(knex: Knex, find: FindTransaction, watch: TransactionWatch, onCopy?: (copy: Knex) => void): void {
  const { client, context } = knex;
  if (isFollowedKnex(client) || !Reflect.defineProperty(client, FOLLOWED, { value: true })) return;
  let isByHand = false;
  const open = (opening: Opening) => {
    const outer = find();
    const alone = () => openAlone(opening, watch);
    return outer?.route(() => openJoined(opening, outer, watch), alone) ?? alone();
  };
  aroundTransactions(client, open, () => isByHand);
  wrapMethod(context, '_transaction', (original, container: unknown, options?: Options) => {
    if (container) return original(container, options);
    const begin = () => {
      isByHand = true;
      try {
        return original(container, options) as Promise<Transactor>;
      } finally {
        isByHand = false;
      }
    };
    const isFollowed = watch.followsManual && options?.readOnly !== true && !options?.connection;
    return isFollowed ? beginByHand(begin, find(), watch) : begin();
  });
  wrapMethod(context, 'withUserParams', (create: Method, ...args) => {
    const copy = create(...args) as Knex;
    onCopy?.(copy);
    followKnex(copy, find, watch, onCopy);
    return copy;
  });
}

/** Returns Knex's object for a transaction that the module has opened on this connection. */
export function transactorOn(knex: Knex, connection: unknown, owner: GuardedTransaction): Promise<Transactor> {
  return new Promise((resolve, reject) => {
    let hasEnded = false;
    const container: Container = (transactor) => {
      wrapMethod(transactor as Transactor & Methods<'isCompleted'>, 'isCompleted', (isCompleted) => hasEnded || isCompleted());
      resolve(watchTransactor(transactor, { owner }, undefined));
    };
    const options = { connection, userParams: knex.userParams, doNotRejectOnRollback: true };
    const transaction = knex.client.transaction(container, options) as Transaction;
    wrapMethod(transaction, 'begin', () => Promise.resolve());
    transaction.then(undefined, reject);
    // Applications wait for the commit with `executionPromise`.
    owner.onEnd((isCommitted) => {
      hasEnded = true;
      if (isCommitted) transaction._resolver();
      else transaction._rejecter(new Error('the transaction was rolled back'));
    });
  });
}
