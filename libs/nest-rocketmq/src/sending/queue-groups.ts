import { isSendFailed, SendFailed, type BatchItemResult } from 'rocketmq-core/client';
import type { MessageOptions } from './message-options.js';
import type { Draft } from './outgoing.js';
import { asError } from '../common/errors.js';

type QueueChoice = Pick<MessageOptions, 'shardingKey' | 'selector'>;

/** The messages of a batch that go to the same queue. */
export interface QueueGroup {
  readonly choice: QueueChoice;
  /** Positions in the batch, ascending. */
  readonly indexes: readonly number[];
}

/** Splits a batch by what selects the queues of its messages, because one request can only send to one queue. */
export function queueGroups(drafts: readonly Draft[]): readonly QueueGroup[] {
  const byKey = new Map<string | undefined, (QueueGroup & { readonly indexes: number[] })[]>();
  drafts.forEach(({ options: { shardingKey, selector } }, at) => {
    const ofKey = byKey.get(shardingKey) ?? [];
    const group = ofKey.find(({ choice }) => choice.selector === selector);
    if (group === undefined) ofKey.push({ choice: { shardingKey, selector }, indexes: [at] });
    else group.indexes.push(at);
    byKey.set(shardingKey, ofKey);
  });
  return [...byKey.values()].flat();
}

/**
 * Sends all groups at the same time, after it has checked all of them.
 * @param checked checks a group and returns the function that sends it
 * @returns a result for each message, in the order of the batch: when one group fails, others may have been sent
 * @throws any error of `checked`, before a message is sent
 */
export async function sendGroups(
  groups: readonly QueueGroup[],
  checked: (group: QueueGroup) => () => Promise<readonly BatchItemResult[]>,
): Promise<readonly BatchItemResult[]> {
  const sends = groups.map((group) => ({ indexes: group.indexes, send: checked(group) }));
  const results: BatchItemResult[] = [];
  const settle = async ({ indexes, send }: (typeof sends)[number]) => {
    const items = await send().catch((error: unknown) => indexes.map(() => notSent(error)));
    indexes.forEach((index, at) => (results[index] = items[at] as BatchItemResult));
  };
  await Promise.all(sends.map(settle));
  return results;
}

/** Sends each message in its own request. Those with the same sharding key or selector go one after the other, so that they keep their order. */
export function sendSeparately(
  drafts: readonly Draft[],
  send: (draft: Draft) => Promise<BatchItemResult>,
): Promise<readonly BatchItemResult[]> {
  return sendGroups(queueGroups(drafts), ({ choice, indexes }) => async () => {
    const members = indexes.map((index) => drafts[index] as Draft);
    if ((choice.shardingKey ?? choice.selector) === undefined) return Promise.all(members.map(send));
    const results: BatchItemResult[] = [];
    for (const draft of members) {
      const result = await send(draft);
      results.push(result);
      // During an outage, the timeouts of the remaining messages would add up. A selector, however, may choose other brokers for them.
      if (choice.selector === undefined && !result.sent && isSendFailed(result.error) && result.error.retriable) {
        const skipped = notSent(skippedAfter(result.error));
        return members.map((_, at) => results[at] ?? skipped);
      }
    }
    return results;
  });
}

const skippedAfter = (cause: SendFailed) =>
  new SendFailed(`the message was not sent, because an earlier one with its sharding key failed: ${cause.message}`, {
    reason: cause.reason,
    outcome: 'failed',
    attempts: 0,
    cause,
  });

export const notSent = (error: unknown): BatchItemResult => ({ sent: false, messageId: '', error: asError(error) });
