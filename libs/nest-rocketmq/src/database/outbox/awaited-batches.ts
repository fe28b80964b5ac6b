import type { Clock } from 'rocketmq-core/client';
import type { AwaitedRows } from './awaited-rows.js';
import { BATCH_BYTES } from './outbox-store.js';
import type { OutboxEntry, RelayRows } from './relay-store.js';
import type { Selection } from './scan-schedule.js';
import type { Accepts } from './table-reader.js';

/** A key with a long backlog of its own is costly to read. The pause after a read is this multiple of its duration. */
const PAUSE_FACTOR = 2;

/**
 * Selects the batches that send awaited keys ahead of a backlog. They take turns with the ordinary batches, so that the backlog keeps moving. Each
 * reads a key from its first row, whatever the topics are, and so keeps its order. To the readers of the table, these rows simply vanish, as
 * if another relay had sent them.
 */
export class AwaitedBatches {
  private hasHadTurn = false;
  private nextTurnMs = -Infinity;

  constructor(
    private readonly awaited: Pick<AwaitedRows, 'positions' | 'forget'>,
    private readonly clock: Clock,
    private readonly batchSize: number,
  ) {}

  /** Call it for each batch while there is a backlog. @returns undefined if an ordinary batch should run */
  async select(rows: RelayRows, accepts: Accepts): Promise<Selection | undefined> {
    const { awaited, clock } = this;
    const positions = awaited.positions();
    const beganMs = clock.monotonic();
    const isTurn = !this.hasHadTurn && positions.length > 0 && beganMs >= this.nextTurnMs;
    this.hasHadTurn = isTurn;
    if (!isTurn) return undefined;

    // There is room for the first row of every key, so that keys which cannot be sent do not crowd out the others.
    const entries = await rows.scanKeys(positions, positions.length + this.batchSize);
    const endedMs = clock.monotonic();
    this.nextTurnMs = endedMs + PAUSE_FACTOR * (endedMs - beganMs);
    const taken = this.take(entries, accepts);
    if (taken.length === 0) awaited.forget(positions);
    return { taken, end: () => true };
  }

  private take(entries: readonly OutboxEntry[], accepts: Accepts): OutboxEntry[] {
    const taken: OutboxEntry[] = [];
    const begun = new Set<string | undefined>();
    const blocked = new Set<string | undefined>();
    let bytes = 0;
    for (const entry of entries) {
      if (taken.length >= this.batchSize || bytes >= BATCH_BYTES) break;
      const { orderingKey: key } = entry;
      if (entry.isForeign || blocked.has(key) || !accepts(entry, !begun.has(key))) {
        blocked.add(key);
        continue;
      }
      begun.add(key);
      taken.push(entry);
      bytes += entry.size;
    }
    return taken;
  }
}
