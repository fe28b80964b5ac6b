export { controllerMetrics, type ControllerStatus, type ReplicaSetStatus } from '../controller/index.js';
export { namesrvSettings, type NamesrvConfig } from './config.js';
export { NameServer, type NameServerFigures, type NameServerOptions } from './name-server.js';
