// The messages of a key must be sent in the order of their commits, which no table records. So a transaction locks its keys directly before it
// commits, and then inserts its rows, or moves those that it had to insert earlier to the end of the table. These locks are its last ones and are
// taken in sorted order, so they cannot be part of a deadlock.
import { sequenceAssigner } from '../../unit-of-work/unit-of-work.js';
import type { Query } from '../base/database-adapter.js';
import type { CommitSteps, OutboxRow, OutboxSql, Unordered } from '../base/dialect.js';
import type { OutboxMessage } from '../../outbox/outbox-store.js';
import type { SendWriter } from '../joining/postponed-sends.js';

/** One statement stays far below the 65,535 parameters of both databases, and below a small `max_allowed_packet` in MySQL. */
export const STATEMENT_ROWS = 1000;
const STATEMENT_BYTES = 256 * 1024;

/** The statements for MySQL expect the destinations first. */
export const attributesJson = ({ destinations, ...others }: OutboxMessage['attributes']) => JSON.stringify({ destinations, ...others });

/** Codecs and interceptors may finish in any order, so a joined send carries the position of its call. */
type Appended = OutboxMessage & { readonly sequence?: number };

const locking = ({ turnsOf }: OutboxSql, query: Query, keys: string[], step: (keys: string[]) => Promise<void>) =>
  query.awaitKeys?.({ keys, turnsOf }, () => step(keys)) ?? step(keys);

class KeyOrder implements Unordered {
  readonly keys = new Set<string>();
  readonly marks: string[] = [];
  private readonly sequences: Record<string, number> = {};
  /** A row that is inserted again after a rollback to a savepoint keeps its first sequence. */
  private readonly ids = new Set<string>();
  private readonly sequenceOf = sequenceAssigner();

  constructor(private readonly sql: OutboxSql) {}

  add({ id, orderingKey, sequence: given }: Appended): void {
    if (orderingKey === undefined || this.ids.has(id)) return;
    this.ids.add(id);
    this.keys.add(orderingKey);
    const sequence = this.sequenceOf(given);
    if (sequence > 0) this.sequences[id] = sequence;
  }

  async run(query: Query): Promise<void> {
    if (this.marks.length > 0)
      await locking(this.sql, query, [...this.keys].sort(), (keys) => this.sql.moveToEnd(query, keys, this.marks, this.sequences));
  }
}

/** A statement ends with the row that reaches one of its limits. */
export function* partsOf<Row>(all: readonly Row[], sizeOf: (row: Row) => number): Generator<Row[]> {
  let rows: Row[] = [];
  let bytes = 0;
  for (const row of all) {
    rows.push(row);
    bytes += sizeOf(row);
    if (rows.length < STATEMENT_ROWS && bytes < STATEMENT_BYTES) continue;
    yield rows;
    rows = [];
    bytes = 0;
  }
  if (rows.length > 0) yield rows;
}

export const statementsOf = (messages: readonly OutboxMessage[]): Generator<OutboxRow[]> =>
  partsOf(
    messages.map(({ id, topic, body, orderingKey, attributes }) => {
      return { id, topic, body, ordering_key: orderingKey ?? null, attributes: attributesJson(attributes) };
    }),
    ({ body, attributes }) => body.length + attributes.length,
  );

async function insert(sql: OutboxSql, query: Query, messages: readonly OutboxMessage[], order?: KeyOrder): Promise<void> {
  for (const rows of statementsOf(messages)) await sql.insert(query, rows, order);
}

const sortedKeysOf = (messages: readonly OutboxMessage[]) => [...new Set(messages.flatMap(({ orderingKey }) => orderingKey ?? []))].sort();

function inOrderOfCalls(messages: readonly Appended[]): Appended[] {
  const sequenceOf = sequenceAssigner();
  const ranked = messages.map((message) => ({ message, sequence: sequenceOf(message.sequence) }));
  return ranked.sort((a, b) => a.sequence - b.sequence).map(({ message }) => message);
}

/** @param steps of the transaction, or undefined if its rows cannot be moved */
export function sendWriter(sql: OutboxSql, steps: CommitSteps | undefined): SendWriter {
  const insertEarly: SendWriter['insertEarly'] = (query, messages) => appendRows(sql, query, messages, () => Promise.resolve(steps));
  return {
    insertEarly,
    async insertAtCommit(query, messages) {
      // Earlier rows have to be moved, and these must not overtake them.
      if (steps?.has(sql) === true) return insertEarly(query, messages);
      const keys = sortedKeysOf(messages);
      for (const rows of statementsOf(inOrderOfCalls(messages)))
        await (keys.length === 0
          ? sql.insert(query, rows)
          : locking(sql, query, keys.splice(0), (all) => sql.lockAndInsert(query, all, rows)));
    },
  };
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
  const keys = sortedKeysOf(messages);
  if (keys.length === 0) return insert(sql, query, messages);
  const steps = await commitSteps();
  if (steps === undefined) {
    await sql.lockKeys(query, keys);
    return insert(sql, query, messages);
  }
  const order = (steps.get(sql) as KeyOrder | undefined) ?? new KeyOrder(sql);
  steps.set(sql, order);
  for (const message of messages) order.add(message);
  await insert(sql, query, messages, order);
}
