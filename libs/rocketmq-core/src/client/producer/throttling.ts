import { ResponseCode } from '../../protocol/index.js';
import type { Random } from '../../runtime/index.js';
import type { Refusal } from '../errors.js';

const FIRST_PAUSE_MS = 50;
const LONGEST_PAUSE_MS = 1000;

/**
 * Whether a broker has refused a send because of its load or a quota. A slave answers SYSTEM_BUSY too, but only the remarks of flow control begin
 * with their cause in brackets, such as [TIMEOUT_CLEAN_QUEUE]. As Java: BrokerFastFailure, NettyRemotingAbstract.
 */
export const isThrottling = ({ code, remark = '' }: Refusal): boolean =>
  code === ResponseCode.FLOW_CONTROL || (code === ResponseCode.SYSTEM_BUSY && /^\[[A-Z_]+\]/.test(remark));

/** Exponential backoff with jitter, so that the sends that were throttled together do not return together. */
export function throttlePauseMs(pauses: number, random: Random): number {
  const half = Math.min(FIRST_PAUSE_MS * 2 ** pauses, LONGEST_PAUSE_MS) / 2;
  return half + random.below(half);
}
