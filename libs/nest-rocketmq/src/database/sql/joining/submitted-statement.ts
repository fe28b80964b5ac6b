import type { InnerTransaction, RowChange } from './inner-transaction.js';
import type { Statement } from '../base/statement-classifier.js';
import type { Frame } from './transaction-scope.js';

/** The gate's record of a participant. */
export interface Member {
  readonly isRoot: boolean;
  inner?: InnerTransaction | undefined;
  /** MySQL sets the isolation level before its BEGIN. */
  isStrict?: boolean;
  /** A ROLLBACK after a COMMIT, as in a `finally` block, has no effect in a database either. */
  hasCommitted?: boolean;
  /** Set while it has turned MySQL's autocommit off. It is the change that a ROLLBACK would have to undo. */
  implicitChange?: RowChange | undefined;
  hasInserted?: boolean;
  /** Settles when the statements that it has submitted so far have ended. */
  tail?: Promise<unknown> | undefined;
}

/** A statement, with the code that has submitted it. */
export interface Access extends Statement {
  readonly text: string;
  readonly values: readonly unknown[];
  /** Whether it neither writes nor locks. */
  readonly isPlainRead: boolean;
  readonly member: Member;
  readonly frame: Frame | undefined;
  /** The inner transaction that it belongs to. */
  readonly enclosing: InnerTransaction | undefined;
}
