export type { NewUser } from '../auth/index.js';
export { checkBackup, type BackupOptions, type BackupProgress, type BackupSummary } from './backup/check-backup.js';
export { takeBackup, type TakeBackupOptions } from './backup/take-backup.js';
export { restoreBackup, type RestoreBackupOptions } from './restore-backup.js';
export { Broker, type BrokerHealth, type BrokerOptions } from './broker.js';
export type { BrokerConfig } from './config/broker-config.js';
export { createBroker, Replica, type ReplicaOptions } from './replicas/replica.js';
export type { ReplicationStatus } from './stats/replication-status.js';
export type { Metric, MetricSample } from './stats/metrics.js';
