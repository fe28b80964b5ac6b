import { OperationFailed } from '../../../base/index.js';
import { MASTER_ID, type MessageQueue } from '../../../protocol/index.js';
import { unknownBroker } from '../../errors.js';
import type { BrokerCalls } from '../../instance/calls.js';
import type { RouteTable } from '../../instance/route-table.js';
import { queueText } from '../../message-queues.js';

interface OwnLagParts {
  readonly calls: Pick<BrokerCalls, 'maxOffset'>;
  readonly table: Pick<RouteTable, 'readAddress'>;
  readonly callTimeoutMs: number;
}

/** The messages of these queues behind the positions of one consumer. @throws CallRefused, OperationFailed */
export async function ownLag(
  queues: readonly MessageQueue[],
  positionIn: (queue: MessageQueue) => number | undefined,
  { calls, table, callTimeoutMs: timeoutMs }: OwnLagParts,
): Promise<number> {
  const lags = queues.map(async (queue) => {
    const position = positionIn(queue);
    if (position === undefined) throw new OperationFailed('unavailable', `${queueText(queue)} is not read yet`, { retriable: true });
    const broker = table.readAddress(queue.brokerName, MASTER_ID);
    if (broker === undefined) throw unknownBroker(queue.brokerName);
    return Math.max(0, (await calls.maxOffset(broker.address, queue, { timeoutMs })) - position);
  });
  return (await Promise.all(lags)).reduce((sum, lag) => sum + lag, 0);
}
