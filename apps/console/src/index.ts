export {
  type ConsoleHandler,
  type ConsoleOptions,
  createConsole,
  type HandlerOptions,
  type Mount,
  type RunningConsole,
  startConsole,
  type StartOptions,
} from './server/index.js';
