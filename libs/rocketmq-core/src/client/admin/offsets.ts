import { OperationFailed } from '../../base/index.js';
import {
  GetEarliestMsgStoretime,
  GetMaxOffset,
  GetMinOffset,
  type MessageQueue,
  QueryConsumerOffset,
  ResponseCode,
  SearchOffsetByTimestamp,
  VersionGate,
  versionName,
} from '../../protocol/index.js';
import { isCallRefused } from '../errors.js';
import { present, queueHeader } from '../instance/calls.js';
import { queueText } from '../message-queues.js';
import type { AdminCall, AdminCallLimits } from './admin-call.js';
import type { GroupAdmin } from './groups.js';
import { type CheckedReset, type CloneOptions, OffsetReset } from './offset-reset.js';
import { gapEndOf } from './reset-gap.js';
import { type ResetOptions, resetRequest, type ResetRequest } from './reset-plan.js';
import { previewReset, type ResetPreview } from './reset-preview.js';
import { setOffset } from './set-offset.js';
import type { StoreReader } from './store-reader.js';
import type { TopicAdmin } from './topics.js';

/** The offsets of queues and of groups. Every method throws CallRefused and OperationFailed. */
export class OffsetAdmin {
  private readonly resets: OffsetReset;

  constructor(
    private readonly call: AdminCall,
    topics: TopicAdmin,
    private readonly groups: GroupAdmin,
    private readonly store: StoreReader,
  ) {
    this.resets = new OffsetReset(call, topics, store, this);
  }

  /**
   * Lets a group continue from another time or offset, in every queue of the topic or in one. The group may be online. Logs a warning if
   * retention has deleted messages since that time.
   * @returns the offsets at which the group continues
   * @throws InvalidInput for the field `direction` if that is omitted, and the reset would both repeat and skip messages
   */
  reset(group: string, topic: string, options: ResetOptions = {}): Promise<readonly (readonly [MessageQueue, number])[]> {
    return this.resetTopics(group, [topic], options);
  }

  /** As `reset`, with one check of the direction for all topics. It throws after it has reset all the queues that it can. @internal */
  async resetTopics(
    group: string,
    topics: readonly string[],
    options: ResetOptions,
  ): Promise<readonly (readonly [MessageQueue, number])[]> {
    const checked: CheckedReset[] = [];
    const errors: unknown[] = [];
    const note = (error: unknown) => errors.push(error);
    for (const topic of topics) await this.resets.check(resetRequest(group, topic, options)).then((one) => checked.push(one), note);
    this.resets.assertOneWay(checked, errors.length > 0);
    const rows: (readonly [MessageQueue, number])[] = [];
    for (const one of checked)
      await this.resets.apply(one).then((done) => {
        rows.push(...done);
        // The reset has succeeded, so the lookup for its warning must not fail the call.
        return this.warnOfGap(one.request, done).catch(() => undefined);
      }, note);
    if (errors.length > 0) throw errors[0];
    return rows;
  }

  /** What `reset` would do now. Changes nothing. @throws InvalidInput */
  async previewReset(group: string, topic: string, options: ResetOptions = {}): Promise<ResetPreview> {
    return previewReset({ call: this.call, store: this.store, groups: this.groups }, resetRequest(group, topic, options));
  }

  /** Copies the offsets of one group to another, in one topic, or in all topics in which the source has ever committed. */
  clone(source: string, destination: string, options: CloneOptions = {}): Promise<void> {
    return this.resets.clone(source, destination, options);
  }

  /**
   * The smallest offset of all groups other than those in `leaveOut`, on one broker by queue id. Where `group` is behind it, the result is the
   * greatest number.
   */
  correction(
    group: string,
    topic: string,
    options: { readonly address: string; readonly leaveOut?: readonly string[] } & AdminCallLimits,
  ): Promise<ReadonlyMap<number, number>> {
    return this.resets.correction(group, topic, options);
  }

  /**
   * The committed offset of a group.
   * @param options without `onlyCommitted`, the broker may report 0 for a young queue in which the group has no offset
   * @returns undefined when the broker has none
   */
  async consumerOffset(
    group: string,
    queue: MessageQueue,
    options: AdminCallLimits & { readonly onlyCommitted?: boolean } = {},
  ): Promise<number | undefined> {
    const { onlyCommitted = false, ...limits } = options;
    const address = await this.addressOf(queue, limits);
    const header = { consumerGroup: group, ...queueHeader(queue), ...(onlyCommitted && { setZeroIfNotFound: false }) };
    try {
      return (await this.call.broker(address, QueryConsumerOffset, header, limits)).header.offset;
    } catch (error) {
      if (isCallRefused(error) && error.responseCode === ResponseCode.QUERY_NOT_FOUND) return undefined;
      throw error;
    }
  }

  /** Sets the committed offset of a group. If the group is running or has a pending reset, this resets the queue. */
  async commit(group: string, queue: MessageQueue, commitOffset: number, limits: AdminCallLimits = {}): Promise<void> {
    const header = { consumerGroup: group, ...queueHeader(queue), commitOffset };
    await setOffset(this.call, await this.addressOf(queue, limits), header, limits);
  }

  /** The offset of the first message that is still stored. */
  async min(queue: MessageQueue, limits: AdminCallLimits = {}): Promise<number> {
    const address = await this.addressOf(queue, limits);
    return present(GetMinOffset, address, (await this.call.broker(address, GetMinOffset, queueHeader(queue), limits)).header.offset);
  }

  /** The offset that the next message will get. */
  async max(queue: MessageQueue, limits: AdminCallLimits = {}): Promise<number> {
    const address = await this.addressOf(queue, limits);
    return present(GetMaxOffset, address, (await this.call.broker(address, GetMaxOffset, queueHeader(queue), limits)).header.offset);
  }

  /**
   * Finds an offset by its store time.
   * @param timestamp milliseconds since the epoch
   * @param options `boundary`: `LOWER` (default) finds the first message that was stored at this time or later, `UPPER` the last one that was stored
   * at this time or earlier
   */
  async search(
    queue: MessageQueue,
    timestamp: number,
    options: { readonly boundary?: 'LOWER' | 'UPPER' } & AdminCallLimits = {},
  ): Promise<number> {
    const { boundary = 'LOWER', ...limits } = options;
    const address = await this.addressOf(queue, limits);
    const header = { ...queueHeader(queue), timestamp, boundaryType: boundary };
    const answer = await this.call.broker(address, SearchOffsetByTimestamp, header, limits);
    if (boundary === 'UPPER' && answer.version < VersionGate.SEARCH_BOUNDARY)
      throw new OperationFailed(
        'refused',
        `broker ${queue.brokerName} (${versionName(answer.version)}) does not support offset lookup with the boundary type UPPER`,
      );
    return present(SearchOffsetByTimestamp, address, answer.header.offset);
  }

  /** When the first message of the queue was stored, milliseconds since the epoch; undefined for an empty queue. */
  async earliestStoreTime(queue: MessageQueue, limits: AdminCallLimits = {}): Promise<number | undefined> {
    const address = await this.addressOf(queue, limits);
    const answer = await this.call.broker(address, GetEarliestMsgStoretime, queueHeader(queue), limits);
    const timestamp = present(GetEarliestMsgStoretime, address, answer.header.timestamp);
    return timestamp < 0 ? undefined : timestamp;
  }

  private async warnOfGap(request: ResetRequest, rows: readonly (readonly [MessageQueue, number])[]): Promise<void> {
    const { group, topic, timestamp: timeMs = 0, limits } = request;
    if (timeMs === 0) return;
    // A queue that still has its first message is reset to offset 0.
    const moved = rows.filter(([, target]) => target > 0);
    for (const brokerName of new Set(moved.map(([queue]) => queue.brokerName))) {
      const [address] = await this.call.masters({ brokerName }, limits);
      if (address === undefined) continue;
      const targets = new Map(moved.filter(([queue]) => queue.brokerName === brokerName).map(([queue, target]) => [queue.queueId, target]));
      const stored = await this.store.queues(address, topic, limits);
      const queues = stored.map((row) => ({ ...row, target: targets.get(row.queue.queueId) ?? Infinity }));
      const gapEnd = await gapEndOf(this.call, { address, timeMs, queues }, limits);
      if (gapEnd !== undefined) this.call.absences?.expired({ group, topic, brokerName }, gapEnd);
    }
  }

  private async addressOf(queue: MessageQueue, limits: AdminCallLimits): Promise<string> {
    const [address] = await this.call.masters({ brokerName: queue.brokerName }, limits);
    if (address === undefined) throw new OperationFailed('unavailable', `${queueText(queue)} has no master`, { retriable: true });
    return address;
  }
}
