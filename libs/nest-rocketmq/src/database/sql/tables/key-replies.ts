// Stores the reply to a request in the row of its key. A table of an earlier release lacks the column, and then keeps only the key.
import type { IdempotencyEntry } from '../../../receiving/idempotency/idempotency-store.js';
import type { Query } from '../base/database-adapter.js';
import type { ReplySql } from '../base/dialect.js';

/** Gives the entry of a duplicate request the reply that is stored with its key. */
export async function loadReply(query: Query, sql: ReplySql, entry: IdempotencyEntry): Promise<void> {
  if (entry.reply === undefined || entry.reply.isWanted === false) return;
  const table = await sql.replyTable(query);
  if (table !== undefined) entry.reply.stored = await sql.readReply(query, table, entry);
}

/**
 * Finds the table directly after the claim, because the handler may change the search path.
 * @returns the step that saves the reply when the handler has produced it
 */
export async function replySaver(
  query: Query,
  sql: ReplySql,
  entry: IdempotencyEntry,
): Promise<((later: Query) => Promise<void>) | undefined> {
  const { reply } = entry;
  if (reply === undefined || reply.isWanted === false) return undefined;
  const table = await sql.replyTable(query);
  if (table !== undefined)
    return async (later) => (reply.produced === undefined ? undefined : sql.saveReply(later, table, entry, reply.produced));
  reply.warn?.(
    'replies are not stored, because the table of idempotency keys has no column for them. A duplicate request fails with AlreadyHandledError. ' +
      `Run ${sql.addReplyColumn} in a migration, or set replyBytesMax: 0 in @Idempotent`,
  );
  return undefined;
}
