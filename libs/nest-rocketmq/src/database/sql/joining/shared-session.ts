import { isKeyLock } from '../dialects/mysql-locks.js';
import type { Access, Member } from './submitted-statement.js';
import { MODULE_STATEMENT } from '../base/interception.js';
import type { InnerTransaction } from './inner-transaction.js';
import type { InnerTransactions } from './transaction-control.js';
import type { ServerSession } from './server-session.js';
import { affectsResults, callsOf, mayConcernSession, settingsOf, type Setting } from './session-effects.js';
import { aftermathOf } from './statement-errors.js';
import { usesSnapshot } from '../base/statement-classifier.js';
import type { TransactionProgress } from '../../unit-of-work/transaction-progress.js';

const REFUSALS = {
  foreignSettings:
    'a statement would have run with settings (SET, SET LOCAL or set_config) that the application made for another connection. ' +
    'Run it on that connection, or after that connection has ended its transaction and has been released',
  computedSetting:
    'set_config was called with a computed name or scope, so the setting could not be undone when its inner transaction ends. Pass constants or parameters',
  namedLock:
    'a lock from GET_LOCK would be released before the commit. Lock a row with SELECT … FOR UPDATE instead, or take the lock in ' +
    'database.outside() and release it in database.afterCompletion()',
  advisoryLock: 'a session-level advisory lock could not be held until the commit. Use pg_advisory_xact_lock instead',
  foreignResult:
    "a function such as LAST_INSERT_ID() or lastval() would have described another connection's statement, or a send. " +
    'Take the value from the result of the statement itself',
  temporaryTable:
    'the ON COMMIT clause of a temporary table has no effect when an inner transaction commits. Drop the table explicitly instead',
  oldSnapshot:
    'an inner transaction took a lock and then read from a snapshot that is older than the lock. ' +
    "Set isolationLevel: 'SERIALIZABLE' in @Idempotent or database.transaction",
};

/** These settings decide which table a name refers to, and who may write to it. */
const IDENTITY = ['session_authorization', 'role', 'search_path'];
const SESSION_LOCK = /^pg_(try_)?advisory_lock/;
const SINGLE_UNLOCK = /^\s*SELECT\s+pg_advisory_unlock(_shared)?\s*\([^;]*(;\s*)?$/i;

/**
 * Joined code believes that each of its connections is a session of its own, whose transactions end when it commits them. This class keeps the
 * settings, locks and snapshots of the one real session from showing otherwise, and refuses a statement where it cannot.
 */
export class SharedSession {
  /** Whether the connection can be closed after a failure, which is the only certain way to free its session locks. */
  canDiscard = false;
  /** Whether the application has changed a setting of the session, without which another connection may see different data. */
  isConfigured = false;
  private readonly locks = new Map<string, Access>();
  /** The participant whose session-level settings are in effect. */
  private configuredBy: Member | undefined;
  private lastInserter: Member | undefined;
  /** PostgreSQL has no way to restore `lastval()` after an insert of the module. */
  private isLastValueOurs = false;
  private lastSender: Member | undefined;
  /** The original values of the settings in `IDENTITY` that the application has changed. */
  private readonly identity = new Map<string, string | null>();
  private readonly temporaryTables = new Set<string>();

  constructor(
    private readonly state: TransactionProgress,
    private readonly server: ServerSession,
    private readonly inners: InnerTransactions,
  ) {}

  /** Whether the statement asks for an advisory lock that another participant holds. */
  holdsBack(access: Access): boolean {
    if (this.locks.size === 0) return false;
    const isTaken = (key: string) => (this.locks.get(key) ?? access).member !== access.member;
    return callsOf(this.server.dialect, access).some(({ name, key }) => name.includes('_lock') && isTaken(key));
  }

  /** @param maySuspend whether the local settings of another connection can be suspended for this statement @throws TransactionEndedError */
  assertOwnSettings(access: Access, maySuspend: boolean): void {
    const { member } = access;
    const isForeign = !member.isRoot && (this.configuredBy ?? member) !== member;
    if (isForeign || (!maySuspend && !member.isRoot && this.foreignSettings(access) !== undefined)) this.refuse('foreignSettings');
  }

  /** Whether the statement, or the state in which it finds the session, requires `prepare`. */
  isConcerned(access: Access): boolean {
    return this.configuredBy !== undefined || access.enclosing?.hasLock === true || mayConcernSession(this.server.dialect, access);
  }

  /**
   * Runs in the turn of a statement, directly before it.
   * @param owner the transaction at whose end the local settings are restored. Without one, they belong to the real transaction
   * @throws TransactionEndedError
   */
  async prepare(access: Access, owner: InnerTransaction | undefined): Promise<void> {
    const { dialect } = this.server;
    const calls = callsOf(dialect, access);
    const settings = access.text.endsWith(MODULE_STATEMENT) ? [] : settingsOf(dialect, access, calls);
    this.isConfigured ||= settings.some((setting) => affectsResults(setting) && (!setting.isLocal || owner === undefined));
    this.assertOwnSettings(access, settings.length === 0);
    for (const setting of settings) await this.beforeSetting(setting, access.member, owner);
    if (calls.some(({ name }) => name === 'get_lock') && !isKeyLock(access.text)) this.refuse('namedLock');
    for (const { name, key } of calls) this.beforeCall(name, key, access);
    if (calls.some(({ name }) => name.includes('_unlock'))) await this.keepUntilCommit(access);
    if (owner !== undefined) await (dialect === 'mysql' ? this.checkSnapshot(access, owner) : this.checkTemporaryTable(access));
  }

  /** Sends a statement with the settings that its own connection would have had. */
  send<T>(access: Access, send: () => PromiseLike<T>): PromiseLike<T> {
    const { text, kind, head, member } = access;
    this.lastSender = member;
    if (/^(INSERT|REPLACE)\b|\bLAST_INSERT_ID\([^)]/.test(head)) {
      (this.lastInserter = member).hasInserted = true;
      this.isLastValueOurs = false;
    }
    const settings = text.endsWith(MODULE_STATEMENT) ? this.identity : this.foreignSettings(access);
    return !settings?.size || (kind !== 'read' && kind !== 'write') ? send() : this.withSettings(settings, send);
  }

  /** A send may run a statement at any time, after which functions such as ROW_COUNT() describe that one. */
  recordSend(): void {
    this.lastSender = undefined;
  }

  /** Runs inserts of the module in the turn of another statement. They must not change the id that the application reads afterwards. */
  async interject(insert: () => Promise<void>): Promise<void> {
    const { server } = this;
    this.recordSend();
    if (server.dialect === 'postgres') {
      this.isLastValueOurs = true;
      return this.withSettings(this.identity, insert);
    }
    await server.ask('SET @rocketmq_insert_id = LAST_INSERT_ID()');
    await insert();
    await server.ask('DO LAST_INSERT_ID(@rocketmq_insert_id)');
  }

  /** What a connection leaves behind at its release would also reach the next user of the pool. */
  release(member: Member): void {
    if (this.configuredBy === member) this.configuredBy = undefined;
    for (const [key, lock] of this.locks) if (lock.member === member) this.locks.delete(key);
  }

  /** The earlier values of the local settings that another connection's inner transaction has changed. */
  private foreignSettings({ enclosing }: Access): InnerTransaction['settings'] | undefined {
    return this.inners.holders.find((holder) => holder.hasSettings && holder !== enclosing && holder.kind !== 'ambient')?.settings;
  }

  private async withSettings<T>(settings: InnerTransaction['settings'], send: () => PromiseLike<T>): Promise<T> {
    const { server, state } = this;
    const current = new Map<string, string | null>();
    for (const name of [...settings.keys()].reverse()) current.set(name, await server.readSetting(name));
    await state.orFail(server.restoreSettings(settings));
    const result = await send().then(undefined, async (error: unknown) => {
      // If the server has aborted the transaction, the rollback that must follow restores the settings.
      if (aftermathOf(error) !== 'unknown') await server.restoreSettings(current).catch(() => undefined);
      throw error;
    });
    await state.orFail(server.restoreSettings(current));
    return result;
  }

  private async checkSnapshot(access: Access, { hasLock, hasOldSnapshot }: InnerTransaction): Promise<void> {
    const mayBeStale = hasLock && hasOldSnapshot && usesSnapshot(access, access.text);
    if (mayBeStale && (await this.server.isolation()) === 'REPEATABLE READ') this.refuse('oldSnapshot');
  }

  /** A table that outlives its inner transaction does harm only when the same code runs again. */
  private checkTemporaryTable({ head, text }: Access): undefined {
    if (!head.startsWith('CREATE') || !/\bON\s+COMMIT\s+(DROP|DELETE)\b/i.test(text)) return;
    if (this.temporaryTables.has(text)) this.refuse('temporaryTable');
    this.temporaryTables.add(text);
  }

  private describesOther(name: string, key: string, member: Member): boolean {
    if (name === 'found_rows' || name === 'row_count') return this.lastSender !== member;
    if (name === 'lastval' && this.isLastValueOurs) return member.hasInserted === true;
    const readsId = name === 'currval' || (key === '' && (name === 'lastval' || name === 'last_insert_id'));
    return readsId && member.hasInserted === true && this.lastInserter !== member;
  }

  private async keepIdentity({ name = '' }: Setting): Promise<void> {
    const { server, identity } = this;
    if (server.dialect === 'postgres' && IDENTITY.includes(name) && !identity.has(name)) identity.set(name, await server.readSetting(name));
  }

  private async beforeSetting(setting: Setting, member: Member, owner: InnerTransaction | undefined): Promise<void> {
    const { name, isLocal } = setting;
    await this.keepIdentity(setting);
    if (!isLocal && !member.isRoot && affectsResults(setting)) this.configuredBy = member;
    if (!isLocal || owner === undefined) return;
    if (name === undefined) return this.refuse('computedSetting');
    owner.hasSettings ||= affectsResults(setting);
    if (!owner.settings.has(name)) owner.settings.set(name, await this.server.readSetting(name));
  }

  private beforeCall(name: string, key: string, access: Access): void {
    const { member, enclosing } = access;
    if (this.describesOther(name, key, member)) this.refuse('foreignResult');
    if (name.includes('_unlock')) {
      // A rollback to a savepoint frees the lock of `keepUntilCommit`, which would leave the writes before that savepoint unprotected.
      if (enclosing !== undefined && (this.locks.get(key) ?? access).enclosing !== enclosing)
        this.inners.savepoints.onRollback(() => this.state.refuse(REFUSALS.advisoryLock));
      this.locks.delete(key);
    }
    if (!SESSION_LOCK.test(name)) return;
    if (!this.canDiscard) this.refuse('advisoryLock');
    this.state.hasSessionState = true;
    if (!name.endsWith('_shared')) this.locks.set(key, access);
  }

  /** Both kinds of advisory lock share their keys, and a session that holds one kind always gets the other at once. */
  private async keepUntilCommit({ text, values }: Access): Promise<void> {
    if (!SINGLE_UNLOCK.test(text)) this.refuse('advisoryLock');
    await this.server.ask(text.replace(/pg_advisory_unlock(?=(_shared)?\s*\()/gi, 'pg_try_advisory_xact_lock'), [...values]);
  }

  private refuse(reason: keyof typeof REFUSALS): never {
    throw this.state.refuse(REFUSALS[reason]);
  }
}
