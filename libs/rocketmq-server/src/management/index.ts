export type { Management, ManagementOptions } from '../monitoring/management-port.js';
export { controllerReadiness } from './controller-readiness.js';
export { openManagement } from './management.js';
