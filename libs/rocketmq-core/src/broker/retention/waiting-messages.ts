import { forEachInSlices } from '../../runtime/index.js';
import type { ExpiringLog, ExpiryPolicy } from '../../store/index.js';
import type { OffsetTable } from '../offsets/offset-table.js';
import { keyOf } from '../offsets/queue-position.js';
import { type Backlog, type BacklogParts, backlogsBefore, hasDropped, isConsumption, isUnread } from './backlog-scan.js';
import { ExpiredBacklogs, type ExpiredBacklogsOptions, largest, messagesOf } from './expired-backlogs.js';
import { PendingMessages, type PendingMessagesOptions } from './pending-messages.js';

type WaitingMessagesOptions = BacklogParts & ExpiredBacklogsOptions & PendingMessagesOptions & { readonly offsets: OffsetTable };

/** Tells retention which messages a group or an operator still waits for, and reports what it keeps and loses. */
export class WaitingMessages implements ExpiryPolicy {
  readonly pending: PendingMessages;
  readonly expired: ExpiredBacklogs;
  private keptBacklogs: readonly Backlog[] = [];
  private loggedKeys = new Set<string>();

  constructor(private readonly options: WaitingMessagesOptions) {
    this.pending = new PendingMessages(options);
    this.expired = new ExpiredBacklogs(options);
  }

  /** The backlogs in the first file of the log, if it has expired. */
  get kept(): readonly Backlog[] {
    return this.keptBacklogs;
  }

  copyForward(log: ExpiringLog): Promise<boolean> {
    return this.options.isMaster ? this.pending.copyForward(log) : Promise.resolve(true);
  }

  async keeps({ physicalEnd }: ExpiringLog): Promise<boolean> {
    const { clock, logger, isMaster } = this.options;
    const backlogs = await backlogsBefore(physicalEnd, this.options);
    const reported: Backlog[] = [];
    const logged = this.loggedKeys;
    this.loggedKeys = new Set();
    await forEachInSlices(clock, backlogs, (backlog) => {
      // A running group needs no remedy: its reader of the topic starts soon, or it has dropped the topic.
      if (isUnread(backlog.group, backlog.topic, this.options)) return;
      reported.push(backlog);
      const key = keyOf(backlog.topic, backlog.group);
      this.loggedKeys.add(key);
      if (logged.has(key)) return;
      const text = `expired files are kept for ${messagesOf(backlog)} that the group ${backlog.group} has not consumed`;
      const remedy =
        'start its consumers before the disk usage reaches diskSpaceCleanForciblyRatio, or delete the group if it is no longer used';
      logger.log(isMaster ? 'warn' : 'info', `${text}: ${remedy}`, { ...backlog });
    });
    this.keptBacklogs = largest(reported);
    return backlogs.length > 0;
  }

  keepsNothing(): void {
    this.keptBacklogs = [];
    this.loggedKeys.clear();
  }

  async deleting({ physicalEnd }: ExpiringLog): Promise<void> {
    await this.expired.add(await backlogsBefore(physicalEnd, this.options), physicalEnd);
    if (this.options.isMaster && this.options.config.keepUnconsumedMessages) await this.advanceUnsubscribed(physicalEnd);
  }

  /** A slave may not know that a running group has dropped a topic, and would keep the file for as long as the group's offset is in it. */
  private async advanceUnsubscribed(physicalEnd: number): Promise<void> {
    const { offsets, store, topics, clock } = this.options;
    await forEachInSlices(clock, offsets.pairs(), ({ group, topic }) => {
      const isDropped = () => hasDropped(group, topic, this.options);
      if (!isConsumption(group, topic) || !isDropped()) return undefined;
      return forEachInSlices(clock, Array(topics.find(topic)?.readQueueNums ?? 0).keys(), async (queueId) => {
        const position = { group, topic, queueId };
        const queueOffset = offsets.query(position);
        const { from, to } = await store.offsetsBefore(physicalEnd, { topic, queueId, queueOffset });
        if (to > from && isDropped() && offsets.query(position) === queueOffset) offsets.commit(position, to);
      });
    });
  }
}
