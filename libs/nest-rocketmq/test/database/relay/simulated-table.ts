import type { FakeClock } from 'rocketmq-core/internal/testing';
import { OutboxEvents } from '../../../src/database/outbox/outbox-events.js';
import type { OutboxMessage } from '../../../src/database/outbox/outbox-store.js';
import type { BatchLease, BatchStore, LoadedEntry, RelayRows } from '../../../src/database/outbox/relay-store.js';

interface Row {
  readonly message: OutboxMessage;
  readonly position: number;
  isCommitted: boolean;
  dueMs: number;
}

const ROUND_TRIP_MS = 6;

/** The first row of each key that has a row at one of the positions, then the second of each, and so on. */
function byTurns(rows: readonly Row[], positions: readonly number[]): Row[] {
  const keys = new Set(rows.filter(({ position }) => positions.includes(position)).map(({ message }) => message.orderingKey));
  keys.delete(undefined);
  const ofKeys = rows.filter(({ message }) => keys.has(message.orderingKey));
  const groups = [...Map.groupBy(ofKeys, ({ message }) => message.orderingKey).values()];
  const turns = groups.flatMap((group) => group.map((row, turn) => ({ row, turn })));
  return turns.sort((a, b) => a.turn - b.turn || a.row.position - b.row.position).map(({ row }) => row);
}

/** An outbox table with transactions, whose statements take simulated time. */
export class SimulatedTable {
  readonly rows = new Map<string, Row>();
  rowsRead = 0;
  statementCount = 0;
  /** Decides whether a batch is rolled back instead of committed. */
  rollsBack = () => false;
  /** A planted fault. */
  hidesWriters = false;
  private lastPosition = 0;
  private failovers = 0;
  private isLocked = false;
  private connection: Promise<unknown> = Promise.resolve();

  constructor(private readonly clock: FakeClock) {}

  /** @returns a function that commits the row */
  insert(message: OutboxMessage, dueMs = 0): () => void {
    const row = { message, position: (this.lastPosition += 1), isCommitted: false, dueMs };
    this.rows.set(message.id, row);
    return () => void (row.isCommitted = true);
  }

  /** Promotes a standby that has seen no row, and therefore assigns the positions again. */
  failOver(): void {
    this.rows.clear();
    this.lastPosition = 0;
    this.failovers += 1;
  }

  /** @param isCustom whether the store selects the due rows itself, as a custom store does */
  store(isCustom: boolean): BatchStore {
    const withLease = async <T>(work: (lease: BatchLease) => Promise<T>) => {
      if (this.isLocked) return undefined;
      this.isLocked = true;
      const changes = new Map<string, number | 'deleted'>();
      try {
        const result = await work(this.lease(changes, isCustom));
        if (await this.statement(this.rollsBack)) throw new Error('the connection was lost');
        for (const [id, change] of changes)
          if (change === 'deleted') this.rows.delete(id);
          else Object.assign(this.rows.get(id) ?? {}, { dueMs: change });
        return result;
      } finally {
        this.isLocked = false;
      }
    };
    return { events: new OutboxEvents(), withLease };
  }

  private statement<T>(run: () => T): Promise<T> {
    this.statementCount += 1;
    const result = this.connection.then(() => new Promise<void>((resolve) => this.clock.after(ROUND_TRIP_MS, resolve))).then(run);
    this.connection = result;
    return result;
  }

  private lease(changes: Map<string, number | 'deleted'>, isCustom: boolean): BatchLease {
    const { clock } = this;
    const isVisible = (row?: Row): row is Row => row?.isCommitted === true && changes.get(row.message.id) !== 'deleted';
    const visible = (after: number) => [...this.rows.values()].filter((row) => row.position > after && isVisible(row));
    const read = (row: Row) => this.read(row, Number(changes.get(row.message.id) ?? row.dueMs));
    const change = async (ids: readonly string[], to: number | 'deleted') => {
      if (ids.length > 0) await this.statement(() => ids.forEach((id) => changes.set(id, to)));
    };
    const rows: RelayRows = {
      scan: ({ after, floor, limit }) =>
        this.statement(() => {
          const found = visible(Math.max(after, floor));
          return { entries: found.slice(0, limit).map(read), last: found.at(-1)?.position ?? 0, epoch: String(this.failovers) };
        }),
      scanKeys: (positions, limit) => this.statement(() => byTurns(visible(0), positions).slice(0, limit).map(read)),
      load: (entries) =>
        Promise.resolve(
          entries
            .map(({ id }) => this.rows.get(id))
            .filter(isVisible)
            .map(read),
        ),
      sent: (ids) => change(ids, 'deleted'),
      fail: (ids, _, retryInMs = Infinity) => change(ids, clock.monotonic() + retryInMs),
      reserve: (ids, forMs) => change(ids, clock.monotonic() + forMs),
      park: () => Promise.reject(new Error('the search has no delayed messages')),
      openWriters: () => this.statement(() => [...this.rows].flatMap(([id, row]) => (row.isCommitted || this.hidesWriters ? [] : id))),
    };
    const due = () => {
      const blocked = new Set<string | undefined>();
      return visible(0).flatMap(({ message, dueMs }) => {
        if (dueMs > clock.monotonic()) blocked.add(message.orderingKey ?? message.id);
        return blocked.has(message.orderingKey ?? message.id) ? [] : message;
      });
    };
    return {
      lost: false,
      due: (limit) => this.statement(() => due().slice(0, limit)),
      sent: (ids) => rows.sent(ids),
      failed: ({ id, error, retryInMs }) => rows.fail([id], error, retryInMs),
      ...(!isCustom && { relayRows: () => Promise.resolve(rows) }),
    };
  }

  private read({ message, position }: Row, dueMs: number): LoadedEntry {
    this.rowsRead += 1;
    const { id, topic, orderingKey } = message;
    const state = { waitMs: Math.max(0, dueMs - this.clock.monotonic()), isTried: dueMs > 0, isForeign: false, mayBeDelayed: false };
    return { id, topic, orderingKey, shardingKey: orderingKey, position, size: 1, message, ...state };
  }
}
