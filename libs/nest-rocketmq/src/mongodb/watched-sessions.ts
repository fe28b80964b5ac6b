import { watchResumption, type TransactionWatch } from '../unit-of-work/transaction-watch.js';
import { DIRECT, type Client, type Document, type Session } from './driver.js';

type Work = (session: unknown) => unknown;

interface WatchedSession extends Pick<Session, 'inTransaction'> {
  readonly hasEnded: boolean;
  /** False for the session that the driver starts for an operation without one. */
  readonly explicit: boolean;
  startTransaction: (options?: Document) => void;
  withTransaction: (work: Work, options?: Document) => Promise<unknown>;
}

const replace = <Target extends object, Name extends keyof Target>(target: Target, name: Name, value: Target[Name]) =>
  Reflect.defineProperty(target, name, { value, configurable: true, writable: true });

function watchSession(session: WatchedSession, watch: TransactionWatch): void {
  const [start, run] = [session.startTransaction.bind(session), session.withTransaction.bind(session)];
  const hasResumed = watchResumption();
  let [begun, callbacks] = [0, 0];
  replace(session, 'startTransaction', (options) => {
    start(options);
    const ordinal = (begun += 1);
    // `withTransaction` calls this method too, possibly before its caller has continued.
    if (callbacks > 0 || !hasResumed() || options?.[DIRECT] === true) return;
    watch.enter(() => ordinal === begun && session.inTransaction() && !session.hasEnded);
  });
  replace(session, 'withTransaction', (work, options) => {
    callbacks += 1;
    return run(watch.around(work), options).finally(() => (callbacks -= 1));
  });
}

/** Reports the transactions in the application's own sessions, which Mongoose starts through the same client. */
export function watchSessions(client: Client, watch: TransactionWatch): void {
  const start = client.startSession.bind(client);
  replace(client, 'startSession', (...args: []) => {
    const session = start(...args) as Session & WatchedSession;
    if (session.explicit && watch.isActive) watchSession(session, watch);
    return session;
  });
}
