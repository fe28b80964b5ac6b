export {
  Measured,
  PrometheusClient,
  RocketMQMetrics,
  RocketMQMetricsModule,
  RocketMQMetricsModuleAsyncOptions,
  RocketMQMetricsModuleExtras,
  RocketMQMetricsModuleOptions,
  RocketMQMetricsOptions,
} from './declarations.js';
