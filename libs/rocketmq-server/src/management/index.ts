export { controllerReadiness } from './controller-readiness.js';
export { openManagement, type Management, type ManagementOptions } from './management.js';
