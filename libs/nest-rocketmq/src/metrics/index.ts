export type { PrometheusClient } from './prometheus-instruments.js';
export { type RocketMQMetricsOptions } from './rocketmq.metrics.js';
export {
  RocketMQMetricsModule,
  type RocketMQMetricsModuleAsyncOptions,
  type RocketMQMetricsModuleExtras,
  type RocketMQMetricsModuleOptions,
} from './rocketmq-metrics.module.js';
