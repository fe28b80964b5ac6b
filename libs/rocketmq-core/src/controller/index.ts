export { controllerSettings } from './config.js';
export { Controller } from './controller.js';
export { controllerMetrics } from './metrics.js';
export type { ControllerStatus, ReplicaSetStatus } from './status.js';
