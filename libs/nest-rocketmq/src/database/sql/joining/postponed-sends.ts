// The messages of a transaction wait in memory, and one statement inserts them at the commit. This also matters in MySQL 8, which keeps a gap lock
// where a rollback to a savepoint has removed a new row. At the end of the outbox, that lock would block every other sender until the commit.
import type { Clock } from 'rocketmq-core/client';
import type { OutboxMessage } from '../../outbox/outbox-store.js';
import type { Query } from '../base/database-adapter.js';
import type { Savepoints } from './savepoints.js';
import type { ServerSession } from './server-session.js';
import type { SharedSession } from './shared-session.js';

/** Finds out which connection and inner transaction an object of a library belongs to. It reaches the server only in another transaction. */
export const OUTBOX_PLACEHOLDER = 'SELECT 1 AS one /* add to the outbox */';

/** Beyond this size, the waiting messages are inserted early. */
const WAITING_BYTES_MAX = 16 * 1024 * 1024;
/** An allowance for the other attributes of a message. */
const MESSAGE_BYTES = 512;
/**
 * After this time without a statement, a send asks the server for a response. Code that only sends would otherwise run into the server's idle
 * timeout, or would never yield to the event loop.
 */
const IDLE_MAX_MS = 100;

/** A local setting that is made together with an early insert, so that any rollback undoes both or neither. */
const INSERT_MARK = 'nest_rocketmq.has_inserted';

const sizeOf = ({ body, attributes }: OutboxMessage) =>
  Object.values(attributes.properties ?? {}).reduce((bytes, { length }) => bytes + length, body.length + MESSAGE_BYTES);

export interface SendWriter {
  /** Inserts messages while the work of the transaction is still running. */
  insertEarly(query: Query, messages: readonly OutboxMessage[]): Promise<void>;
  insertAtCommit(query: Query, messages: readonly OutboxMessage[]): Promise<void>;
}

interface SendsParts {
  readonly clock: Clock;
  readonly server: ServerSession;
  readonly session: SharedSession;
  readonly savepoints: Savepoints;
}

interface Send {
  /** Empty once the send has been withdrawn, or will not have to be inserted again. */
  messages: readonly OutboxMessage[];
  readonly savepointsBefore: number;
  /** Whether it precedes all savepoints that the application has set in PostgreSQL. */
  readonly isBeforeUnseen: boolean;
}

const messagesOf = (sends: readonly Send[]) => sends.flatMap(({ messages }) => messages);

/** The messages that one transaction inserts directly before its commit, unless a rollback to a savepoint has withdrawn them. */
export class PostponedSends {
  private waiting: Send[] = [];
  private bytes = 0;
  /** Sends that precede a savepoint of the application, but were inserted after it. Inserting them at the savepoint would change `lastval()`. */
  private exposed: Send[] = [];

  constructor(
    private readonly parts: SendsParts,
    private readonly writer: SendWriter,
  ) {}

  get hasWaiting(): boolean {
    return this.waiting.length > 0;
  }

  /** Runs in the turn of the send. */
  add(messages: readonly OutboxMessage[]): Promise<void> | undefined {
    const { clock, server, session, savepoints } = this.parts;
    const send = { messages, savepointsBefore: savepoints.count, isBeforeUnseen: !savepoints.mayRollBackUnseen };
    this.waiting.push(send);
    savepoints.onRollback(() => (send.messages = []));
    session.recordSend();
    for (const message of messages) this.bytes += sizeOf(message);
    const isFull = this.bytes > WAITING_BYTES_MAX && (server.dialect === 'postgres' || savepoints.isEmpty);
    if (isFull || savepoints.mayRollBackUnseen) return this.flushEarly();
    if (clock.monotonic() - server.answeredAtMs < IDLE_MAX_MS) return undefined;
    return server.ping().then(() => void (server.answeredAtMs = clock.monotonic()));
  }

  /** Call it only when no savepoint can be rolled back any longer. A send that arrives afterwards waits for the next call. */
  flush(query: Query): Promise<void> {
    return this.writer.insertAtCommit(query, messagesOf(this.waiting.splice(0)));
  }

  /** Runs within the turn of another statement. If an open savepoint then undoes the row of an older send, that send waits again. */
  async flushEarly(): Promise<void> {
    const { server, session, savepoints } = this.parts;
    const sends = this.waiting.splice(0);
    const messages = messagesOf(sends);
    this.bytes = 0;
    if (messages.length === 0) return;
    const older = this.keepForRollback(sends);
    await session.interject(() => this.writer.insertEarly((text, values) => server.ask(text, values), messages));
    if (older.length === 0 || !savepoints.mayRollBackUnseen) return;
    this.exposed = older;
    await server.ask(`SELECT set_config('${INSERT_MARK}', 'yes', true)`);
  }

  mayBeUndoneBy(statement: string): boolean {
    return this.exposed.length > 0 && /\bROLLBACK\b/i.test(statement);
  }

  async restoreIfUndone(): Promise<void> {
    if ((await this.parts.server.readSetting(INSERT_MARK)) !== 'yes') this.waiting = this.exposed.splice(0).concat(this.waiting);
  }

  /** Only the first flush after a savepoint can contain older sends, so a rollback restores them in their order. */
  private keepForRollback(sends: readonly Send[]): Send[] {
    const { savepoints } = this.parts;
    const older: Send[] = [];
    for (const send of sends)
      if (savepoints.mayRollBackUnseen ? send.isBeforeUnseen : savepoints.hasNewerThan(send.savepointsBefore)) older.push(send);
      else send.messages = [];
    if (older.length > 0) savepoints.onRollback(() => (this.waiting = older.splice(0).concat(this.waiting)));
    return older;
  }
}
