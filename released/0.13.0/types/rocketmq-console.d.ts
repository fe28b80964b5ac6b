export {
  ConsoleHandler,
  ConsoleOptions,
  HandlerOptions,
  Mount,
  RunningConsole,
  StartOptions,
  createConsole,
  startConsole,
} from './declarations.js';
