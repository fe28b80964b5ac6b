export type { NewUser } from '../auth/index.js';
export { Broker, type BrokerHealth, type BrokerOptions } from './broker.js';
export { brokerSettings as replicaSettings, type BrokerConfig as ReplicaConfig } from './config/broker-config.js';
export { singleBrokerSettings as brokerSettings, type SingleBrokerConfig as BrokerConfig } from './config/single-broker-config.js';
export { createBroker, Replica, type ReplicaOptions } from './replicas/replica.js';
export type { ReplicationStatus } from './stats/replication-status.js';
export type { Metric, MetricSample } from './stats/metrics.js';
