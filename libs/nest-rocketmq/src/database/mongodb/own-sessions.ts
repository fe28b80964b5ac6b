// Reports the transactions that the application opens on its own sessions to the watch.
import type { OwnTransaction } from '../unit-of-work/own-transaction.js';
import { watchOf } from '../unit-of-work/transaction-watch.js';
import type { Session } from './driver.js';

const OWN = Symbol.for('nest-rocketmq.mongodb-own-transaction');

/** A session may be used for several transactions, one after the other. This is its latest. */
interface Latest {
  readonly own: OwnTransaction;
  readonly use?: () => void;
}

const latestOf = (session: unknown) => (session as { readonly [OWN]?: Latest } | null | undefined)?.[OWN];

function setLatest(session: Session, value: Latest): void {
  latestOf(session)?.own.end(false);
  value.own.client = session;
  Reflect.defineProperty(session, OWN, { value, configurable: true });
}

export const noteUse = (session: unknown): void => latestOf(session)?.use?.();

export function watchByHand(client: object, session: Session): void {
  const watch = watchOf(client);
  if (!watch.isActive) return;
  const manual = watch.begin(() => session.inTransaction());
  setLatest(session, manual);
}

export const watchCallback = (client: object, session: Session, work: () => unknown, run: (work: () => unknown) => Promise<unknown>) =>
  watchOf(client).open(work, run, { onBegun: (own) => setLatest(session, { own }) });

/** Runs `commitTransaction` or `abortTransaction`. */
export function endOwn(session: Session, isCommit: boolean, proceed: () => Promise<unknown>): Promise<unknown> {
  const own = latestOf(session)?.own;
  // After its callback, `withTransaction` may try the commit several times. The watch learns the result from that method.
  if (own === undefined || own.state.isClosed || (isCommit && own.status === 'committing')) return proceed();
  if (!own.isUsed) return (own.end(isCommit), proceed());
  return own.runEnd(isCommit, proceed, () => session.abortTransaction({}));
}
