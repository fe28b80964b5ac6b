import { NotifyConsumerIdsChanged } from '../../protocol/index.js';
import type { Clock, Timer } from '../../runtime/index.js';
import type { ConsumerTable } from './consumer-table.js';
import type { Member } from './producer-table.js';

/** A group that was notified rests for this long, for each of its members. */
const REST_PER_MEMBER_MS = 1;
const REST_MAX_MS = 1000;
/** Notifications in one turn of the event loop. Each one writes to another connection: thousands of them would hold up every other client. */
const PER_TURN_MAX = 100;
/** Smaller groups are notified in every turn of the event loop in which they change. */
const SMALL_GROUP = 10;

/**
 * Asks the members of a group to distribute its queues again after a member joined or left. As Java: DefaultConsumerIdsChangeListener, which notifies
 * every member of every change: a thousand members that start together then cause half a million notifications, each with a request for the list of
 * members. Here a group rests after a notification, the longer the more members it has, and changes during the rest share the next notification.
 */
export class ClientNotifier {
  private readonly changed = new Set<string>();
  /** Monotonic end of the rest of each large group. */
  private readonly restUntilMs = new Map<string, number>();
  private readonly timers = new Map<string, Timer>();
  /** The members that are still to be notified, by group. */
  private readonly waiting = new Map<string, Iterable<Member>>();
  private isSending = false;

  constructor(
    private readonly settings: { readonly notifyConsumerIdsChangedEnable: boolean },
    private readonly consumers: ConsumerTable,
    private readonly clock: Clock,
  ) {}

  // Several members often join or leave in one turn of the event loop: the group gets one notification for all of them.
  membersChanged(group: string): void {
    if (!this.settings.notifyConsumerIdsChangedEnable) return;
    if (this.changed.size === 0) this.clock.nextTurn(() => this.notifyChanged());
    this.changed.add(group);
  }

  /** Notifies without a rest: a member must know of new subscriptions before the next answer to a pull skips their messages. */
  subscriptionsAdded(consumerGroup: string): void {
    const group = this.consumers.find(consumerGroup);
    if (!this.settings.notifyConsumerIdsChangedEnable || group === undefined || group.messageModel === 'BROADCASTING') return;
    for (const { peer } of group.members.values()) peer.oneway(NotifyConsumerIdsChanged, { consumerGroup });
  }

  /** Drops the notifications that wait for the end of a rest. */
  stop(): void {
    for (const timer of this.timers.values()) timer.cancel();
    this.timers.clear();
    this.waiting.clear();
  }

  private notifyChanged(): void {
    const groups = [...this.changed];
    this.changed.clear();
    for (const name of groups) this.notify(name);
    this.send();
  }

  private notify(name: string): void {
    const leftMs = this.waiting.has(name) ? REST_MAX_MS : (this.restUntilMs.get(name) ?? 0) - this.clock.monotonic();
    if (leftMs > 0) return this.notifyLater(name, leftMs);
    this.restUntilMs.delete(name);
    const group = this.consumers.find(name);
    if (group !== undefined && group.messageModel !== 'BROADCASTING') this.waiting.set(name, group.members.values());
  }

  private send(): void {
    if (this.isSending) return;
    let left = PER_TURN_MAX;
    for (const [name, members] of this.waiting) {
      for (const { peer } of members) {
        peer.oneway(NotifyConsumerIdsChanged, { consumerGroup: name });
        left -= 1;
        if (left === 0) return this.sendLater();
      }
      this.waiting.delete(name);
      const size = this.consumers.find(name)?.members.size ?? 0;
      if (size > SMALL_GROUP) this.restUntilMs.set(name, this.clock.monotonic() + Math.min(size * REST_PER_MEMBER_MS, REST_MAX_MS));
    }
  }

  private sendLater(): void {
    this.isSending = true;
    this.clock.nextTurn(() => {
      this.isSending = false;
      this.send();
    });
  }

  private notifyLater(name: string, delayMs: number): void {
    if (this.timers.has(name)) return;
    const timer = this.clock.after(delayMs, () => {
      this.timers.delete(name);
      this.notify(name);
      this.send();
    });
    this.timers.set(name, timer);
  }
}
