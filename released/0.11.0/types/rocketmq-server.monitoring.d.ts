export { BrokerHost, Health, Management, ManagementOptions, MonitoredServer, openGateway, serveManagement } from './declarations.js';
