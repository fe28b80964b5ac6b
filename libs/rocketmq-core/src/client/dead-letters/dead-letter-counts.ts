import { dlqTopic, lengthOf, LetterStates } from '../../protocol/index.js';
import type { AdminCallLimits } from '../admin/admin-call.js';
import { type BrokerFailure, type ClusterResult, mapConcurrently } from '../admin/cluster-result.js';
import { noticesOf, type ResultNotice } from '../admin/notices.js';
import { sumOf } from '../admin/rows.js';
import type { QueueRange } from '../admin/store-reader.js';
import { isCallRefused } from '../errors.js';
import { readStates, statesUnread } from './letter-reading.js';
import { progressGroupOf } from '../reserved-names.js';
import type { StateLogParts } from './state-log.js';

/** The number of dead letters of one group. */
export interface DeadLetterCount {
  readonly group: string;
  readonly topic: string;
  /** Dead letters that are still stored. */
  readonly messages: number;
  /** Dead letters that are neither resent nor dismissed. For a user who may not read messages: those behind the redrive offset. */
  readonly pending: number;
  /** When the last dead letter was stored, milliseconds since the epoch; undefined when there is none. */
  readonly lastAt: number | undefined;
}

export async function countDeadLetters(
  parts: StateLogParts,
  groups: readonly string[],
  limits: AdminCallLimits,
): Promise<ClusterResult<DeadLetterCount>> {
  const { store } = parts;
  const failed = new Map<string, BrokerFailure>();
  // A refusal may concern one group. A silent broker would cost a timeout for each group.
  const isSilent = (address: string) => failed.has(address) && !isCallRefused(failed.get(address)?.error);
  const notices: ResultNotice[] = [];
  const countIn = async (group: string, letters: QueueRange) => {
    const states = await readStates(parts, group, letters, limits);
    if (states === undefined) notices.push(statesUnread);
    const known = states ?? new LetterStates(await store.committed(letters.address, letters.queue, progressGroupOf(group), limits));
    return { pending: lengthOf(known.spansIn(letters, 'pending')), superseded: lengthOf(known.spansIn(letters, 'superseded')) };
  };
  const items = await mapConcurrently(groups, async (group) => {
    const topic = dlqTopic(group);
    const {
      items: queues,
      failures,
      notices: stopped = [],
    } = await parts.call.across({ topic }, limits, async ({ address }) => {
      if (isSilent(address)) return [];
      const filled = (await store.queues(address, topic, limits)).filter(({ minOffset, maxOffset }) => maxOffset > minOffset);
      return mapConcurrently(filled, async (row) => ({
        ...row,
        ...(await countIn(group, { address, queue: row.queue, from: row.minOffset, to: row.maxOffset })),
      }));
    });
    notices.push(...stopped);
    for (const failure of failures) failed.set(failure.address, failure);
    return {
      group,
      topic,
      messages: sumOf(queues, ({ minOffset, maxOffset, superseded }) => maxOffset - minOffset - superseded),
      pending: sumOf(queues, ({ pending }) => pending),
      lastAt: queues.length === 0 ? undefined : Math.max(...queues.map(({ lastUpdateTimestamp }) => lastUpdateTimestamp)),
    };
  });
  return { items, failures: [...failed.values()], ...noticesOf(notices) };
}
