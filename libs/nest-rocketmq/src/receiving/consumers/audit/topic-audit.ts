// The offsets are read before the keys. A listener commits its key before its offset passes the message, so a passed message without a key has
// either failed or had no effect. The brokers then tell which of these are still on their way, or are dead letters.
import type { AdminClient, Clock } from 'rocketmq-core/client';
import { isRetryTopic } from 'rocketmq-core/internal/protocol';
import type { ConsumeFrom } from '../../../listener/listener-options.js';
import { causeText } from '../../../supervision/driver-errors.js';
import type { AuditLimit, AuditReport, MissingMessage } from './audit-report.js';
import type { AuditedListener, AuditedListeners } from './audited-listeners.js';
import { Candidate, type ExpectedKey, lookUpKeys } from './candidate.js';

type Snapshot = ReturnType<AdminClient['groupSnapshot']>;
type Count = 'checked' | 'handled' | 'waiting' | 'retrying' | 'dead' | 'exempt' | 'failedRequests' | 'undecided' | 'missingCount';
type AuditCounts = { -readonly [Name in Count]: AuditReport[Name] };

/** What the audits of a group's topics share. */
export interface AuditRun {
  readonly snapshot: Snapshot;
  readonly listeners: AuditedListeners;
  readonly clock: Clock;
  readonly counts: AuditCounts;
  readonly untilMs: number;
  /** Called after each read of keys. @throws the reason of the abort */
  proceed(): void;
  addMissing(messages: readonly MissingMessage[]): void;
  /** Keeps the first text of each kind. */
  addFailure(kind: string, text: string): void;
}

/** What is known about the position at which the group began to consume a topic. */
export interface GroupStart {
  readonly consumeFrom: ConsumeFrom | undefined;
  /** When this process first subscribed to the topic. */
  readonly subscribedAtMs: number | undefined;
}

/** A prepared statement has a limited number of parameters, and a message can have two keys. */
const MESSAGES_PER_READ = 250;
/** Each search for the fates of this many messages reads the group's retries and dead letters again. */
const SUSPECTS_MAX = 20_000;
/** Allows for the clocks of the broker and of the database. */
const EXPIRY_MARGIN_MS = 60_000;

const nameOf = ({ listener, key }: ExpectedKey) => `${listener.id} ${key}`;

/** Audits the messages of one topic. */
export class TopicAudit {
  /** The start of the period that is covered. */
  sinceMs: number;
  limitedBy: AuditLimit | undefined;
  private readonly ttlMs: number;
  private suspects: Candidate[] = [];
  /** Set when the database has failed, so that no further queue waits for it. */
  private lacksKeys = false;

  constructor(
    readonly topic: string,
    sinceMs: number,
    private readonly run: AuditRun,
  ) {
    this.sinceMs = sinceMs;
    this.ttlMs = Math.min(...run.listeners.chosen.filter(({ topics }) => topics.includes(topic)).map(({ ttlMs }) => ttlMs));
  }

  /** The keys of earlier messages may have expired. This time advances during an audit. */
  private get keysSinceMs(): number {
    return Math.ceil(this.run.clock.now() - this.ttlMs + Math.min(EXPIRY_MARGIN_MS, this.ttlMs / 10));
  }

  /** @throws the reason of the abort */
  async perform(start: GroupStart): Promise<void> {
    const { snapshot, untilMs } = this.run;
    this.limit(this.keysSinceMs, 'key-lifetime');
    this.limit(await this.groupStartMs(start), 'group-start');
    const begin = this.sinceMs;
    const period = { begin, end: untilMs };
    // A letter that was resent in the period is checked by itself, unless the period also has its original.
    const resent = new Map<string, Candidate>();
    for await (const candidates of this.withKeys(this.candidates(snapshot.readResent(period))))
      for (const one of candidates)
        if (one.storeTimestamp >= (resent.get(one.messageId)?.storeTimestamp ?? 0)) resent.set(one.messageId, one);
    for (const queue of snapshot.queuesOf(this.topic)) {
      for await (const candidates of this.withKeys(this.candidates(snapshot.read(queue, period)))) {
        for (const candidate of candidates) {
          resent.delete(candidate.messageId);
          this.count(candidate);
        }
        if (this.suspects.length >= SUSPECTS_MAX) await this.judgeSuspects();
        this.run.proceed();
      }
    }
    for (const candidate of resent.values()) this.count(candidate);
    await this.judgeSuspects();
    // Asked last, because a broker may delete messages during the audit.
    this.limit(await snapshot.retainedSince(this.topic, begin), 'retention');
  }

  private count(candidate: Candidate): void {
    const { snapshot, counts } = this.run;
    counts.checked += 1;
    if (candidate.isExempt) counts.exempt += 1;
    else if (candidate.isHandled) counts.handled += 1;
    else if (snapshot.isPassed(candidate)) this.suspects.push(candidate);
    else counts[isRetryTopic(candidate.queue.topic) ? 'retrying' : 'waiting'] += 1;
  }

  private limit(sinceMs: number, cause: AuditLimit): void {
    if (sinceMs > this.sinceMs) [this.sinceMs, this.limitedBy] = [sinceMs, cause];
  }

  /**
   * Brokers do not record where a group has started. It has done so at the latest when this process subscribed.
   * @returns 0 if the group's start excludes no message of the period
   */
  private async groupStartMs({ consumeFrom = 'first', subscribedAtMs = Infinity }: GroupStart): Promise<number> {
    const { clock } = this.run;
    if (consumeFrom === 'first') return 0;
    const latestMs = Math.min(subscribedAtMs, consumeFrom === 'last' ? Infinity : consumeFrom.timestamp.getTime(), clock.now() + 1);
    return latestMs <= this.sinceMs ? 0 : this.firstHandledMs(latestMs);
  }

  /** For a group that is older than the period, the first read finds the proof. */
  private async firstHandledMs(latestMs: number): Promise<number> {
    const { snapshot, listeners } = this.run;
    const isSkipped = (one: Candidate) => !one.isHandled && snapshot.isPassed(one) && one.storeTimestamp >= this.sinceMs;
    const begin = listeners.storeIdsOf(this.topic) ? Math.max(0, this.keysSinceMs) : this.sinceMs;
    let [startMs, firstSkippedMs] = [latestMs, Infinity];
    for (const queue of snapshot.queuesOf(this.topic)) {
      for await (const candidates of this.withKeys(this.candidates(snapshot.read(queue, { begin, end: startMs - 1 }), () => true))) {
        this.run.proceed();
        firstSkippedMs = Math.min(firstSkippedMs, candidates.find(isSkipped)?.storeTimestamp ?? Infinity);
        const proof = await this.firstProofIn(candidates);
        if (proof === undefined) continue;
        startMs = proof.storeTimestamp;
        break;
      }
      if (startMs <= this.sinceMs) return 0;
    }
    return firstSkippedMs < startMs ? startMs : 0;
  }

  /** A stored key proves that the group had started only if no later message can have stored it, which rules out every business key. */
  private async firstProofIn(candidates: readonly Candidate[]): Promise<Candidate | undefined> {
    for (const candidate of candidates)
      if (candidate.isHandledById && !(await this.run.snapshot.mayHaveLaterCopy(candidate))) return candidate;
    return undefined;
  }

  private async judgeSuspects(): Promise<void> {
    const { snapshot, counts } = this.run;
    const { suspects } = this;
    if (suspects.length === 0) return;
    this.suspects = [];
    const { fates, isComplete } = await snapshot.fatesOf(suspects);
    const expired = await this.expiredKeys(suspects.filter(({ messageId }) => !fates.has(messageId)));
    const mayHaveExpired = (key: ExpectedKey, storedMs: number) => {
      const earlierMs = expired.get(nameOf(key));
      return earlierMs !== undefined && earlierMs >= storedMs - this.ttlMs;
    };
    const { keysSinceMs } = this;
    const missing: MissingMessage[] = [];
    for (const suspect of suspects) {
      const { messageId, storeTimestamp, expected, failure, isRequest } = suspect;
      const fate = fates.get(messageId);
      const absent = expected.find((key) => !key.isStored && !mayHaveExpired(key, storeTimestamp));
      this.reportKeyFailure(suspect, fate !== undefined);
      if (fate !== undefined) counts[fate] += 1;
      else if (absent === undefined && failure === undefined) counts.handled += 1;
      else if (isRequest) counts.failedRequests += 1;
      else if (absent === undefined || !isComplete) counts.undecided += 1;
      else if (storeTimestamp >= keysSinceMs) missing.push(this.missingOf(suspect, absent));
      else {
        counts.checked -= 1;
        this.limit(keysSinceMs, 'key-lifetime');
      }
    }
    this.run.addMissing(missing);
  }

  /** A body that its listener cannot decode becomes a dead letter, and a request without a key fails. That is all that there is to know about them. */
  private reportKeyFailure({ messageId, failure, isRequest }: Candidate, hasFate: boolean): void {
    if (failure === undefined || isRequest || (hasFate && failure.isUndecodable)) return;
    this.run.addFailure(failure.listener, `${failure.listener} failed to make the key of message ${messageId}: ${failure.cause}`);
  }

  private missingOf({ messageId, keys, tag, queue, storeTimestamp }: Candidate, { listener }: ExpectedKey): MissingMessage {
    const message = { messageId, keys, topic: this.topic, tag, storedAt: new Date(storeTimestamp), listener: listener.id };
    return isRetryTopic(queue.topic) ? { ...message, isResentLetter: true } : message;
  }

  /**
   * A skipped duplicate does not prolong the key of the message that was handled before it, so that key can expire sooner than its own would.
   * @returns for each of the suspects' keys, when the last message was stored whose equal key may have expired
   */
  private async expiredKeys(suspects: readonly Candidate[]): Promise<ReadonlyMap<string, number>> {
    const expired = new Map<string, number>();
    const firstMs = suspects.reduce((first, { storeTimestamp }) => Math.min(first, storeTimestamp), Infinity);
    const endMs = Math.min(this.keysSinceMs, firstMs) - 1;
    if (suspects.length === 0 || endMs < 0) return expired;
    const wanted = new Set(suspects.flatMap(({ expected }) => expected.map(nameOf)));
    const note = ({ expected, storeTimestamp }: Candidate) => {
      for (const name of expected.map(nameOf)) if (wanted.has(name)) expired.set(name, Math.max(storeTimestamp, expired.get(name) ?? 0));
    };
    const period = { begin: Math.max(0, Math.floor(firstMs - this.ttlMs)), end: endMs };
    for (const queue of this.run.snapshot.queuesOf(this.topic))
      for await (const candidates of this.candidates(this.run.snapshot.read(queue, period))) candidates.forEach(note);
    return expired;
  }

  private async *withKeys(batches: AsyncIterable<readonly Candidate[]>): AsyncIterable<readonly Candidate[]> {
    if (this.lacksKeys) return;
    for await (const candidates of batches) {
      try {
        await lookUpKeys(candidates);
      } catch (error) {
        this.lacksKeys = true;
        return this.run.addFailure('', `failed to read the idempotency keys: ${causeText(error)}`);
      }
      yield candidates;
    }
  }

  /** Each page of the broker arrives in a new turn of the event loop, so the audit never keeps it for long. */
  private async *candidates(
    pages: ReturnType<Snapshot['read']>,
    isWanted = (listener: AuditedListener) => this.run.listeners.chosen.includes(listener),
  ): AsyncIterable<readonly Candidate[]> {
    let batch: Candidate[] = [];
    for await (const page of pages) {
      for (const message of page) {
        const listeners = message.topic === this.topic ? this.run.listeners.of(message).filter(isWanted) : [];
        if (listeners.length > 0) batch.push(await Candidate.of(message, listeners));
        if (batch.length < MESSAGES_PER_READ) continue;
        yield batch;
        batch = [];
      }
    }
    if (batch.length > 0) yield batch;
  }
}
