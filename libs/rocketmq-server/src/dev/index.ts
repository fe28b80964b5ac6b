export type { DevOptions } from './dev-cluster.js';
export { runDev } from './run-dev.js';
