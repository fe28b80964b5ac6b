export * from './public.js';
export { BrokerHost } from './broker-host.js';
export { openGateway } from './open-gateway.js';
