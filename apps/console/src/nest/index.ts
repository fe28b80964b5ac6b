export {
  type ConsoleMountOptions,
  type RocketMQConsoleAsyncOptions,
  RocketMQConsoleModule,
  type RocketMQConsoleOptions,
} from './console.module.js';
export { LoopbackGuard } from './loopback.guard.js';
