export { brokerProblem, type BrokerRuntime, buildBroker, type RunningConsole, STOP_TIMEOUT_MS } from './broker-service.js';
export { brokerAppSettings } from './broker-settings.js';
export { createInnerNamesrv, fileInStore, innerNamesrv, innerNamesrvConfig, withFallbacks } from './inner-namesrv.js';
export { externalIps, includesIp, ipsOf, isLoopbackIp, WILDCARDS } from './ip-addresses.js';
