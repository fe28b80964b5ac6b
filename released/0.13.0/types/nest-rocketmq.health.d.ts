export {
  RocketMQHealth,
  RocketMQHealthIndicator,
  RocketMQHealthModule,
  RocketMQHealthModuleExtras,
  RocketMQHealthModuleOptions,
  RocketMQHealthOptions,
} from './declarations.js';
