import { createServer } from 'node:net';
import { bind } from 'rocketmq-core/internal/remoting';
import { messageOf, OperationFailed } from 'rocketmq-core/internal/base';
import type { BrokerAppSettings } from '../broker-settings.js';
import { portsOf } from './process-problem.js';

/**
 * A broker creates its store before it listens, and that store would prevent a return to the previous `brokerProcesses`.
 * @throws OperationFailed `refused` when a port of the broker cannot be opened
 */
export async function requireFreePorts({ brokerName, bindAddress: host, listenPort }: BrokerAppSettings): Promise<void> {
  for (const port of portsOf(listenPort)) {
    const server = createServer((socket) => socket.destroy());
    const listener = await bind(server, { host, port }, () => undefined).catch((cause: unknown) => {
      throw new OperationFailed('refused', `${brokerName}: ${messageOf(cause)}. Free that port, or change listenPort`, { cause });
    });
    await listener.close();
  }
}
