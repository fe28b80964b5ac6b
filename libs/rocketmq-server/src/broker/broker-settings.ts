import { brokerSettings } from 'rocketmq-core/internal/broker';
import { bool, int, type SettingsOf } from 'rocketmq-core/internal/base';
import { grpcSettings, managementSettings } from 'rocketmq-core/internal/service';
import { innerNamesrvSettings } from './inner-namesrv.js';
import { migrationSettings } from './migrated-users.js';

const MANAGEMENT_PORT = 10_915;
export const BROKER_PROCESSES_MAX = 32;

const processSettings = {
  brokerProcesses: int(
    1,
    'Number of brokers that this command runs, each in a child process with its own store. Apache RocketMQ does not have this setting.',
    {
      min: 1,
      max: BROKER_PROCESSES_MAX,
    },
  ),
  grpcProcess: bool(false, 'Whether the gRPC gateway runs in a separate child process. Apache RocketMQ does not have this setting.'),
  brokerAddDelay: int(
    45_000,
    'How long to wait after startup before creating the topics of the cluster on a broker that was added by raising brokerProcesses. If it is -1, they are not created. Apache RocketMQ does not have this setting.',
    { unit: 'ms', min: -1, max: 86_400_000 },
  ),
} as const;

/** Every key of broker.conf, of the environment and of the command line. */
export const brokerAppSettings = {
  ...brokerSettings,
  ...managementSettings(MANAGEMENT_PORT),
  ...migrationSettings,
  ...innerNamesrvSettings,
  ...grpcSettings,
  ...processSettings,
};
export type BrokerAppSettings = SettingsOf<typeof brokerAppSettings>;
