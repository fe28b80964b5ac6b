export type { Management, ManagementOptions } from '../monitoring/management-port.js';
export { openManagement } from './management.js';
