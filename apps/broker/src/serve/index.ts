// For the `rocketmq` command of rocketmq-console. Any release may change these names.
export { runMain } from 'rocketmq-server/internal/program';
export { runServe } from './serve-app.js';
