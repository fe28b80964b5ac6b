import {
  FROM_ADMIN,
  GetMinOffset,
  type HeaderOf,
  InvokeBrokerToResetOffset,
  RESET_NEEDED_REMARK,
  UpdateConsumerOffset,
} from '../../protocol/index.js';
import type { AdminCall, AdminCallLimits } from './admin-call.js';

/**
 * Commits an offset on behalf of a group. Apache's broker ignores a commit while a reset is pending, so the queue is then reset again.
 * @throws CallRefused, OperationFailed
 */
export async function setOffset(
  call: AdminCall,
  address: string,
  header: HeaderOf<(typeof UpdateConsumerOffset)['request']>,
  limits: AdminCallLimits,
): Promise<void> {
  const { remark } = await call.broker(address, UpdateConsumerOffset, header, { ...limits, ext: new Map([[FROM_ADMIN, 'true']]) });
  if (remark !== RESET_NEEDED_REMARK) return;
  const { consumerGroup: group, commitOffset, ...queue } = header;
  // Unlike a commit, a reset is refused if the message at its offset has expired.
  const { offset: minOffset = 0 } = (await call.broker(address, GetMinOffset, queue, limits)).header;
  const offset = Math.max(minOffset, commitOffset);
  await call.broker(address, InvokeBrokerToResetOffset, { ...queue, group, offset, timestamp: -1, isForce: false }, limits);
}
