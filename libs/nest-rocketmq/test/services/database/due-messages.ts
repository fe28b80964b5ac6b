import type { RowsLease } from '../../../src/database/outbox/relay-store.js';
import { TableReader } from '../../../src/database/outbox/table-reader.js';
import type { OutboxScope } from '../../../src/supervision/supervised-store.js';

/** Reads the first page of an outbox as the relay does, and returns the messages that it may send. */
export async function dueMessages(lease: RowsLease, scope: OutboxScope = { destinations: undefined, nowMs: 0 }) {
  const [rows, reader] = [await lease.relayRows(scope), new TableReader(10)];
  const range = reader.nextRange(0, scope.nowMs);
  const page = await rows.scan(range);
  const due: (typeof page.entries)[number][] = [];
  reader.select(range, page, (entry) => entry.waitMs === 0 && due.push(entry) > 0);
  return (await rows.load(due)).map(({ message }) => message);
}
