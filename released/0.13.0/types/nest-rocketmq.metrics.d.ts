export {
  PrometheusClient,
  RocketMQMetricsModule,
  RocketMQMetricsModuleAsyncOptions,
  RocketMQMetricsModuleExtras,
  RocketMQMetricsModuleOptions,
  RocketMQMetricsOptions,
} from './declarations.js';
