import { messageOf } from '../../../../base/index.js';
import { type MessageQueue, TrackCall } from '../../../../protocol/index.js';
import { needMaster } from '../../../instance/find-master.js';
import type { CallTracking } from './delivery.js';
import type { CachedMessage } from './process-queue.js';

/** Sends TRACK_CALL, synchronously if the broker is connected. Never rejects: without an answer the messages are delivered as any others. */
export async function reportCall(
  step: 'begin' | 'begin-alone' | 'end' | 'retry',
  queue: MessageQueue,
  cached: readonly CachedMessage[],
  tracking: CallTracking,
): Promise<{ readonly crashCount: number; readonly needsIsolation: boolean }> {
  const { settings, calls, table, callTimeoutMs: timeoutMs, logger } = tracking;
  const messages = cached.map(({ message }) => `${message.physicalOffset}:${message.queueOffset}`).join();
  const request = {
    consumerGroup: settings.group,
    messages,
    step,
    ...(step === 'retry' && { topic: queue.topic, queueId: queue.queueId }),
  };
  try {
    const address = table.masterAddress(queue.brokerName) ?? (await needMaster(queue, tracking));
    const { header } = await calls.ask(address, TrackCall, request, { timeoutMs });
    return { crashCount: header.crashCount ?? 0, needsIsolation: header.needsIsolation === true };
  } catch (error) {
    logger.log('debug', 'a listener call was not reported', { group: settings.group, step, error: messageOf(error) });
    return { crashCount: 0, needsIsolation: false };
  }
}
