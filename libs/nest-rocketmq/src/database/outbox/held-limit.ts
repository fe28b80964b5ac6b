import type { Logger } from 'rocketmq-core/client';
import type { OutboxScope } from '../../supervision/supervised-store.js';
import type { WithRows } from './outbox-store.js';

/** Rows that are held back stay until an operator decides, but every scan of the table has to pass them. */
export const HELD_PER_TOPIC_MAX = 100_000;

interface Parts {
  readonly withRows: WithRows;
  readonly scope: OutboxScope;
  readonly logger: Logger;
  readonly signal: AbortSignal;
}

/** Deletes the oldest messages of each topic that has more of them held back than the limit, and reports how many. */
export async function limitHeldMessages({ withRows, scope, logger, signal }: Parts, limit = HELD_PER_TOPIC_MAX): Promise<void> {
  const deleted = new Map<string, number>();
  try {
    let hasDeleted = true;
    while (hasDeleted && !signal.aborted) {
      // Each step counts again, because other processes delete the same excess.
      const step = await withRows(async (rows) => {
        const counts = await rows.heldCounts(scope);
        const exceeding = [...counts].find(([, count]) => count > limit);
        if (exceeding === undefined) return undefined;
        const [topic, total] = exceeding;
        return { topic, count: await rows.discardOldestHeld(scope, topic, total - limit) };
      });
      hasDeleted = step !== undefined && step.count > 0;
      if (step !== undefined && hasDeleted) deleted.set(step.topic, (deleted.get(step.topic) ?? 0) + step.count);
    }
  } finally {
    const text = `the outbox has deleted the oldest messages that were held back for a topic, because it had more than ${limit} of them`;
    for (const [topic, count] of deleted) logger.log('error', text, { topic, count });
  }
}
