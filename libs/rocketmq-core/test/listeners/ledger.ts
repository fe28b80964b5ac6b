import { describeEntry, Entry, missesReset, type Sent, settledMs } from './entry.js';
import { OrderCheck } from './order.js';
import { type Plan, retriesMsOf, type Tag } from './plan.js';
import type { World } from './servers.js';

/** An event can move queues for this long: members find a new queue within 30 s, and the locks of a dead member last for 60 s. */
const AFTERMATH_MS = 90_000;

/** The fates of the messages of a group, or of one broadcasting member. Quotations are from the manual. */
export class Ledger {
  readonly order: OrderCheck;
  private readonly entries = new Map<number, Entry>();
  private subscribed: ReadonlySet<Tag> = new Set();

  constructor(
    private readonly plan: Plan,
    private readonly world: World,
  ) {
    this.order = new OrderCheck(plan, world);
  }

  /** The acknowledged messages that have yet to succeed, to be given up, or to come again after a reset. */
  get pending(): Entry[] {
    return this.owed.filter((entry) => settledMs(entry) === Infinity || missesReset(entry));
  }

  get callCount(): number {
    return [...this.entries.values()].reduce((sum, { callsMs }) => sum + callsMs.length, 0);
  }

  add(sent: Sent): void {
    this.entries.set(sent.id, new Entry(sent, this.subscribed.has(sent.tag)));
  }

  entry(id: number): Entry {
    const entry = this.entries.get(id);
    if (entry === undefined) throw new Error(`message ${id} was never sent`);
    return entry;
  }

  /**
   * subscriptions.md: when its last subscriber has gone, "the group skips the tag like any other tag that it does not subscribe to."
   * @param subscribed the tags of all members that run or restart
   */
  subscribe(subscribed: ReadonlySet<Tag>): void {
    this.subscribed = subscribed;
    for (const entry of this.entries.values()) entry.isOwed &&= subscribed.has(entry.sent.tag);
  }

  /** For a broadcasting member. consumer.md: "`consumeFromWhere` applies only to queues for which the group has no offset yet". */
  forgetUnreadQueues(): void {
    const all = [...this.entries.values()];
    const read = new Set(all.flatMap(({ sent, callsMs }) => (callsMs.length > 0 ? [sent.receipt?.queue] : [])));
    for (const entry of all) entry.isOwed &&= read.has(entry.sent.receipt?.queue);
  }

  /**
   * admin.md: a reset "makes a group resume from the time `to`", so it may skip earlier messages.
   * @returns a function to call when the reset has reported success
   */
  beginReset(toMs: number): () => void {
    const { nowMs } = this.world.network.scheduler;
    for (const entry of this.entries.values()) entry.isOwed &&= entry.sent.sentMs > toMs;
    const { owed } = this;
    return () => owed.forEach((entry) => (entry.resetMs = Math.max(entry.resetMs, nowMs)));
  }

  giveUp(id: number, atMs: number, reason: string | undefined): void {
    const entry = this.entry(id);
    entry.givenUpMs = Math.min(entry.givenUpMs, atMs);
    entry.lastGivenUpMs = Math.max(entry.lastGivenUpMs, atMs);
    const { nature, sentMs } = entry.sent;
    if (!entry.isOwed || nature === 'poisonous' || nature === 'rejected') return;
    if (!entry.hasUsedAttempts) this.world.fail(`${describeEntry(entry)} is given up without a cause: ${reason}`);
    // redelivery.md: "A broker that is away or refuses the copy costs the message no attempt."
    else if (!this.plan.isBroadcasting && atMs - sentMs < retriesMsOf(this.plan))
      this.world.fail(`${describeEntry(entry)} is a dead letter earlier than its policy allows, after ${Math.round(atMs - sentMs)} ms`);
  }

  failAsPending(what: string, pending = this.pending): void {
    this.world.fail(
      `${what}: ${pending.length} messages are lost or stalled, such as ${pending.slice(0, 3).map(describeEntry).join(', ')}`,
    );
  }

  /** @param eventsMs the times of the events that may repeat messages. Each may repeat a message once */
  check(eventsMs: readonly number[]): void {
    this.order.check(this.owed);
    this.checkIds();
    this.checkRepeats(eventsMs);
  }

  private checkIds(): void {
    for (const entry of this.owed)
      for (const id of entry.messageIds)
        if (id !== entry.sent.receipt?.messageId)
          this.world.fail(`${describeEntry(entry)} arrives with ${id}, which is not the id of its send`);
  }

  /** concepts.md: "A message can arrive twice." The search allows that only after an event that can lose a commit. */
  private checkRepeats(eventsMs: readonly number[]): void {
    for (const entry of this.owed) {
      const { callsMs, successesMs } = entry;
      if (successesMs.length < 2) continue;
      const [fromMs, toMs] = [(callsMs[0] ?? 0) - AFTERMATH_MS, successesMs.at(-1) ?? 0];
      const allowed = eventsMs.filter((atMs) => atMs >= fromMs && atMs <= toMs).length;
      // transactions.md: "A message may arrive twice if the broker is killed within 3 s of the commit".
      const copyCount = entry.sent.isChecked === true ? 2 : 1;
      // consumer.md: when the signal of a call is aborted, "Its success is ignored, and the message is delivered again."
      if (successesMs.length - entry.lateCount > copyCount * (1 + allowed))
        this.world.fail(`${describeEntry(entry)} is repeated more often than ${allowed} events explain: ${successesMs.join(', ')} ms`);
    }
  }

  private get owed(): Entry[] {
    return [...this.entries.values()].filter(({ isOwed, sent }) => isOwed && sent.receipt !== undefined);
  }
}
