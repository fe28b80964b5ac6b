import { FIRST_RETRY_LEVEL } from '../../../../protocol/index.js';
import type { PushConsumerSettings } from '../../../config/consumer-options.js';
import type { RetryChoice } from '../../../message-types.js';
import { RECONSUME_TIMES } from '../../retry-limit.js';
import { retryDelay } from './retry-delay.js';
import type { Failure } from './verdicts.js';

/** What becomes of a message that its listener did not consume. */
export type NextDelivery =
  | {
      readonly kind: 'retry';
      readonly afterMs: number;
      /** The broker has not told the retry limit of the group, so it may make a dead letter instead. */
      readonly isAssumed?: true;
    }
  | { readonly kind: 'dead letter' }
  | { readonly kind: 'dropped' };

/** Shortest and longest pause of a queue, ms. As Java: ConsumeMessageOrderlyService.submitConsumeRequestLater. */
const SUSPEND_MIN_MS = 10;
const SUSPEND_MAX_MS = 30_000;

/** How long the queue of an orderly consumer waits after a failure. @param failures those of the message in this process, with this one */
export function suspendTime(failures: number, failure: Failure, suspendMs: number): number {
  const delayMs = failure.kind === 'retry' ? failure.delayMs : undefined;
  const isRequested = delayMs !== undefined && !Number.isNaN(delayMs);
  const ms = isRequested ? delayMs : suspendMs * 2 ** (failures - 1);
  return Math.min(Math.max(ms, SUSPEND_MIN_MS), SUSPEND_MAX_MS);
}

type Rules = Pick<PushConsumerSettings, 'maxReconsumeTimes' | 'levelsMs' | 'messageModel' | 'orderly' | 'suspendCurrentQueueTimeMs'>;

/** Whether `retryMaxTimes` of the group decides when a message becomes a dead letter. */
export const hasGroupLimit = ({ maxReconsumeTimes, orderly, messageModel }: Rules): boolean =>
  maxReconsumeTimes === undefined && !orderly && messageModel !== 'BROADCASTING';

/**
 * What becomes of a message whose delivery has failed, as this consumer and its broker decide it.
 * @param attempt number of the failed delivery; 1 is the first
 * @param groupLimit `retryMaxTimes` of the group on its broker, which decides when the consumer has no `maxReconsumeTimes`
 */
export function nextDelivery(rules: Rules, attempt: number, failure: Failure, groupLimit = RECONSUME_TIMES): NextDelivery {
  const { maxReconsumeTimes, levelsMs, orderly, suspendCurrentQueueTimeMs } = rules;
  const isBroadcast = rules.messageModel === 'BROADCASTING';
  if (isBroadcast && !orderly) return { kind: 'dropped' };
  const limit = maxReconsumeTimes ?? (orderly ? RECONSUME_TIMES : groupLimit);
  if (attempt > limit || failure.kind === 'dead-letter') return { kind: isBroadcast ? 'dropped' : 'dead letter' };
  if (orderly) return { kind: 'retry', afterMs: suspendTime(attempt, failure, suspendCurrentQueueTimeMs) };
  return { kind: 'retry', afterMs: brokerDelay(attempt, failure, levelsMs) };
}

/** How long a failed message waits at its broker. */
export function brokerDelay(attempt: number, request: RetryChoice, levelsMs: readonly number[]): number {
  const delay = retryDelay(request, levelsMs);
  if (delay.kind === 'timer') return delay.delayMs;
  const level = delay.level === 0 ? FIRST_RETRY_LEVEL + attempt - 1 : delay.level;
  return levelsMs[Math.min(level, levelsMs.length) - 1] ?? 0;
}
