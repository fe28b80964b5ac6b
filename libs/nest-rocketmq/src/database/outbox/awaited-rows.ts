// A send outside a transaction waits for the earlier rows of its key, which may lie behind a long backlog of other keys. It therefore announces the
// last of those rows, and the relay sends that key out of turn. The relay of another process learns of it through a short-lived row in the transaction log.
import { randomUUID } from 'node:crypto';
import { detached, SystemClock } from 'rocketmq-core/internal/runtime';
import { MARKS } from './ordered-topics.js';

/** These ids lie among those of the marks, where every release ignores a row whose topic it does not use. */
export const NOTICES = { after: `${MARKS.after}k`, before: `${MARKS.after}l`, ttlMs: 10_000 } as const;

const POLL_MS = 100;
/** Most waits end sooner, and need no notice. */
const NOTICE_AFTER_MS = 200;
const NOTICE_RENEWAL_MS = NOTICES.ttlMs / 2;
/** The column for the topic holds 255 characters. */
const POSITIONS_PER_NOTICE = 14;
const AWAITED_ROWS_MAX = 1000;

export interface Notice {
  readonly id: string;
  /** Positions, separated by commas. */
  readonly topic: string;
}

export interface NoticeBoard {
  addNotices(notices: readonly Notice[]): Promise<unknown>;
  /** The topics of the notices that have not expired. */
  readNotices(): Promise<readonly string[]>;
}

export interface AwaitedRow {
  readonly position: number;
  readonly waitedMs: number;
}

const ignore = () => undefined;

function noticesOf(positions: readonly number[]): Notice[] {
  const notices: Notice[] = [];
  for (let at = 0; at < positions.length; at += POSITIONS_PER_NOTICE) {
    const id = NOTICES.after + randomUUID().replaceAll('-', '');
    notices.push({ id, topic: positions.slice(at, at + POSITIONS_PER_NOTICE).join() });
  }
  return notices;
}

/** The rows for which sends of any process wait. A failure of the database only costs them their priority, and the relay reports it. */
export class AwaitedRows {
  /** Other processes keep real time, even in a test that has a clock of its own. */
  private readonly clock = new SystemClock();
  /** In the order of their last announcement. */
  private readonly known = new Set<number>();
  private readonly noticedAtMs = new Map<number, number>();
  private writing: Promise<void> | undefined;
  private reading: Promise<void> | undefined;
  private nextPollMs = -Infinity;
  private hasStopped = false;

  /** @param board undefined if no other process can use the database */
  constructor(private readonly board: NoticeBoard | undefined) {}

  /** Is called again and again while sends wait, with those that have waited longest first. */
  announce(awaited: readonly AwaitedRow[]): void {
    const rows = awaited.slice(0, AWAITED_ROWS_MAX);
    for (const { position } of rows) this.add(position);
    const overdue = rows.filter(({ waitedMs }) => waitedMs >= NOTICE_AFTER_MS);
    this.write(new Set(overdue.map(({ position }) => position)));
  }

  /** For a relay that has a backlog. It never waits for the database, whose pool the waiting senders may have exhausted. */
  positions(): number[] {
    this.poll();
    return [...this.known];
  }

  /** The relay has found nothing to send for these rows. A send that still waits announces its row again. */
  forget(positions: readonly number[]): void {
    for (const position of positions) this.known.delete(position);
  }

  async stop(): Promise<void> {
    this.hasStopped = true;
    await Promise.all([this.writing, this.reading]);
  }

  private add(position: number): void {
    this.known.delete(position);
    this.known.add(position);
    const [oldest] = this.known;
    if (oldest !== undefined && this.known.size > AWAITED_ROWS_MAX) this.known.delete(oldest);
  }

  private write(positions: ReadonlySet<number>): void {
    const { board, noticedAtMs } = this;
    if (board === undefined || this.writing !== undefined || this.hasStopped) return;
    const nowMs = this.clock.monotonic();
    for (const [position, atMs] of noticedAtMs) if (nowMs >= atMs + NOTICE_RENEWAL_MS) noticedAtMs.delete(position);
    const unnoticed = [...positions].filter((position) => !noticedAtMs.has(position));
    if (unnoticed.length === 0) return;

    const write = async () => {
      await board.addNotices(noticesOf(unnoticed));
      for (const position of unnoticed) noticedAtMs.set(position, nowMs);
    };
    this.writing = detached(write)
      .catch(ignore)
      .finally(() => {
        this.writing = undefined;
      });
  }

  private poll(): void {
    const { board, clock } = this;
    if (board === undefined || this.reading !== undefined || this.hasStopped || clock.monotonic() < this.nextPollMs) return;
    const read = async () => {
      const topics = await board.readNotices();
      const positions = topics.flatMap((topic) => topic.split(',').map(Number));
      for (const position of positions.filter(Number.isSafeInteger)) this.add(position);
    };
    this.reading = detached(read)
      .catch(ignore)
      .finally(() => {
        this.reading = undefined;
        this.nextPollMs = clock.monotonic() + POLL_MS;
      });
  }
}
