// The messages of a key must be sent in the order of their commits, which no table records. So a transaction locks its keys and moves its rows to the
// end of the table directly before it commits. These locks are its last ones and are taken in sorted order, so they cannot be part of a deadlock.
import type { Query } from '../base/database-adapter.js';
import type { CommitSteps, OutboxRow, OutboxSql, Unordered } from '../base/dialect.js';
import type { OutboxMessage } from '../../outbox/outbox-store.js';

/** One statement stays far below the 65,535 parameters of both databases, and the 16 MiB of MariaDB's `max_allowed_packet`. */
export const STATEMENT_ROWS = 1000;
const STATEMENT_BYTES = 1024 * 1024;

/** The statements for MySQL expect the destinations first. */
export const attributesJson = ({ destinations, ...others }: OutboxMessage['attributes']) => JSON.stringify({ destinations, ...others });

/** Codecs and interceptors may finish in any order, so a joined send carries the position of its call. */
type Appended = OutboxMessage & { readonly turn?: number };

class KeyOrder implements Unordered {
  readonly keys = new Set<string>();
  readonly marks: string[] = [];
  private readonly turns: Record<string, number> = {};
  /** A row that is inserted again after a rollback to a savepoint keeps its first turn. */
  private readonly ids = new Set<string>();
  private lastTurn = 0;

  constructor(private readonly sql: OutboxSql) {}

  add({ id, orderingKey, turn = this.lastTurn }: Appended): void {
    if (orderingKey === undefined || this.ids.has(id)) return;
    this.ids.add(id);
    this.keys.add(orderingKey);
    this.lastTurn = Math.max(this.lastTurn, turn);
    if (turn > 0) this.turns[id] = turn;
  }

  async run(query: Query): Promise<void> {
    if (this.marks.length > 0) await this.sql.moveToEnd(query, [...this.keys].sort(), this.marks, this.turns);
  }
}

/** A statement ends with the row that reaches one of its limits. */
export const fitsOneStatement = (messages: readonly OutboxMessage[]): boolean =>
  messages.length <= STATEMENT_ROWS &&
  messages.slice(0, -1).reduce((bytes, { body, attributes }) => bytes + body.length + attributesJson(attributes).length, 0) <
    STATEMENT_BYTES;

async function insert(sql: OutboxSql, query: Query, messages: readonly OutboxMessage[], order?: KeyOrder): Promise<void> {
  let rows: OutboxRow[] = [];
  let bytes = 0;
  for (const [at, { id, topic, body, orderingKey, attributes }] of messages.entries()) {
    const row = { id, topic, body, ordering_key: orderingKey ?? null, attributes: attributesJson(attributes) };
    rows.push(row);
    bytes += body.length + row.attributes.length;
    if (rows.length < STATEMENT_ROWS && bytes < STATEMENT_BYTES && at < messages.length - 1) continue;
    await sql.insert(query, rows, order);
    [rows, bytes] = [[], 0];
  }
}

/**
 * Inserts messages at once, so that a savepoint can undo them.
 * @param commitSteps of the transaction. If its COMMIT cannot be observed, the keys are locked now, which keeps the order but can deadlock
 */
export async function appendRows(
  sql: OutboxSql,
  query: Query,
  messages: readonly Appended[],
  commitSteps: () => Promise<CommitSteps | undefined>,
): Promise<void> {
  const keys = new Set(messages.flatMap(({ orderingKey }) => orderingKey ?? []));
  if (keys.size === 0) return insert(sql, query, messages);
  const steps = await commitSteps();
  if (steps === undefined) {
    await sql.lockKeys(query, [...keys].sort());
    return insert(sql, query, messages);
  }
  const order = (steps.get(sql) as KeyOrder | undefined) ?? new KeyOrder(sql);
  steps.set(sql, order);
  for (const message of messages) order.add(message);
  await insert(sql, query, messages, order);
}
