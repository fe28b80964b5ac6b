import type { ApplicationProblem } from 'rocketmq-core/client';
import type { Query } from '../base/database-adapter.js';
import {
  HELD_PER_SECOND,
  OVERDUE_SECONDS,
  textOf,
  type BacklogRow,
  type DueRow,
  type OutboxSql,
  type RowScope,
  type StoredRow,
} from '../base/dialect.js';
import type { OutboxScope, OutboxState } from '../../supervision/supervised-store.js';
import {
  BATCH_BYTES,
  type FailedOutboxPage,
  type OutboxAttributes,
  type OutboxFailure,
  type OutboxMessage,
  type OutboxUpkeep,
} from '../../outbox/outbox-store.js';
import { attributesJson, STATEMENT_ROWS } from './outbox-writer.js';

/** The position of the rows that are held until 1970. All positions are safe integers, because `mysql2` returns them as numbers. */
const HELD_FIRST = -Number.MAX_SAFE_INTEGER;
const heldPosition = (second: number) => HELD_FIRST + second * HELD_PER_SECOND;
const UNSCOPED: OutboxScope = { destinations: undefined, nowMs: 0 };

export const rowScopeOf = ({ destinations, nowMs }: OutboxScope): RowScope => ({
  destinations,
  heldDueBelow: heldPosition(Math.floor(nowMs / 1000) + 1),
});

const attributesOf = (row: StoredRow) => JSON.parse(textOf(row.attributes)) as OutboxAttributes;
const keyOf = ({ ordering_key: key }: StoredRow) => (key === null ? undefined : textOf(key));

function problemsOf(
  { failed, stuck, abandoned, unrelayed }: Record<'failed' | 'stuck' | 'abandoned' | 'unrelayed', number>,
  destination: string,
): ApplicationProblem[] {
  const problems = [
    ['outbox-failed', failed, 'were permanently rejected. List them with outbox.listFailed, then retry or discard them'],
    ['outbox-retrying', stuck, `have been failing for more than ${OVERDUE_SECONDS} s. See the log or the last_error column for the cause`],
    [
      'outbox-waiting',
      unrelayed,
      `are waiting for a relay, the oldest for more than ${OVERDUE_SECONDS} s. Check that a process runs the relay`,
    ],
    [
      'outbox-stranded',
      abandoned,
      `belong to another cluster or namespace (${destination.replace(/^([a-z]+:)?@?/, '')}), and have been waiting for its relay to send them for more than ${OVERDUE_SECONDS} s. ` +
        'If only the name server address has changed, add the old address to relay.namesrvAliases',
    ],
  ] as const;
  return problems.flatMap(([kind, count, text]) => (count > 0 ? [{ kind, text: `messages in the outbox ${text} (count: ${count})` }] : []));
}

/** Reads and changes the messages of an outbox table on one connection. */
export class OutboxRows implements OutboxUpkeep {
  /** The rows that `due` has returned last, by id. */
  private batch = new Map<string, StoredRow>();
  private nowMs = 0;
  private lastChange: PromiseLike<unknown> = Promise.resolve();

  constructor(
    private readonly sql: OutboxSql,
    private readonly query: Query,
    private readonly keep?: (query: Query, handles: readonly string[]) => PromiseLike<unknown>,
  ) {}

  async due(limit: number, scope = UNSCOPED): Promise<readonly OutboxMessage[]> {
    const found = await this.dueRows(limit, scope);
    const rows: DueRow[] = [];
    let bytes = 0;
    for (const row of found.toSorted((a, b) => Number(a.position) - Number(b.position))) {
      if (rows.length >= limit || bytes >= BATCH_BYTES) break;
      rows.push(row);
      bytes += Number(row.size);
    }
    const missing = rows.flatMap(({ body, handle }) => (body === null ? [String(handle)] : []));
    const large = new Map<string, Uint8Array>();
    while (missing.length > 0)
      for (const { id, body } of await this.sql.bodies(this.query, missing.splice(0, STATEMENT_ROWS))) large.set(id, body);
    this.batch = new Map(rows.map((row) => [row.id, { ...row, body: null }]));
    this.nowMs = scope.nowMs;
    return rows.flatMap((row) => {
      const body = row.body ?? large.get(row.id);
      if (body === undefined) return [];
      const shared = Buffer.from(body.buffer, body.byteOffset, body.byteLength);
      return { id: row.id, topic: textOf(row.topic), attributes: attributesOf(row), body: shared, orderingKey: keyOf(row) };
    });
  }

  /** The time at which the first held row becomes due, or Infinity if no row is held. */
  async firstHeldAt({ destinations }: OutboxScope): Promise<number> {
    const rows = await this.sql.due(this.query, { destinations, heldDueBelow: 0 }, 1, 0);
    const position = Math.min(...rows.map((row) => Number(row.position)));
    return position < 0 ? Math.floor((position - HELD_FIRST) / HELD_PER_SECOND) * 1000 : Infinity;
  }

  async sent(ids: readonly string[]): Promise<void> {
    const handles = ids.map((id) => this.handleOf(id));
    while (handles.length > 0) {
      const part = handles.splice(0, STATEMENT_ROWS);
      await this.keep?.(this.query, part);
      await this.sql.delete(this.query, part);
    }
  }

  async failed({ id, error, retryInMs }: OutboxFailure): Promise<void> {
    // A held row is due by its position alone.
    if (retryInMs !== undefined && Number(this.batch.get(id)?.position) < 0) return this.hold(id, retryInMs, error);
    await this.inTurn(() => this.sql.fail(this.query, this.handleOf(id), error.replaceAll('\0', ''), retryInMs));
  }

  /** Keeps a row of the batch for a time, outside the order of its key. */
  async hold(id: string, forMs: number, error?: string): Promise<void> {
    const row = this.batch.get(id);
    if (row === undefined) return;
    const attributes = attributesJson({ shardingKey: keyOf(row), ...attributesOf(row) });
    const position = heldPosition(Math.ceil((this.nowMs + forMs) / 1000));
    await this.inTurn(() => this.sql.hold(this.query, this.handleOf(id), { position, forMs, attributes, error }));
  }

  async backlog(scope = UNSCOPED): Promise<OutboxState> {
    const row: Partial<BacklogRow> = (await this.sql.backlog(this.query, rowScopeOf(scope))) ?? {};
    const [failed, held, stranded] = [Number(row.failed), Number(row.held), Number(row.abandoned)];
    const [waiting, stuck, oldestAgeMs] = [Number(row.waiting), Number(row.stuck), Math.max(0, Number(row.age_ms))];
    const unrelayed = stuck === 0 && oldestAgeMs > OVERDUE_SECONDS * 1000 ? waiting : 0;
    return {
      waiting,
      failed,
      ...(held > 0 && { held }),
      ...(stranded > 0 && { stranded }),
      oldestAgeMs,
      problems: problemsOf({ failed, stuck, unrelayed, abandoned: stranded }, textOf(row.abandoned_for ?? '')),
    };
  }

  async listFailed(scope: OutboxScope, limit: number, after = HELD_FIRST): Promise<FailedOutboxPage> {
    const rows = await this.sql.failed(this.query, rowScopeOf(scope), { after, limit: limit + 1 });
    const messages = rows.slice(0, limit).map((row) => {
      const attributes = attributesOf(row);
      const about = { id: row.id, topic: textOf(row.topic), shardingKey: keyOf(row) ?? attributes.shardingKey, attributes };
      return { ...about, error: textOf(row.last_error ?? ''), failedAt: new Date(Number(row.failed_ms)) };
    });
    return { messages, next: rows.length > limit ? String(rows[limit - 1]?.position) : undefined };
  }

  /** @returns how many of the ids belong to failed messages of the scope, and of `topic` if it is given */
  async resolve(scope: OutboxScope, allIds: readonly string[], action: 'retry' | 'discard', topic?: string): Promise<number> {
    let count = 0;
    for (let at = 0; at < allIds.length; at += STATEMENT_ROWS) {
      const ids = allIds.slice(at, at + STATEMENT_ROWS);
      const rows = await this.sql.failed(this.query, rowScopeOf(scope), { after: HELD_FIRST, limit: ids.length, ids });
      const handles = rows.filter((row) => topic === undefined || textOf(row.topic) === topic).map(({ handle }) => String(handle));
      if (handles.length > 0) count += await this.sql.resolve(this.query, handles, action);
    }
    return count;
  }

  /** Comparing the keys with those of other destinations is slow, so it happens only if the table contains such rows. */
  private async dueRows(limit: number, scope: OutboxScope): Promise<readonly DueRow[]> {
    const { sql, query } = this;
    const { orderedNamespace } = scope;
    const own = rowScopeOf(scope);
    // Small bodies come with their rows. Large ones are read only when the batch has room for them.
    const read = (rows: RowScope) => sql.due(query, rows, limit, Math.floor(BATCH_BYTES / limit));
    const found = await read(own);
    const last = found.reduce((max, row) => (row.ordering_key === null ? max : Math.max(max, Number(row.position))), 0);
    if (orderedNamespace === undefined || last === 0 || !(await sql.hasForeignRowBefore(query, own, last))) return found;
    return read({ ...own, orderedNamespace });
  }

  private handleOf(id: string): string {
    return String(this.batch.get(id)?.handle ?? id);
  }

  /** Sends fail side by side, but a connection takes one statement at a time. */
  private inTurn(change: () => PromiseLike<unknown>): PromiseLike<unknown> {
    return (this.lastChange = this.lastChange.then(change, change));
  }
}
