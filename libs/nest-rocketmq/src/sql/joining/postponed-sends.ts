// The messages of a transaction wait in memory, and one statement inserts them at the commit. This also matters in MySQL 8, which keeps a gap lock
// where a rollback to a savepoint has removed a new row. At the end of the outbox, that lock would block every other sender until the commit.
import type { OutboxMessage } from '../../outbox/outbox-store.js';
import type { Query } from '../base/database-adapter.js';
import type { Savepoints } from './savepoints.js';
import type { ServerSession } from './server-session.js';
import type { SharedSession } from './shared-session.js';

/** Finds out which connection and inner transaction an object of a library belongs to. It reaches the server only in another transaction. */
export const OUTBOX_PLACEHOLDER = 'SELECT 1 AS one /* add to the outbox */';

/** Beyond this size, the waiting messages are inserted early. */
const WAITING_BYTES_MAX = 16 * 1024 * 1024;
/** An allowance for the attributes of a message. */
const MESSAGE_BYTES = 512;

export interface SendWriter {
  /** Inserts messages while the work of the transaction is still running. */
  insertEarly(query: Query, messages: readonly OutboxMessage[]): Promise<void>;
  insertAtCommit(query: Query, messages: readonly OutboxMessage[]): Promise<void>;
}

interface SendsParts {
  readonly server: ServerSession;
  readonly session: SharedSession;
  readonly savepoints: Savepoints;
}

interface Send {
  readonly messages: readonly OutboxMessage[];
  isUndone: boolean;
}

const messagesOf = (sends: readonly Send[]) => sends.flatMap(({ messages, isUndone }) => (isUndone ? [] : messages));

/** The messages that one transaction inserts directly before its commit, unless a rollback to a savepoint has withdrawn them. */
export class PostponedSends {
  private waiting: Send[] = [];
  private bytes = 0;

  constructor(
    private readonly parts: SendsParts,
    private readonly writer: SendWriter,
  ) {}

  get hasWaiting(): boolean {
    return this.waiting.length > 0;
  }

  /** Runs in the turn of the send. */
  add(messages: readonly OutboxMessage[]): Promise<void> | undefined {
    const { server, savepoints } = this.parts;
    const send = { messages, isUndone: false };
    this.waiting.push(send);
    savepoints.onRollback(() => (send.isUndone = true));
    for (const { body } of messages) this.bytes += body.length + MESSAGE_BYTES;
    const isFull = this.bytes > WAITING_BYTES_MAX && (server.dialect === 'postgres' || savepoints.isEmpty);
    return isFull || savepoints.mayRollBackUnseen ? this.flushEarly() : undefined;
  }

  /** Call it only when no savepoint can be rolled back any longer. A send that arrives afterwards waits for the next call. */
  flush(query: Query): Promise<void> {
    return this.writer.insertAtCommit(query, messagesOf(this.waiting.splice(0)));
  }

  /** Runs within the turn of another statement. If an open savepoint then undoes the row of an older send, that send waits again. */
  async flushEarly(): Promise<void> {
    const { server, session, savepoints } = this.parts;
    const sends = this.waiting.splice(0).filter(({ isUndone }) => !isUndone);
    this.bytes = 0;
    if (sends.length === 0) return;
    savepoints.onRollback(() => this.restore(sends));
    await session.interject(() => this.writer.insertEarly((text, values) => server.ask(text, values), messagesOf(sends)));
  }

  /** A savepoint calls its listeners in their order. Only its first flush can contain sends that are older than the savepoint. */
  private restore(sends: readonly Send[]): void {
    const older = sends.filter(({ isUndone }) => !isUndone);
    if (older.length > 0) this.waiting = older.concat(this.waiting);
  }
}
