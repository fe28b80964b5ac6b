export { ControllerStatus, NameServer, NameServerFigures, NameServerOptions, NamesrvConfig, ReplicaSetStatus } from './declarations.js';
