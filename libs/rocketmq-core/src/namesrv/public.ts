export type { ControllerStatus, ReplicaSetStatus } from '../controller/index.js';
export type { NamesrvConfig } from './config.js';
export { NameServer, type NameServerFigures, type NameServerOptions } from './name-server.js';
