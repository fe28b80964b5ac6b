export type { Management, ManagementOptions } from './management-port.js';
export type { Health, MonitoredServer } from './routes.js';
export { serveManagement } from './serve-management.js';
