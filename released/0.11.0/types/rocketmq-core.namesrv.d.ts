export {
  ControllerStatus,
  NameServer,
  NameServerFigures,
  NameServerOptions,
  NamesrvConfig,
  ReplicaSetStatus,
  controllerMetrics,
  namesrvSettings,
} from './declarations.js';
