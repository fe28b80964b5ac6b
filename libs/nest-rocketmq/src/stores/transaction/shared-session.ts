import type { Access, Member } from './access.js';
import type { InnerTransaction } from './inner-transaction.js';
import type { InnerTransactions } from './inner-transactions.js';
import type { ServerSession } from './server-session.js';
import { affectsResults, callsOf, settingsOf, type Setting } from './session-effects.js';
import type { TransactionState } from './transaction-state.js';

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
  lastInsertId:
    "LAST_INSERT_ID() would have returned the id from another connection's insert, or from a send. Read the id directly after the insert",
  oldSnapshot:
    'an inner transaction took a lock and then read from a snapshot that is older than the lock. ' +
    "Set isolationLevel: 'SERIALIZABLE' in @Idempotent or database.transaction",
};

const SESSION_LOCK = /^pg_(try_)?advisory_lock/;
const SINGLE_UNLOCK = /^\s*SELECT\s+pg_advisory_unlock(_shared)?\s*\([^;]*;?\s*$/i;

/**
 * Joined code believes that each of its connections is a session of its own, whose transactions end when it commits them. This class keeps the
 * settings, locks and snapshots of the one real session from showing otherwise, and refuses a statement where it cannot.
 */
export class SharedSession {
  /** Whether the connection can be closed after a failure, which is the only certain way to free its session locks. */
  canDiscard = false;
  private readonly locks = new Map<string, Access>();
  /** The participant whose session-level settings are in effect. */
  private configuredBy: Member | undefined;
  private lastInserter: Member | undefined;

  constructor(
    private readonly state: TransactionState,
    private readonly server: ServerSession,
    private readonly inners: InnerTransactions,
  ) {}

  /** Whether the statement asks for an advisory lock that another participant holds. */
  holdsBack(access: Access): boolean {
    if (this.locks.size === 0) return false;
    const isTaken = (key: string) => (this.locks.get(key) ?? access).member !== access.member;
    return callsOf(this.server.dialect, access).some(({ name, key }) => name.includes('_lock') && isTaken(key));
  }

  /** @throws TransactionEndedError */
  assertOwnSettings({ member, own }: Access): void {
    const isForeign = (holder: InnerTransaction) => holder.hasSettings && holder !== own && holder.kind !== 'ambient';
    if (!member.isRoot && ((this.configuredBy ?? member) !== member || this.inners.holders.some(isForeign))) this.refuse('foreignSettings');
  }

  /**
   * Runs in the turn of a statement, directly before it.
   * @param owner the transaction at whose end the local settings are restored. Without one, they belong to the real transaction
   * @throws TransactionEndedError
   */
  async prepare(access: Access, owner: InnerTransaction | undefined): Promise<void> {
    const { dialect } = this.server;
    const calls = callsOf(dialect, access);
    this.assertOwnSettings(access);
    for (const setting of settingsOf(dialect, access, calls)) await this.beforeSetting(setting, access.member, owner);
    for (const { name, key } of calls) await this.beforeCall(name, key, access);
    if (/^(INSERT|REPLACE)\b/.test(access.head)) (this.lastInserter = access.member).hasInserted = true;
    const mayBeStale = dialect === 'mysql' && access.isPlainRead && owner?.hasLock === true && owner.hasOldSnapshot;
    if (mayBeStale && (await this.server.isolation()) === 'REPEATABLE READ') this.refuse('oldSnapshot');
  }

  /** What a connection leaves behind at its release would also reach the next user of the pool. */
  release(member: Member): void {
    if (this.configuredBy === member) this.configuredBy = undefined;
    for (const [key, lock] of this.locks) if (lock.member === member) this.locks.delete(key);
  }

  private async beforeSetting(setting: Setting, member: Member, owner: InnerTransaction | undefined): Promise<void> {
    const { name, isLocal } = setting;
    if (!isLocal && !member.isRoot && affectsResults(setting)) this.configuredBy = member;
    if (!isLocal || owner === undefined) return;
    if (name === undefined) return this.refuse('computedSetting');
    owner.hasSettings ||= affectsResults(setting);
    if (!owner.settings.has(name)) owner.settings.set(name, await this.server.readSetting(name));
  }

  private async beforeCall(name: string, key: string, access: Access): Promise<void> {
    const { member } = access;
    if (name === 'get_lock') this.refuse('namedLock');
    if (name === 'last_insert_id' && key === '' && member.hasInserted === true && this.lastInserter !== member) this.refuse('lastInsertId');
    if (name.includes('_unlock')) await this.keepUntilCommit(key, access);
    if (!SESSION_LOCK.test(name)) return;
    if (!this.canDiscard) this.refuse('advisoryLock');
    this.state.hasSessionState = true;
    if (!name.endsWith('_shared')) this.locks.set(key, access);
  }

  /** Both kinds of advisory lock share their keys, and a session that holds one kind always gets the other at once. */
  private async keepUntilCommit(key: string, { text, values, own }: Access): Promise<void> {
    if (!SINGLE_UNLOCK.test(text)) this.refuse('advisoryLock');
    // A rollback to a savepoint frees the new lock, which would leave the writes before that savepoint unprotected.
    if (own !== undefined && this.locks.has(key) && this.locks.get(key)?.own !== own)
      this.inners.savepoints.onRollback(() => this.state.refuse(REFUSALS.advisoryLock));
    this.locks.delete(key);
    await this.server.ask(text.replace(/pg_advisory_unlock(?=(_shared)?\s*\()/gi, 'pg_try_advisory_xact_lock'), [...values]);
  }

  private refuse(reason: keyof typeof REFUSALS): never {
    throw this.state.refuse(REFUSALS[reason]);
  }
}
