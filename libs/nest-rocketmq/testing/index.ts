export type { BrokerFaults } from './broker-faults.js';
export type { RehearsalTools } from './rehearsal-stage.js';
export { rehearse, type ModuleRehearsalOptions, type RehearsalOptions, type RehearsalReport } from './rehearse.js';
export { RocketMQTesting, type PublishedMessage, type RocketMQTestingOptions, type WaitOptions } from './rocketmq-testing.js';
export {
  RocketMQTestingModule,
  type RocketMQTestingModuleAsyncOptions,
  type RocketMQTestingModuleOptions,
  type RocketMQTestingOverrideOptions,
} from './rocketmq-testing.module.js';
