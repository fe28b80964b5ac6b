import type { Service } from 'rocketmq-core/internal/service';
import type { MonitoredServer } from 'rocketmq-server/monitoring';
import type { BrokerHost } from 'rocketmq-server/internal/monitoring';

/** The broker in this process, or the supervisor of child processes. */
export interface Host extends MonitoredServer, Service, Pick<BrokerHost, 'address' | 'grpcEndpoint' | 'mayRead' | 'openGateway'> {
  /** Describes the child processes for the log. */
  readonly processes?: readonly object[];
}
