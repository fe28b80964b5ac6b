import type { NameServers } from '../remoting/index.js';
import type { AbsenceLog } from './admin/absence-log.js';
import { AdminCall } from './admin/admin-call.js';
import type { AdminClient } from './admin/admin-client.js';
import { StoreReader } from './admin/store-reader.js';
import type { ClientSettings } from './config/client-options.js';
import { type ProducerSettings, resolveProducerOptions } from './config/producer-options.js';
import { DeadLetters } from './dead-letters/dead-letters.js';
import type { BrokerCalls } from './instance/calls.js';
import type { RouteFinder } from './instance/route-finder.js';
import type { RouteTable } from './instance/route-table.js';
import type { Sender } from './producer/sender.js';
import { QueueReader } from './reading/queue-reader.js';
import { INNER_PRODUCER_GROUP } from './reserved-names.js';

interface ClientParts extends Pick<ClientSettings, 'clientId' | 'clock' | 'logger' | 'mqClientApiTimeoutMs' | 'namespace'> {
  readonly admin: AdminClient;
  readonly calls: BrokerCalls;
  readonly nameServers: NameServers;
  readonly absences: AbsenceLog;
  readonly table: RouteTable;
  readonly routes: RouteFinder;
  readonly createSender: (settings: ProducerSettings) => Sender;
}

/** Builds the access to dead letters from the parts of a client. */
export function clientDeadLetters(parts: ClientParts): DeadLetters {
  const { clientId, clock, mqClientApiTimeoutMs: callTimeoutMs, namespace, admin, calls, nameServers, table, routes } = parts;
  const sending = resolveProducerOptions({ group: INNER_PRODUCER_GROUP, autoCreateTopic: false });
  const call = new AdminCall({ calls, nameServers, clock, namespace, absences: parts.absences });
  const store = new StoreReader(call);
  const reader = new QueueReader({ calls, table, routes, timeoutMs: callTimeoutMs });
  const refresh = (topic: string) => routes.refresh(topic);
  const settings = { clientId, clock, logger: parts.logger, callTimeoutMs, sendTimeoutMs: sending.sendMsgTimeoutMs, namespace };
  return new DeadLetters({ ...settings, admin, call, store, calls, table, refresh, reader, sender: parts.createSender(sending) });
}
