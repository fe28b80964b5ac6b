export { type ConsoleHandler, createConsole } from './create-console.js';
export type { Mount } from './http/mount.js';
export type { MountedOutbox } from './mounted-outbox.js';
export type { ConsoleOptions, HandlerOptions } from './options.js';
export { DEFAULT_HOST, DEFAULT_PORT, type RunningConsole, startConsole, type StartOptions } from './start-console.js';
