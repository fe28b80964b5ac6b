export { Health, Management, ManagementOptions, MonitoredServer, serveManagement } from './declarations.js';
