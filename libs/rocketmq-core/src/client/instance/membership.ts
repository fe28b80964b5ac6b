import { messageOf } from '../../base/index.js';
import type { ClientSettings } from '../config/client-options.js';
import type { BrokerCalls } from './calls.js';
import type { HeartbeatLoop } from './heartbeat-loop.js';
import type { RouteTable } from './route-table.js';

/** The membership of this client in one group, at all brokers. */
export interface Membership {
  /** Adds the group to the heartbeats. @throws CallRefused when the user may not consume; the caller then has to `leave` */
  join(): Promise<void>;
  /** Unregisters the group at every broker. Does not fail: brokers forget a client that sends no heartbeats. */
  leave(): Promise<void>;
}

export interface ConsumerMembership extends Membership {
  /** Sends the changed subscriptions to the brokers. */
  announce(): Promise<void>;
  /** Resolves when the broker at this address knows the groups of this client, or has not answered. */
  knownAt(address: string): Promise<void>;
  /** A number that identifies the connection on which the broker knows this client. Undefined while there is no such connection. */
  sessionAt(address: string): number | undefined;
  /** Sends another heartbeat to a broker that does not know this member. @returns whether it answered @throws CallRefused when it refuses the group */
  renewAt(address: string): Promise<boolean>;
  /** Whether a broker does not answer this client. */
  hasLostBroker(): boolean;
}

export type GroupNames = Partial<Record<'producerGroup' | 'consumerGroup', string>>;

interface UnregisterParts extends Pick<ClientSettings, 'clientId' | 'logger' | 'mqClientApiTimeoutMs'> {
  readonly table: Pick<RouteTable, 'allBrokers'>;
  readonly heartbeats: Pick<HeartbeatLoop, 'unregisterAt'>;
  readonly calls: Pick<BrokerCalls, 'unregister'>;
}

/** Tells every broker that this client has left a group. Never rejects. */
export async function unregisterGroup(group: GroupNames, parts: UnregisterParts): Promise<void> {
  const { clientId, table, heartbeats, calls, logger, mqClientApiTimeoutMs: timeoutMs } = parts;
  const unregisterAt = (address: string) =>
    calls.unregister(address, { clientID: clientId, ...group }, { timeoutMs }).catch((error: unknown) => {
      logger.log('debug', 'failed to unregister a group from a broker', { address, ...group, error: messageOf(error) });
    });
  await Promise.all(table.allBrokers.map(({ address }) => heartbeats.unregisterAt(address, () => unregisterAt(address))));
}
