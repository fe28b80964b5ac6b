import { Inject } from '@nestjs/common';
import { connectionToken, deadLettersToken, registryToken, serverToken, templateToken } from '../../rocketmq.tokens.js';

/** Injects the RocketMQTemplate of the named connection, or of the default connection if you omit the name. */
export const InjectRocketMQTemplate = (connection?: string): ParameterDecorator & PropertyDecorator => Inject(templateToken(connection));

/** Injects the RocketMQConnection with this name, or the default connection if you omit the name. */
export const InjectRocketMQConnection = (connection?: string): ParameterDecorator & PropertyDecorator =>
  Inject(connectionToken(connection));

/** Injects the RocketMQServer of the named connection, or of the default connection if you omit the name. */
export const InjectRocketMQServer = (connection?: string): ParameterDecorator & PropertyDecorator => Inject(serverToken(connection));

/** Injects the RocketMQDeadLetters of the named connection, or of the default connection if you omit the name. */
export const InjectRocketMQDeadLetters = (connection?: string): ParameterDecorator & PropertyDecorator =>
  Inject(deadLettersToken(connection));

/** Injects the RocketMQListenerRegistry of the named connection, or of the default connection if you omit the name. */
export const InjectRocketMQRegistry = (connection?: string): ParameterDecorator & PropertyDecorator => Inject(registryToken(connection));
