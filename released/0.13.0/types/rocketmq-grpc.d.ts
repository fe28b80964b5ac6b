export { Gateway, GatewayOptions } from './declarations.js';
