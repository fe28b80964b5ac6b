import { errorMonitor, EventEmitter } from 'node:events';
import { TransactionEndedError } from '../../errors.js';
import { isConflict } from '../outage.js';
import { OWN_STATEMENT, type Participant } from './guard.js';
import type { JoinedTransaction } from './lock-turns.js';
import { Savepoints, type Issuer } from './savepoints.js';
import type { ServerSession } from './server-session.js';
import { aftermathOf } from './statement-errors.js';
import {
  asksForLock,
  changesSession,
  isolationLevelIn,
  parseStatement,
  savepointOf,
  type Statement,
  type StatementKind,
} from './statement.js';
import type { Frame, TransactionScope } from './transaction-scope.js';
import type { TransactionState } from './transaction-state.js';

interface GateParts {
  readonly state: TransactionState;
  readonly server: ServerSession;
  readonly isApplication: boolean;
  readonly isRecommended: boolean;
  readonly scope: TransactionScope;
  /** The frame of the library that has opened the transaction, and that sends its real COMMIT or ROLLBACK. */
  readonly opener: Frame;
  /** Called when the library's COMMIT or ROLLBACK has not been confirmed. */
  readonly discard: () => void;
  /** Called for a statement that waits behind an open stream. @returns a function to call when the wait is over */
  readonly watchStall: () => () => void;
}

/** A transaction that a participant has begun inside the real one. */
interface Joined {
  readonly turn: JoinedTransaction;
  readonly end: () => void;
  readonly writesBefore: number;
  hasFailedStatement: boolean;
}

interface Member {
  readonly isRoot: boolean;
  joined: Joined | undefined;
  /** MySQL sets the isolation level before its BEGIN. */
  wantsTurn: boolean;
  /** A ROLLBACK after a COMMIT, as in a `finally` block, has no effect in a database either. */
  hasCommitted?: boolean;
  /** Made when the BEGIN is submitted, because a parallel transaction may take its turn while that BEGIN is queued. */
  nextTurn?: JoinedTransaction;
}

type Send<T> = () => PromiseLike<T>;

const JOINED_ROLLBACK =
  'the application issued a rollback, either directly or in an inner transaction that had joined this one. To keep the outer transaction from failing, commit the inner transaction, or run it in database.outside()';
const NESTED_ROLLBACK =
  'the nested transaction has already been rolled back. Await this operation inside the nested transaction, or start it after that transaction has ended';
const ignore = () => undefined;
const CONTROL: readonly StatementKind[] = ['begin', 'commit', 'rollback', 'characteristics'];
/** Libraries send these while they handle an error, which a refusal would replace with another. */
const UNDOING: readonly StatementKind[] = ['rollback', 'rollback to'];
const ACCESSING: readonly StatementKind[] = ['read', 'write', 'procedure'];

/**
 * Every statement of a transaction passes through its gate, one at a time. No statement therefore waits inside the driver while its predecessor ends
 * the transaction, after which MySQL would commit it alone. BEGIN, COMMIT and ROLLBACK of the application never reach the server.
 */
export class StatementGate {
  /** Whether something has happened after which a COMMIT could succeed without committing the work. */
  needsCheck = false;
  /** How many statements may have changed data. */
  writes = 0;
  readonly savepoints = new Savepoints();
  private queued = 0;
  private readonly streams = new Set<unknown>();
  private tail: Promise<unknown> = Promise.resolve();
  private rejectRunning: ((error: Error) => void) | undefined;
  private isEndConfirmed = false;

  constructor(private readonly parts: GateParts) {}

  /** Settles when the statements that have been submitted so far have ended. Undefined when there are none. */
  get busy(): Promise<unknown> | undefined {
    return this.queued === 0 ? undefined : this.tail;
  }

  get hasOpenStream(): boolean {
    return this.streams.size > 0;
  }

  participant(isRoot: boolean): Participant {
    const member: Member = { isRoot, joined: undefined, wantsTurn: false };
    return {
      run: (text, send) => this.run(member, text, send),
      stream: (send) => this.stream(send),
      release: () => this.release(member),
    };
  }

  /** Rejects the running statement of a closed connection, whose callback `mysql2` would never call. */
  abandon(): void {
    this.rejectRunning?.(this.parts.state.refusal());
  }

  private get isOpener(): boolean {
    return this.parts.state.hasLeftWork && this.parts.scope.getStore() === this.parts.opener;
  }

  // With AsyncLocalStorage each promise calls hooks, so the path of an ordinary statement avoids `async`, which makes more of them.
  private run<T>(member: Member, text: string, send: Send<T>): Promise<T | undefined> {
    if (text.startsWith(OWN_STATEMENT)) return Promise.resolve(send());
    const statement = parseStatement(this.parts.server.dialect, text);
    if (this.isOpener) return this.runForOpener(statement, send);
    const turn = this.turnFor(member, statement, text);
    return turn === undefined ? this.enqueue(member, statement, send) : turn.then(() => this.enqueue(member, statement, send));
  }

  private turnFor(member: Member, statement: Statement, text: string): Promise<void> | undefined {
    if (statement.kind === 'begin' || statement.kind === 'characteristics') {
      member.nextTurn = this.parts.state.turns.begin(this.parts.scope.getStore()?.joined, false);
      member.wantsTurn ||= asksForLock(statement, text);
      return undefined;
    }
    const joined = member.joined?.turn ?? this.parts.scope.getStore()?.joined;
    if (joined === undefined || CONTROL.includes(statement.kind)) return undefined;
    return member.wantsTurn || asksForLock(statement, text) ? this.parts.state.turns.take(joined) : undefined;
  }

  private stream<T>(send: () => T): T {
    this.parts.state.assertOpen();
    this.needsCheck = true;
    const stream = send();
    if (!(stream instanceof EventEmitter)) return stream;
    this.streams.add(stream);
    for (const event of ['end', 'close', errorMonitor]) stream.once(event, () => this.streams.delete(stream));
    return stream;
  }

  private enqueue<T>(member: Member, statement: Statement, send: Send<T>): Promise<T | undefined> {
    const { state } = this.parts;
    const execute = () => this.execute(member, statement, send);
    const unhold = state.hold();
    const result = this.queued === 0 ? execute() : this.tail.then(execute);
    const leave = () => {
      this.queued -= 1;
      unhold();
    };
    this.queued += 1;
    this.tail = result.then(leave, leave);
    return result;
  }

  private async runForOpener<T>({ kind }: Statement, send: Send<T>): Promise<T | undefined> {
    const { state, discard } = this.parts;
    if (state.isClosed && kind === 'rollback') return undefined;
    if (state.isClosed || (state.hasFailed && kind !== 'rollback' && !this.isEndConfirmed)) throw state.refusal();
    if (kind !== 'commit' && kind !== 'rollback') return send();
    try {
      const result = await this.send(send);
      this.isEndConfirmed = true;
      return result;
    } catch (error) {
      discard();
      throw error;
    }
  }

  private release(member: Member): boolean {
    if (this.isOpener) {
      if (this.isEndConfirmed) return true;
      this.parts.state.fail(new Error('the application began a nested transaction and never ended it'));
      this.parts.discard();
      return true;
    }
    // The release takes its turn, because the participant may not have awaited its COMMIT.
    const check = () => {
      if (member.joined !== undefined && this.writes > member.joined.writesBefore)
        this.parts.state.fail(new Error('an inner transaction released its connection without committing'));
      this.endJoined(member);
    };
    if (this.queued === 0) check();
    else void this.tail.then(check);
    return false;
  }

  private execute<T>(member: Member, statement: Statement, send: Send<T>): Promise<T | undefined> {
    const { kind, head } = statement;
    const { state } = this.parts;
    if (!state.isOpen) return this.executeAfterEnd(statement, send);
    // The transaction object may set the characteristics of the real transaction, as far as the server still allows it.
    if (CONTROL.includes(kind) && !(member.isRoot && kind === 'characteristics' && head.includes('TRANSACTION')))
      return this.control(member, statement).then(ignore);
    const issuer = this.issuerOf(member);
    if (ACCESSING.includes(kind) && this.savepoints.isRolledBack(issuer.frame)) return this.refuseLate(member);
    const failed = (error: unknown) => this.failed(member, statement, error);
    const succeeded = (result: T) => {
      if (kind === 'write') this.recordWrite(issuer);
      else this.savepoints.recordRead(issuer);
      return result;
    };
    member.hasCommitted = false;
    state.hasSessionState ||= changesSession(statement);
    return kind === 'read' || kind === 'write'
      ? this.send(send).then(succeeded, failed)
      : this.forward(statement, issuer, send).catch(failed);
  }

  private refuseLate({ joined }: Member): Promise<never> {
    if (joined !== undefined) joined.hasFailedStatement = true;
    return Promise.reject(new TransactionEndedError(NESTED_ROLLBACK));
  }

  private async failed(member: Member, statement: Statement, error: unknown): Promise<never> {
    if (member.joined !== undefined) member.joined.hasFailedStatement = true;
    await this.recover(statement, error);
    throw error;
  }

  private async executeAfterEnd<T>({ kind }: Statement, send: Send<T>): Promise<T | undefined> {
    const { state } = this.parts;
    if (kind === 'cleanup' && !state.hasLeftWork) return this.send(send);
    if (state.hasFailed && UNDOING.includes(kind)) return undefined;
    throw state.refusal();
  }

  private issuerOf({ joined }: Member): Issuer {
    const frame = this.parts.scope.getStore();
    return { frame, joined: frame?.isSavepoint === true ? undefined : joined };
  }

  private beginJoined(turn: JoinedTransaction): Joined {
    const { state } = this.parts;
    const unhold = state.hold();
    const end = () => {
      state.turns.end(turn);
      unhold();
    };
    return { turn, end, writesBefore: this.writes, hasFailedStatement: false };
  }

  private async control(member: Member, { kind, head }: Statement): Promise<void> {
    const { state, server } = this.parts;
    if (kind === 'rollback' && !this.hasNothingToUndo(member)) state.fail(new Error(JOINED_ROLLBACK));
    member.hasCommitted = kind === 'commit';
    if (kind === 'rollback' || kind === 'commit') return this.endJoined(member);
    if (kind === 'begin' && member.nextTurn !== undefined) member.joined ??= this.beginJoined(member.nextTurn);
    try {
      await server.assertIsolation(isolationLevelIn(head));
    } catch (error) {
      state.fail(error);
      throw error;
    }
  }

  /** TypeORM wraps each `save` in a transaction. If its only write was refused, the caller may handle the error. */
  private hasNothingToUndo({ joined, hasCommitted }: Member): boolean {
    return hasCommitted === true || (joined?.hasFailedStatement === true && joined.writesBefore === this.writes);
  }

  private endJoined(member: Member): void {
    member.joined?.end();
    member.joined = undefined;
    member.wantsTurn = false;
  }

  private async forward<T>(statement: Statement, issuer: Issuer, send: Send<T>): Promise<T | undefined> {
    const { kind } = statement;
    if (kind === 'release' && !this.savepoints.mayRelease(savepointOf(statement), issuer)) return undefined;
    this.assertAllowed(statement, issuer);
    // A procedure that fails may have written before.
    if (kind === 'procedure') this.recordWrite(issuer);
    const result = await this.send(this.watched(kind, send));
    if (kind === 'savepoint') this.savepoints.set(savepointOf(statement), issuer, this.parts.server.dialect === 'mysql');
    if (kind === 'release') this.savepoints.release(savepointOf(statement));
    return result;
  }

  private recordWrite(issuer: Issuer): void {
    this.writes += 1;
    this.savepoints.recordWrite(issuer);
  }

  private assertAllowed(statement: Statement, issuer: Issuer): void {
    const { kind, head } = statement;
    const refuse = (text: string): never => {
      this.parts.state.fail(new Error(text));
      throw this.parts.state.refusal();
    };
    if (kind === 'rollback to' && !this.savepoints.rollBackTo(savepointOf(statement), issuer))
      refuse(
        'a rollback to a savepoint could have undone the writes of code that ran in parallel. Await nested transactions one at a time',
      );
    if (kind === 'script')
      refuse('a multi-statement query tried to begin or end a transaction. Send each statement separately, or use database.outside()');
    if (kind === 'committing' && this.writes > 0)
      refuse(
        `the ${head.split(/\s/, 1).join()} statement would have caused an implicit commit in MySQL. Run that statement in database.outside()`,
      );
  }

  private watched<T>(kind: StatementKind, send: Send<T>): Send<T> {
    const { server, state, isApplication } = this.parts;
    // The module's own DDL needs no new transaction, which Prisma could not begin: MySQL 8 does not prepare a BEGIN.
    if (kind === 'committing' && isApplication) return () => server.beginAgainAfter(send, (error) => state.fail(error));
    if (kind !== 'procedure') return send;
    this.needsCheck = true;
    return () => server.watchForEnd(send, () => state.fail(new Error('a stored procedure has committed or rolled back the transaction')));
  }

  private send<T>(send: Send<T>): Promise<T> {
    const sent = new Promise<T>((resolve, reject) => {
      this.rejectRunning = reject;
      send().then(resolve, reject);
    });
    return this.streams.size === 0 ? sent : sent.finally(this.parts.watchStall());
  }

  /** Decides whether the transaction outlives a failed statement. The caller may catch the error, so this cannot wait for the end of the work. */
  private async recover({ kind }: Statement, error: unknown): Promise<void> {
    const { state, server } = this.parts;
    if (!state.isOpen) return;
    const aftermath = aftermathOf(error);
    if (aftermath === 'unknown') state.isConnectionSuspect = true;
    // After the work has returned, the statement was not awaited, and no caller is left to handle its error.
    if (aftermath === 'unknown' || kind === 'rollback to' || state.hasReturned || (this.parts.isRecommended && isConflict(error)))
      return state.fail(error);
    // PostgreSQL itself refuses all further statements, until a rollback to a savepoint.
    if (server.dialect === 'postgres') {
      this.needsCheck = true;
      state.firstError ??= error;
    } else if (aftermath === 'ended' || (aftermath === 'uncertain' && !(await this.send(() => server.hasSurvivedError()).catch(ignore))))
      state.fail(error);
  }
}
