import { dlqTopic } from '../../protocol/index.js';
import type { AdminCallLimits } from '../admin/admin-call.js';
import { acrossBrokers, type BrokerFailure, type ClusterResult, mapConcurrently } from '../admin/cluster-result.js';
import { sumOf } from '../admin/rows.js';
import type { QueueRange } from '../admin/store-reader.js';
import { isCallRefused } from '../errors.js';
import { readStates } from './letter-reading.js';
import { lengthOf, LetterStates } from './letter-states.js';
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

async function countPending(parts: StateLogParts, group: string, letters: QueueRange, limits: AdminCallLimits): Promise<number> {
  const states =
    (await readStates(parts, group, letters, limits)) ??
    new LetterStates(await parts.store.committed(letters.address, letters.queue, progressGroupOf(group), limits));
  return lengthOf(states.spansIn(letters, 'pending'));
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
  const items = await mapConcurrently(groups, async (group) => {
    const topic = dlqTopic(group);
    const brokers = (await store.brokersOf(topic, limits)).filter(({ address }) => !isSilent(address));
    const { items: queues, failures } = await acrossBrokers(brokers, async ({ address }) => {
      const filled = (await store.queues(address, topic, limits)).filter(({ minOffset, maxOffset }) => maxOffset > minOffset);
      return mapConcurrently(filled, async (row) => ({
        ...row,
        pending: await countPending(parts, group, { address, queue: row.queue, from: row.minOffset, to: row.maxOffset }, limits),
      }));
    });
    for (const failure of failures) failed.set(failure.address, failure);
    return {
      group,
      topic,
      messages: sumOf(queues, ({ minOffset, maxOffset }) => maxOffset - minOffset),
      pending: sumOf(queues, ({ pending }) => pending),
      lastAt: queues.length === 0 ? undefined : Math.max(...queues.map(({ lastUpdateTimestamp }) => lastUpdateTimestamp)),
    };
  });
  return { items, failures: [...failed.values()] };
}
