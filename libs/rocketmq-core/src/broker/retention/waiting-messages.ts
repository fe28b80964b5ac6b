import { isDlqTopic, isRetryTopic } from '../../protocol/index.js';
import { forEachInSlices } from '../../runtime/index.js';
import type { ExpiringLog, ExpiryPolicy } from '../../store/index.js';
import type { OffsetTable } from '../offsets/offset-table.js';
import { keyOf } from '../offsets/queue-position.js';
import { BacklogLetters, type BacklogLettersOptions } from './backlog-letters.js';
import { type Backlog, type BacklogParts, BacklogScan, bySubscription, type QueueBacklog } from './backlog-scan.js';
import { ExpiredBacklogs, type ExpiredBacklogsOptions, largest, type Loss, messagesOf, orGiveUp } from './expired-backlogs.js';
import { PendingMessages, type PendingMessagesOptions } from './pending-messages.js';
import { allSubscriptions } from './subscriptions.js';

type WaitingMessagesOptions = BacklogParts &
  BacklogLettersOptions &
  ExpiredBacklogsOptions &
  PendingMessagesOptions & { readonly offsets: OffsetTable; readonly isSystem: (topic: string) => boolean };

const totalsOf = (queues: readonly QueueBacklog[]): Backlog[] =>
  bySubscription(queues).map(({ group, topic, count }) => ({ group, topic, count }));

/** Tells retention which messages a group or an operator still waits for, and reports what it keeps and loses. */
export class WaitingMessages implements ExpiryPolicy {
  readonly pending: PendingMessages;
  readonly expired: ExpiredBacklogs;
  private readonly scan: BacklogScan;
  private readonly letters: BacklogLetters;
  private keptBacklogs: readonly Backlog[] = [];
  private loggedKeys = new Set<string>();

  constructor(private readonly options: WaitingMessagesOptions) {
    this.pending = new PendingMessages(options);
    this.expired = new ExpiredBacklogs(options);
    this.scan = new BacklogScan(options);
    this.letters = new BacklogLetters(this.scan, options);
  }

  /** The backlogs in the first file of the log, if it has expired. */
  get kept(): readonly Backlog[] {
    return this.keptBacklogs;
  }

  review(log: ExpiringLog): Promise<void> {
    return this.options.isMaster ? this.pending.review(log) : Promise.resolve();
  }

  copyForward(log: ExpiringLog): Promise<boolean> {
    return this.pending.copyForward(log);
  }

  async keeps({ physicalEnd }: ExpiringLog): Promise<boolean> {
    const { clock, logger, isMaster } = this.options;
    const backlogs = totalsOf(await this.scan.before(physicalEnd));
    const logged = this.loggedKeys;
    this.loggedKeys = new Set();
    await forEachInSlices(clock, backlogs, (backlog) => {
      const key = keyOf(backlog.topic, backlog.group);
      this.loggedKeys.add(key);
      if (logged.has(key)) return;
      const text = `expired files are kept for ${messagesOf(backlog)} that the group ${backlog.group} has not consumed`;
      const remedy = `start its consumers before the disk usage reaches diskSpaceCleanForciblyRatio, ${orGiveUp(backlog)}`;
      logger.log(isMaster ? 'warn' : 'info', `${text}: ${remedy}`, { ...backlog });
    });
    this.keptBacklogs = largest(backlogs);
    return backlogs.length > 0;
  }

  keepsNothing(): void {
    this.keptBacklogs = [];
    this.loggedKeys.clear();
  }

  async release(log: ExpiringLog): Promise<boolean> {
    const { isMaster, config, store, offsets } = this.options;
    const backlogs = await this.scan.before(log.physicalEnd);
    const saved = new Set(backlogs.filter(({ count }) => count === 0));
    const small = config.keepUnconsumedMessages ? await this.letters.smallAmong(backlogs) : [];
    // A slave waits for the letters of its master while it has room. A master that lacks its slaves stores no message either.
    if (small.length > 0 && (isMaster ? store.replicaProblem !== undefined : store.hasRoomFor(store.segmentSize))) return false;
    for (const backlog of isMaster ? small : [])
      if (await this.letters.convert(backlog, log)) for (const queue of backlog.queues) saved.add(queue);
    // The offsets tell the slaves that the group needs nothing more from this file, and spare its consumers a correction.
    for (const queue of isMaster ? saved : []) if (offsets.query(queue) < queue.end) offsets.commit(queue, queue.end);
    const lost = totalsOf(backlogs.filter((queue) => !saved.has(queue)));
    await this.expired.add([...lost, ...(await this.pending.lostWith(log)), ...(await this.unsubscribedIn(log))], log.physicalEnd);
    return true;
  }

  /** The messages of applications' topics to which no group subscribes. */
  private async unsubscribedIn({ physicalEnd }: ExpiringLog): Promise<Loss[]> {
    const { store, topics, clock, isSystem } = this.options;
    const subscribed = new Set(allSubscriptions(this.options).map(({ topic }) => topic));
    const losses: Loss[] = [];
    await forEachInSlices(clock, [...store.topics()], async (topic) => {
      if (subscribed.has(topic) || isSystem(topic) || isRetryTopic(topic) || isDlqTopic(topic) || topics.find(topic) === undefined) return;
      let count = 0;
      for (const queueId of store.queueIdsOf(topic)) {
        const { from, to } = await store.offsetsBefore(physicalEnd, { topic, queueId, queueOffset: 0 });
        count += Math.max(0, to - from);
      }
      if (count > 0) losses.push({ kind: 'unsubscribed', group: '', topic, count });
    });
    return losses;
  }
}
