import { GroupRetryPolicy, type SubscriptionGroupConfig } from 'rocketmq-core/internal/protocol';
import type { Encodable } from '../wire/schema.js';
import { timeOf } from '../wire/times.js';

type RetrySettings = Pick<SubscriptionGroupConfig, 'groupRetryPolicy' | 'retryMaxTimes'>;

const defaults = GroupRetryPolicy.decode(Buffer.from('{"customizedRetryPolicy":{},"exponentialRetryPolicy":{}}'));

/** The policy of the group, with Apache's defaults for the parts that it lacks. */
function policyOf({ groupRetryPolicy: own }: RetrySettings) {
  const list = own.customizedRetryPolicy?.next.length ? own.customizedRetryPolicy : defaults.customizedRetryPolicy;
  const exponential = own.type === 'EXPONENTIAL' ? (own.exponentialRetryPolicy ?? defaults.exponentialRetryPolicy) : undefined;
  return { pausesMs: list?.next ?? [], exponential };
}

/** The pause after a failed attempt, as the SDKs compute it. @param attempt from 1 */
export function pauseAfter(attempt: number, group: SubscriptionGroupConfig): number {
  const { pausesMs, exponential } = policyOf(group);
  if (exponential === undefined) return pausesMs[Math.min(attempt, pausesMs.length) - 1] ?? 0;
  return Math.min(exponential.initial * exponential.multiplier ** (attempt - 1), exponential.max);
}

/** @param readsLists false for Node's SDK, which ignores a policy with a list of pauses, and then gives an ordered message one attempt */
export function retryPolicyOf(group: RetrySettings, readsLists: boolean): Encodable<'RetryPolicy'> {
  const { pausesMs, exponential } = policyOf(group);
  const maxAttempts = Math.min(Math.max(group.retryMaxTimes, 0) + 1, 2 ** 31 - 1);
  if (exponential === undefined && readsLists) return { maxAttempts, customizedBackoff: { next: pausesMs.map(timeOf) } };
  const { initial, max, multiplier } = exponential ?? { initial: pausesMs[0] ?? 0, max: pausesMs.at(-1) ?? 0, multiplier: 2 };
  return { maxAttempts, exponentialBackoff: { initial: timeOf(initial), max: timeOf(max), multiplier } };
}
