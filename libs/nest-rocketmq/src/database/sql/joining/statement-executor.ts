import type { Clock } from 'rocketmq-core/client';
import { TransactionEndedError } from '../../../common/errors.js';
import { causeText, isConflict } from '../../../supervision/driver-errors.js';
import type { Access } from './submitted-statement.js';
import { EFFECT_STATEMENT, MODULE_STATEMENT } from '../base/interception.js';
import type { InnerTransaction } from './inner-transaction.js';
import { NESTED_ROLLBACK, type InnerTransactions } from './transaction-control.js';
import { namesAny } from './wait-rules.js';
import type { PostponedSends } from './postponed-sends.js';
import { savepointError, type ServerSession } from './server-session.js';
import type { SharedSession } from './shared-session.js';
import { aftermathOf } from './statement-errors.js';
import { callsFunction, changesSession, savepointOf, SESSION_RESET, takesLock, type StatementKind } from '../base/statement-classifier.js';
import type { TransactionProgress } from '../../unit-of-work/transaction-progress.js';
import type { TransactionScope } from './transaction-scope.js';
import { UncommittedRows } from './uncommitted-rows.js';
import { isolationLevelIn } from '../../../receiving/idempotency/isolation-level.js';

export interface ExecutorParts {
  readonly clock: Clock;
  readonly scope: TransactionScope;
  readonly state: TransactionProgress;
  readonly server: ServerSession;
  readonly inners: InnerTransactions;
  readonly session: SharedSession;
  /** False in the module's own transactions, which have no inner ones and need no savepoints. */
  readonly isApplication: boolean;
  /** Whether the code was written without a transaction around it. */
  readonly isListener: boolean;
}

export type Send<T> = () => PromiseLike<T>;

const CONTROL: readonly StatementKind[] = ['begin', 'commit', 'rollback', 'characteristics'];
/** Libraries send these while they handle an error, which a refusal would replace with another. */
const UNDOING: readonly StatementKind[] = ['rollback', 'rollback to'];
const ACCESSING: readonly StatementKind[] = ['read', 'write', 'procedure'];
const DIRTY_READ =
  "a query on another connection would have seen the uncommitted changes of an inner transaction. Run it through that transaction's own manager or connection, or before the transaction";
const TABLE_LOCK =
  'LOCK TABLES does not keep its locks inside a transaction. Lock rows with SELECT … FOR UPDATE instead, or run that code in database.outside()';
const ignore = () => undefined;

/** The transaction object may set the characteristics of the real transaction, as far as the server still allows it. */
const isControl = ({ kind, head, member }: Access) =>
  CONTROL.includes(kind) && !(member.isRoot && kind === 'characteristics' && head.includes('TRANSACTION'));

const maySetSavepoint = ({ kind, text }: Access) =>
  kind === 'savepoint' || (kind === 'write' && text.includes(';') && /\bSAVEPOINT\b/i.test(text));

const prematureEnd = (head: string) =>
  head === SESSION_RESET
    ? 'changeUser or reset would have rolled the transaction back. Take that connection in database.outside()'
    : `the ${head.split(/\s/, 1).join()} statement would have caused an implicit commit in MySQL. Run that statement in database.outside()`;

/** Runs a statement that has its turn, and decides whether the transaction outlives its failure. */
export class StatementExecutor {
  /** Whether something has happened after which a COMMIT could succeed without committing the work. */
  needsCheck = false;
  /** Undefined until the first send. */
  sends: PostponedSends | undefined;
  private readonly uncommitted = new UncommittedRows();

  constructor(private readonly parts: ExecutorParts) {}

  /**
   * Whether work that fails now was not awaited, and must therefore fail the transaction. A listener's code was written for autocommit, where
   * such a failure concerns only the code that started the work.
   */
  get isUnattended(): boolean {
    const { state, scope, isListener, isApplication } = this.parts;
    return state.hasReturned && !(isListener && isApplication) && scope.getStore()?.isAwaited !== true;
  }

  reachesServer(access: Access): boolean {
    const { inner } = access.member;
    if (!isControl(access)) return true;
    return access.kind === 'begin' ? this.startsAtBegin(access) : inner?.savepoint !== undefined;
  }

  // With AsyncLocalStorage each promise calls hooks, so the path of an ordinary statement avoids `async`, which makes more of them.
  execute<T>(access: Access, send: Send<T>, sendAside?: Send<T>): PromiseLike<T | undefined> {
    const { state, inners, isApplication } = this.parts;
    if (!state.isOpen) return this.executeAfterEnd(access, send, sendAside);
    if (isControl(access)) return this.control(access).then(ignore);
    if (this.isLate(access)) {
      if (access.member.inner !== undefined) access.member.inner.hasFailedStatement = true;
      return UNDOING.includes(access.kind) ? Promise.resolve(undefined) : Promise.reject(new TransactionEndedError(NESTED_ROLLBACK));
    }
    access.member.hasCommitted = false;
    state.hasSessionState ||= changesSession(access);
    const run = () => (isApplication ? this.route(access, send, sendAside) : this.sendOne(access, send));
    return inners.start(access)?.then(run) ?? run();
  }

  /** A stream cannot wait for its turn, nor for a savepoint. @throws TransactionEndedError */
  admitStream(access: Access): void {
    const { state, session, inners, isApplication } = this.parts;
    state.assertOpen();
    this.needsCheck = true;
    if (!isApplication) return;
    session.assertOwnSettings(access, false);
    if (!/^(INSERT|UPDATE|DELETE)\b|\bFROM\s+STDIN\b/i.test(access.text.trimStart())) return;
    if (access.enclosing !== undefined && access.enclosing.savepoint === undefined) access.enclosing.hasUnprotectedWrite = true;
    inners.recordWrite(access);
  }

  /** The transactions inside an ambient one are a part of it, so its savepoint must precede theirs. */
  private startsAtBegin({ enclosing }: Access): boolean {
    return this.parts.isApplication && enclosing?.kind === 'ambient' && !enclosing.isUndone;
  }

  private isLate({ kind, enclosing, frame }: Access): boolean {
    return enclosing?.isUndone === true || (ACCESSING.includes(kind) && this.parts.inners.savepoints.isRolledBack(frame));
  }

  private async executeAfterEnd<T>({ kind, frame }: Access, send: Send<T>, sendAside?: Send<T>): Promise<T | undefined> {
    const { state } = this.parts;
    if (sendAside !== undefined && state.isClosed && frame?.isHook === true && ACCESSING.includes(kind)) return sendAside();
    if (kind === 'cleanup' && !state.hasLeftWork) return send();
    if (state.hasFailed && UNDOING.includes(kind)) return undefined;
    throw state.refusal();
  }

  private async control(access: Access): Promise<void> {
    const { state, server, inners } = this.parts;
    if (access.kind === 'commit') return inners.commit(access);
    if (access.kind === 'rollback') return inners.rollBack(access);
    if (access.head.includes('AUTOCOMMIT')) inners.setAutocommit(access);
    await state.orFail(server.assertIsolation(isolationLevelIn(access.head)));
    if (this.startsAtBegin(access)) await inners.start(access);
  }

  /** Makes sure that a statement of a listener sees the same data as it would have seen without the transaction. */
  private route<T>(access: Access, send: Send<T>, sendAside: Send<T> | undefined): PromiseLike<T | undefined> {
    const { isListener } = this.parts;
    const { kind, text } = access;
    if (text.endsWith(MODULE_STATEMENT) && (access.member.isRoot || text === EFFECT_STATEMENT)) return this.sendForModule(access, send);
    if (!isListener || !ACCESSING.includes(kind) || text.endsWith(MODULE_STATEMENT)) return this.isolate(access, send);
    return this.chooseConnection(access, send, sendAside);
  }

  /** The module's statements need no savepoint, and change no setting or lock that the application could notice. */
  private sendForModule<T>(access: Access, send: Send<T>): Promise<T | undefined> {
    const { state, inners, session } = this.parts;
    state.assertOpen();
    inners.observe(access);
    return this.sendOne(access, access.text === EFFECT_STATEMENT ? send : () => session.send(access, send));
  }

  private chooseConnection<T>(access: Access, send: Send<T>, sendAside: Send<T> | undefined): PromiseLike<T | undefined> {
    const { kind, text, isPlainRead } = access;
    if (takesLock(access, text)) return this.isolate(access, send);
    const aside = kind === 'read' ? this.readAside(access, isPlainRead ? sendAside : undefined) : undefined;
    if (!isPlainRead) this.uncommitted.record(access);
    return aside ?? this.isolate(access, send);
  }

  /** @returns undefined for a read that runs in the transaction @throws TransactionEndedError */
  private readAside<T>(access: Access, sendAside: Send<T> | undefined): PromiseLike<T> | undefined {
    const { state, inners, session } = this.parts;
    const { enclosing, member, text } = access;
    const hasWrittenThere = ({ kind, inserted, updated }: InnerTransaction) =>
      kind !== 'ambient' && (namesAny(inserted, text) || namesAny(updated, text));
    const holder = member.isRoot ? undefined : inners.holders.find((other) => other !== enclosing && hasWrittenThere(other));
    if (holder === undefined) return undefined;
    if (sendAside !== undefined && enclosing === undefined && !session.isConfigured && this.uncommitted.areOnlyOf(holder, access))
      return sendAside();
    if (namesAny(holder.updated, text)) throw state.refuse(DIRTY_READ);
    return undefined;
  }

  /** Gives a statement that would have been autocommitted the same fate: its failure affects no other statement. */
  private async isolate<T>(access: Access, send: Send<T>): Promise<T | undefined> {
    const { state, server, inners, session } = this.parts;
    const isProtected = this.needsSavepoint(access);
    if (server.dialect === 'postgres') await this.prepareSavepoints(access, isProtected);
    inners.observe(access);
    const isConcerned = session.isConcerned(access);
    const sendInSession = () => {
      state.assertOpen();
      return session.send(access, send);
    };
    const prepareAndSend = () => session.prepare(access, access.enclosing).then(sendInSession);
    let result: T | undefined;
    try {
      result = await this.sendOne(access, isConcerned ? prepareAndSend : sendInSession);
    } catch (error) {
      if (!isProtected) await this.checkUnprotected(access, error);
      else if (state.isOpen) await state.orFail(server.statementSavepoints.rollBack()).catch(ignore);
      throw error;
    }
    if (isProtected) state.assertOpen();
    // Some settings, such as the read-only mode, end only with their savepoint.
    if (isConcerned && isProtected) await state.orFail(Promise.resolve(server.statementSavepoints.release()));
    if (this.sends?.mayBeUndoneBy(access.text) === true) await state.orFail(this.sends.restoreIfUndone());
    return result;
  }

  private async prepareSavepoints(access: Access, isProtected: boolean): Promise<void> {
    const { state, server, inners } = this.parts;
    try {
      // From here on, only the server knows which rows a rollback undoes.
      inners.savepoints.mayRollBackUnseen ||= maySetSavepoint(access);
      if (isProtected) await server.statementSavepoints.set();
      else if (access.kind === 'rollback to') server.statementSavepoints.forget();
      else if (!access.isPlainRead) await server.statementSavepoints.release();
    } catch (error) {
      const cause = savepointError(error);
      state.fail(cause);
      throw cause;
    }
  }

  /** MySQL undoes a failed statement by itself. Plain reads rarely fail, and a savepoint can double their round trips. */
  private needsSavepoint({ kind, member, enclosing, isPlainRead }: Access): boolean {
    const { server, inners } = this.parts;
    if (server.dialect !== 'postgres' || member.isRoot || member.inner !== undefined || !ACCESSING.includes(kind)) return false;
    return !isPlainRead || inners.holders.at(-1) !== enclosing;
  }

  private async checkUnprotected({ member }: Access, error: unknown): Promise<void> {
    const { state, server, inners } = this.parts;
    if (state.isOpen && !member.isRoot && inners.savepoints.isEmpty && (await server.isAborted()))
      state.refuse(
        `a query failed (${causeText(error)}), after which PostgreSQL accepts no further statement. To continue after such an error, run the query in database.transaction()`,
      );
  }

  private sendOne<T>(access: Access, send: Send<T>): Promise<T | undefined> {
    const { clock, server, inners, isApplication } = this.parts;
    const { kind, text } = access;
    const failed = async (error: unknown): Promise<never> => {
      inners.recordFailure(access);
      await this.recover(access, error);
      throw error;
    };
    const succeeded = (result: T) => {
      if (text !== EFFECT_STATEMENT) server.answeredAtMs = clock.monotonic();
      if (kind === 'write') inners.recordWrite(access, result);
      else if (isApplication && callsFunction(text)) inners.savepoints.recordWrite(inners.issuerOf(access));
      else inners.savepoints.recordRead(access.frame);
      return result;
    };
    if (kind !== 'read' && kind !== 'write') return this.forward(access, send).catch(failed);
    return new Promise<T>((resolve, reject) => void send().then(resolve, reject)).then(succeeded, failed);
  }

  private async forward<T>(access: Access, send: Send<T>): Promise<T | undefined> {
    const { inners, server } = this.parts;
    const [{ kind }, { savepoints }, issuer] = [access, inners, inners.issuerOf(access)];
    if (kind === 'release' && !savepoints.mayRelease(savepointOf(access), issuer)) return undefined;
    this.assertAllowed(access);
    if (kind === 'cleanup') await this.checkSessionLevel(access);
    // A procedure that fails may have written before.
    if (kind === 'procedure') inners.recordWrite(access);
    const result = await this.sendWatched(kind, send);
    if (kind === 'savepoint') savepoints.set(savepointOf(access), issuer, server.dialect === 'mysql');
    if (kind === 'release') savepoints.release(savepointOf(access));
    return result;
  }

  private assertAllowed(access: Access): void {
    const { state, inners } = this.parts;
    const { kind, head } = access;
    if (kind === 'rollback to' && !inners.savepoints.rollBackTo(savepointOf(access), inners.issuerOf(access)))
      throw state.refuse(
        'a rollback to a savepoint could have undone the writes of code that ran in parallel. Await nested transactions one at a time',
      );
    if (kind === 'script')
      throw state.refuse(
        'a multi-statement query tried to begin or end a transaction. Send each statement separately, or use database.outside()',
      );
    if (kind === 'committing' && /^LOCK\s+TABLES?\b/.test(head)) throw state.refuse(TABLE_LOCK);
    if (kind === 'committing' && (inners.writes > 0 || access.enclosing?.savepoint !== undefined)) throw state.refuse(prematureEnd(head));
  }

  /**
   * The level of a MySQL session applies only to its later transactions, so it does not protect joined code. REPEATABLE READ is accepted,
   * because code restores that default after it has lowered the level.
   */
  private async checkSessionLevel({ head }: Access): Promise<void> {
    const { state, server } = this.parts;
    const level = /\b(TRANSACTION|TX)[\s_]+ISOLATION\b/.test(head) ? isolationLevelIn(head) : undefined;
    if (level === 'SERIALIZABLE') await state.orFail(server.assertIsolation(level));
  }

  private async sendWatched<T>(kind: StatementKind, send: Send<T>): Promise<T> {
    const { server, state, isApplication } = this.parts;
    const fail = (cause: unknown) => state.fail(cause);
    // An implicit commit takes place even if its statement fails. The module's own DDL needs no new BEGIN, which Prisma could not prepare in MySQL 8.
    if (kind === 'committing' && isApplication) return Promise.resolve(send()).finally(() => server.beginAgain().catch(fail));
    if (kind !== 'procedure') return send();
    this.needsCheck = true;
    // A procedure may commit, and the earlier writes must not commit without their messages.
    if (this.sends !== undefined) await state.orFail(this.sends.flushEarly());
    return server.watchForEnd(send, fail);
  }

  /** The caller may catch the error, so this cannot wait for the end of the work. */
  private async recover({ kind }: Access, error: unknown): Promise<void> {
    const { state, server } = this.parts;
    if (!state.isOpen) return;
    state.databaseError = error;
    const aftermath = aftermathOf(error);
    if (aftermath === 'unknown') state.isConnectionSuspect = true;
    if (aftermath === 'unknown' || this.isFatal(kind, error)) return state.fail(error);
    // PostgreSQL itself refuses all further statements, until a rollback to a savepoint.
    if (server.dialect === 'postgres') {
      this.needsCheck = true;
      state.firstError ??= error;
    } else if (aftermath === 'ended' || (aftermath === 'uncertain' && !(await server.hasSurvivedError()))) state.fail(error);
  }

  /** A deadlock may be due to locks that are held only because the commit has moved, so code that catches errors must not take it for a result. */
  private isFatal(kind: StatementKind, error: unknown): boolean {
    return kind === 'rollback to' || this.isUnattended || (this.parts.isApplication && isConflict(error));
  }
}
