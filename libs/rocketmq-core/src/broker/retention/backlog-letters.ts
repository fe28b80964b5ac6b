import { messageOf, OperationFailed } from '../../base/index.js';
import {
  DEAD_LETTER_REASON,
  decodeRecordToCopy,
  DefaultReason,
  isCopiedForwardTopic,
  type MessageExt,
  PropertyName,
  RETRY_REASON,
  topicOfPopRetry,
} from '../../protocol/index.js';
import type { Logger } from '../../runtime/index.js';
import type { ExpiringLog, MessageStore } from '../../store/index.js';
import type { BrokerIdentity } from '../config/listen-address.js';
import { isAccepted } from '../sending/append-reply.js';
import { draftOf } from '../sending/draft-of.js';
import { deadLetterProperties, retryProperties } from '../sending/redelivered-properties.js';
import type { RedeliveryTopics } from '../sending/redelivery-topics.js';
import type { UnsavedTopics } from '../tables/unsaved-topics.js';
import { type BacklogScan, bySubscription, type QueueBacklog } from './backlog-scan.js';
import { messagesOf } from './expired-backlogs.js';
import type { LetterGate } from './letter-gate.js';

export interface BacklogLettersOptions {
  readonly store: Pick<MessageStore, 'findRecord' | 'segmentSize' | 'flush'>;
  readonly gate: Pick<LetterGate, 'append'>;
  readonly redeliveryTopics: Pick<RedeliveryTopics, 'deadLetterQueue'>;
  readonly unsaved: Pick<UnsavedTopics, 'pendingOf'>;
  readonly stats: { countDeadLetter(group: string, topic: string): void };
  readonly identity: () => BrokerIdentity;
  readonly logger: Logger;
}

/** The share of a file that its letters may take, so that deleting it still frees most of its space. */
const SMALL_SHARE = 1 / 4;
/** About what the reason and the origin add to a record. */
const LETTER_OVERHEAD = 300;
/** Sends wait for the encoding and the sync of one batch at most. */
const BATCH_MESSAGES = 256;
const BATCH_SIZE = 1024 * 1024;

/** Turns the small backlogs of a file that has to go into dead letters of their groups. Only a master converts them. */
export class BacklogLetters {
  constructor(
    private readonly scan: BacklogScan,
    private readonly options: BacklogLettersOptions,
  ) {}

  /** The smallest backlogs in the file. Letters that a listener has not read need no second letter, because they are copied forward. */
  async smallAmong(backlogs: readonly QueueBacklog[]): Promise<ReturnType<typeof bySubscription>> {
    let room = this.options.store.segmentSize * SMALL_SHARE;
    const sized = [];
    for (const backlog of bySubscription(backlogs.filter(({ topic }) => !isCopiedForwardTopic(topic)))) {
      const overhead = backlog.count * LETTER_OVERHEAD;
      if (overhead <= room) sized.push({ ...backlog, size: overhead + (await this.sizeOf(backlog.queues)) });
    }
    sized.sort((a, b) => a.size - b.size);
    const small = [];
    for (const backlog of sized) {
      room -= backlog.size;
      if (room >= 0) small.push(backlog);
    }
    return small;
  }

  /** A failure concerns only its own backlog, which is then reported as lost. @returns whether all of its letters are durable */
  async convert(backlog: ReturnType<typeof bySubscription>[number], { signal }: ExpiringLog): Promise<boolean> {
    const { store, logger } = this.options;
    const { group, topic, count } = backlog;
    try {
      for (const queue of backlog.queues) await this.convertQueue(queue, signal);
      await store.flush();
    } catch (error) {
      if (signal.aborted) throw error;
      logger.log('error', 'failed to turn a backlog into dead letters', { group, topic, error: messageOf(error) });
      return false;
    }
    const text = `the disk is nearly full, so retention has made dead letters of ${messagesOf(backlog)} that the group ${group} had not consumed`;
    logger.log('warn', `${text}: start its consumers, and resend them`, { group, topic, count });
    return true;
  }

  private async sizeOf(queues: readonly QueueBacklog[]): Promise<number> {
    let size = 0;
    for (const queue of queues) for await (const entries of this.scan.entriesOf(queue)) for (const entry of entries) size += entry.size;
    return size;
  }

  private async convertQueue(backlog: QueueBacklog, signal: AbortSignal): Promise<void> {
    const { store, redeliveryTopics, unsaved } = this.options;
    const topic = redeliveryTopics.deadLetterQueue(backlog.group).topic.topicName;
    await unsaved.pendingOf(topic);
    let batch: MessageExt[] = [];
    let size = 0;
    const append = async () => {
      await Promise.all(batch.map((message) => this.append(message, backlog.group, topic)));
      batch = [];
      size = 0;
    };
    for await (const entries of this.scan.entriesOf(backlog))
      for (const entry of entries) {
        if (signal.aborted) throw new OperationFailed('unavailable', 'the store is closing');
        const record = await store.findRecord(entry.physicalOffset);
        if (record === undefined) throw new OperationFailed('io', `the record at ${entry.physicalOffset} cannot be read`);
        batch.push(decodeRecordToCopy(record, 0));
        size += entry.size;
        if (batch.length === BATCH_MESSAGES || size >= BATCH_SIZE) await append();
      }
    await append();
  }

  private async append(message: MessageExt, group: string, letterTopic: string): Promise<void> {
    const { gate, identity, stats } = this.options;
    const isPopRetry = message.properties.get(PropertyName.ORIGIN_GROUP) === group;
    const topic = (isPopRetry ? topicOfPopRetry(group, message.topic) : undefined) ?? message.topic;
    const properties = deadLetterProperties(retryProperties({ ...message, topic }, 0)).set(RETRY_REASON, DefaultReason.DISK_FULL);
    properties.delete(DEAD_LETTER_REASON);
    const place = { topic: letterTopic, queueId: 0, storeHost: identity().storeHost, waitForStore: true };
    let outcome = await gate.append(draftOf(message, { ...place, properties }));
    // What does not fit with more properties fits as it was stored before.
    if (outcome.kind === 'message-illegal') outcome = await gate.append(draftOf(message, place));
    if (!isAccepted(outcome)) throw new OperationFailed('unavailable', outcome.reason);
    stats.countDeadLetter(group, properties.get(PropertyName.RETRY_TOPIC) ?? topic);
  }
}
