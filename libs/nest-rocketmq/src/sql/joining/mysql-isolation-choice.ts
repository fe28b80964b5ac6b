// Deprecated: chooses the level of a MySQL listener that has no `isolationLevel`. At READ COMMITTED, single statements see the latest commits, as they
// do when MySQL autocommits them. A transaction, however, may rely on the gap locks or the snapshot of REPEATABLE READ, and inside a longer
// transaction only SERIALIZABLE provides both. So a listener begins at SERIALIZABLE, and uses READ COMMITTED for as long as its statements allow.
import { causeText } from '../../supervision/driver-errors.js';
import type { IsolationLevel } from '../../unit-of-work/isolation-level.js';
import { locksRows, startOf } from '../base/statement-classifier.js';
import type { Access } from './submitted-statement.js';
import type { UncommittedRows } from './uncommitted-rows.js';

const REMEDY = 'Set isolationLevel in RocketMQDatabaseModule or in @Idempotent';
const DEPRECATION = `an idempotent listener on MySQL has no isolationLevel, so its level is chosen from its statements, which is deprecated. ${REMEDY}`;
const REPEAT =
  'the listener relies on the locks or the snapshot of a transaction, so it will run again at the isolation level SERIALIZABLE';
const PROBE_MS = 1000;

/** The form in which ORMs address single rows. It locks no gap that the primary key does not protect as well. */
const BY_ID = /\bWHERE[\s(]+(["`]?\w+["`]?\.)?["`]?id["`]?\s*(=\s*[\w?$'-]+|IN\s*\([^()]*\))[\s)]*(LIMIT\s+\S+\s*)?$/i;
const locksRange = (access: Access): boolean => locksRows(access, access.text) && !BY_ID.test(access.text);

/** At REPEATABLE READ, a write also locks what its subquery or join reads, and a routine can contain anything. */
const locksByItself = ({ kind, text, isPlainRead }: Access): boolean =>
  kind === 'read' ? !isPlainRead : kind === 'procedure' || /\b(SELECT|JOIN)\b/i.test(text);

/** The excerpt ends before the first literal or comment, so it contains no value, however the server treats backslashes. */
function excerptOf(text: string): string {
  const start = text.slice(startOf(text)).replace(/(['"#]|--|\/\*|(?<![\w`])\d)[^]*/, '…');
  return (start.length > 300 ? `${start.slice(0, 100)} … ${start.slice(-200)}` : start).replace(/\s+/g, ' ');
}

/** The isolation level of one listener. */
export class IsolationChoice {
  /** Undefined until a call has shown it. Once it is true, it stays so. */
  needsSerializable: boolean | undefined;
  private probe: 'running' | 'over' | undefined;
  private readonly haveRead = new WeakSet<object>();
  private readonly haveLockedRange = new WeakSet<object>();

  constructor(
    private readonly listener: string,
    private readonly warnOnce: (text: string) => void,
  ) {
    warnOnce(DEPRECATION);
  }

  get level(): IsolationLevel {
    return this.needsSerializable === false ? 'READ COMMITTED' : 'SERIALIZABLE';
  }

  /** While the level is unknown, calls run one at a time for a moment, because at SERIALIZABLE even unrelated ones can deadlock. */
  get runsAlone(): boolean {
    return this.probe === 'running' && this.needsSerializable === undefined;
  }

  recordCall(after: (delayMs: number, work: () => void) => void): void {
    if (this.probe === undefined) after(PROBE_MS, () => (this.probe = 'over'));
    this.probe ??= 'running';
  }

  /** @param hasRun false for a duplicate, which shows nothing about the listener's code */
  recordEnd(hasRun: boolean, failure?: { readonly error: unknown }): void {
    if (failure === undefined && hasRun) this.needsSerializable ??= false;
    if (failure !== undefined && causeText(failure.error).includes('BINLOG_FORMAT'))
      this.raise('the server uses statement-based replication');
  }

  /** Whether the result of a read, write or procedure can differ at READ COMMITTED. In case of doubt, it answers that the result can. */
  exceedsReadCommitted(access: Access, uncommitted: UncommittedRows): boolean {
    const { kind, text, member, own = member.isRoot ? member : undefined } = access;
    if (locksByItself(access) || (uncommitted.readsEarlierWrite(access) && !BY_ID.test(text))) return true;
    if (own === undefined) return false;
    if (this.haveLockedRange.has(own) || (kind === 'read' && this.haveRead.has(own))) return true;
    if (kind === 'read') this.haveRead.add(own);
    else if (locksRange(access)) this.haveLockedRange.add(own);
    return false;
  }

  /** @throws an error with the SQLSTATE of a serialization failure, so that the call is repeated like the victim of any other conflict */
  assertSerializable(actual: IsolationLevel, statement: string): void {
    this.raise(`it ran the statement "${excerptOf(statement)}"`);
    if (actual !== 'SERIALIZABLE') throw Object.assign(new Error(REPEAT), { code: '40001' });
  }

  private raise(reason: string): void {
    if (!this.needsSerializable)
      this.warnOnce(`${this.listener} runs at SERIALIZABLE, where reads block writers, because ${reason}. ${REMEDY}`);
    this.needsSerializable = true;
  }
}
