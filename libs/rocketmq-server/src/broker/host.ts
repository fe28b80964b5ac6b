import type { Service } from 'rocketmq-core/internal/service';
import type { BrokerHost, MonitoredServer } from '../monitoring/index.js';

/** The broker in this process, or the supervisor of child processes. */
export interface Host extends MonitoredServer, Service, Pick<BrokerHost, 'address' | 'grpcEndpoint' | 'mayRead' | 'openGateway'> {
  /** Describes the child processes for the log. */
  readonly processes?: readonly object[];
}
