export {
  ConsoleMountOptions,
  LoopbackGuard,
  RocketMQConsoleAsyncOptions,
  RocketMQConsoleModule,
  RocketMQConsoleOptions,
} from './declarations.js';
