export { EmbeddedRocketMQ, EmbeddedRocketMQModule, EmbeddedRocketMQOptions } from './declarations.js';
