// A process cannot ask the database before each send whether it would overtake the outbox. So the topics whose keys use the outbox are marked there
// for good. A process that sends keys to an unmarked topic polls the marks, and the first message of a new topic waits until all have seen its mark.
import type { Clock, Logger } from 'rocketmq-core/client';
import { detached, Loop, sleep, SystemClock, within } from 'rocketmq-core/internal/runtime';
import { sha256 } from '../../common/sha256.js';

const POLL_MS = 500;
const NOTICE_MS = 2 * POLL_MS;

/** The marks are rows of the transaction log. Their ids lie between these two in every collation, and no id of a transaction does. */
export const MARKS = { after: 'ordered', before: 'orderee', ttlMs: 100 * 365 * 86_400_000 } as const;

export const markIdOf = (topic: string): string => MARKS.after + sha256('hex', topic).slice(0, 32);

export interface TopicMarks {
  markedTopics(): Promise<readonly string[]>;
  mark(topic: string): Promise<unknown>;
}

interface Parts {
  readonly marks: TopicMarks;
  /** The topics of the waiting messages that have a sharding key. Stored rows may lack a mark. */
  readonly waitingTopics: () => Promise<readonly string[]>;
  /** Whether other processes can use the database and the cluster. */
  readonly isShared: boolean;
  readonly logger: Logger;
}

const ignore = () => undefined;

/** Knows the topics for which any process adds messages with a sharding key to the outbox. */
export class OrderedTopics {
  /** Tests move the clock of the connection ahead, while other processes keep real time. */
  private readonly clock: Clock = new SystemClock();
  private readonly stopped = new AbortController();
  private readonly loop: Loop;
  private readonly topics = new Set<string>();
  /** For each marked topic, the time from which every process knows of it. */
  private readonly knownFrom = new Map<string, number>();
  private readonly notices = new Map<string, Promise<void>>();
  private readonly unsaved = new Set<string>();
  private saving: Promise<void> | undefined;
  private hasLoaded = false;
  private isPolling = false;
  private firstPoll: Promise<void> | undefined;

  constructor(private readonly parts: Parts) {
    const { clock } = this;
    this.loop = new Loop({ name: 'poll of ordered topics', clock, logger: parts.logger, periodMs: POLL_MS, run: () => this.poll() });
  }

  async load(): Promise<void> {
    if (this.hasLoaded) return;
    for (const topic of await this.parts.waitingTopics()) this.topics.add(topic);
    await this.read(0);
    this.hasLoaded = true;
  }

  /** Only the first call for an unmarked topic waits. While the database is down, the answer is the last one known. */
  has(topic: string): boolean | Promise<boolean> {
    if (!this.isPolling && !this.topics.has(topic)) {
      this.isPolling = true;
      const end = () => {
        this.firstPoll = undefined;
        this.loop.start();
      };
      this.firstPoll = within(this.poll(), { clock: this.clock, timeoutMs: NOTICE_MS }).then(end, end);
    }
    return this.firstPoll?.then(() => this.topics.has(topic)) ?? this.topics.has(topic);
  }

  /** Marks the topic. That is not awaited, because it needs a second connection, and the caller's transaction may have the last one. */
  add(topic: string): Promise<void> | undefined {
    const { clock, knownFrom } = this;
    if (!knownFrom.has(topic)) {
      this.note(topic, NOTICE_MS);
      this.saving = Promise.all([this.saving, this.save(topic)]).then(ignore);
    }
    const waitMs = this.parts.isShared ? Number(knownFrom.get(topic)) - clock.monotonic() : 0;
    // Timers of different lengths could fire in another order than that of the calls.
    if (waitMs > 0 && !this.notices.has(topic))
      this.notices.set(
        topic,
        sleep(clock, waitMs, this.stopped.signal)
          .catch(ignore)
          .finally(() => this.notices.delete(topic)),
      );
    return this.notices.get(topic);
  }

  async stop(): Promise<void> {
    this.stopped.abort();
    await Promise.all([this.loop.stop(), this.saving, this.firstPoll]);
  }

  private note(topic: string, inMs: number): void {
    this.topics.add(topic);
    if (!this.knownFrom.has(topic)) this.knownFrom.set(topic, this.clock.monotonic() + inMs);
  }

  private async save(topic: string): Promise<void> {
    this.unsaved.delete(topic);
    await detached(() => this.parts.marks.mark(topic)).catch(() => {
      this.unsaved.add(topic);
      this.loop.start();
    });
  }

  private async read(noticeMs: number): Promise<void> {
    for (const topic of await this.parts.marks.markedTopics()) this.note(topic, noticeMs);
  }

  /** The relay and the health check report a database that is down. */
  private async poll(): Promise<void> {
    for (const topic of [...this.unsaved]) await this.save(topic);
    await detached(() => (this.hasLoaded ? this.read(NOTICE_MS) : this.load())).catch(ignore);
  }
}
