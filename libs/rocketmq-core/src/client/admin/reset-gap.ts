import { GetBrokerRuntimeInfo, decodeKVTable, GetEarliestMsgStoretime, type MessageQueue } from '../../protocol/index.js';
import { queueHeader } from '../instance/calls.js';
import type { AdminCall, AdminCallLimits } from './admin-call.js';
import { unlessCallRefused } from './cluster-result.js';

/** A reset to a time, at one broker. */
interface BrokerReset {
  readonly address: string;
  /** Milliseconds since the epoch; 0 asks for the oldest message. */
  readonly timeMs: number;
  readonly queues: readonly { readonly queue: MessageQueue; readonly target: number; readonly minOffset: number }[];
}

/**
 * Finds out whether retention may have deleted messages that a reset is meant to repeat.
 * @returns the later time from which the broker has all messages of these queues; undefined if nothing is missing
 * @throws OperationFailed
 */
export async function gapEndOf(call: AdminCall, reset: BrokerReset, limits: AdminCallLimits): Promise<number | undefined> {
  const { address, timeMs } = reset;
  const trimmed = reset.queues.filter(({ target, minOffset }) => minOffset > 0 && target <= minOffset);
  if (timeMs <= 0 || trimmed.length === 0) return undefined;
  const firstTimeOf = async ({ queue }: { readonly queue: MessageQueue }) => {
    const answer = await call.broker(address, GetEarliestMsgStoretime, queueHeader(queue), limits).catch(unlessCallRefused);
    const { timestamp = -1 } = answer?.header ?? {};
    return timestamp > 0 ? timestamp : call.clock.now();
  };
  // The first message of a quiet queue may be much younger than every deleted one, so it decides only if the start of the log is not known.
  const endMs = (await logStartOf(call, address, limits)) ?? Math.min(...(await Promise.all(trimmed.map(firstTimeOf))));
  return timeMs < endMs ? endMs : undefined;
}

/** @returns undefined if the user lacks the permission on the cluster */
async function logStartOf(call: AdminCall, address: string, limits: AdminCallLimits): Promise<number | undefined> {
  const answer = await call.broker(address, GetBrokerRuntimeInfo, {}, limits).catch(unlessCallRefused);
  const startMs = answer && Number(decodeKVTable(answer.body).table.get('earliestMessageTimeStamp'));
  return startMs !== undefined && startMs > 0 ? startMs : undefined;
}
