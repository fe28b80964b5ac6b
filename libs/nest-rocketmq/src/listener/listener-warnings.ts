import { isGeneratorFunction } from 'node:util/types';
import { Logger } from '@nestjs/common';
import { ListenerConfigurationError } from '../common/errors.js';
import { currentDelivery } from './delivery-scope.js';

/** Returns a function that logs each warning once. */
export function distinctWarnings(context: string): (text: string) => void {
  const logger = new Logger(context);
  const warned = new Set<string>();
  return (text) => {
    if (!warned.has(text)) logger.warn(text);
    warned.add(text);
  };
}

/** Returns a function that logs each warning once for each listener. The name of the listener becomes the subject of the text. */
export function listenerWarnings(context: string): (text: string) => void {
  const warn = distinctWarnings(context);
  return (text) => warn(`${currentDelivery()?.getListener() ?? 'the application'} ${text}`);
}

const GENERATOR = 'nest-rocketmq:generator';

/** Stores the fact as metadata, which the wrappers of the method inherit. */
export function markIfGenerator(method: object): void {
  if (isGeneratorFunction(method)) Reflect.defineMetadata(GENERATOR, true, method);
}

/** Calling a generator function runs none of its code, and nothing iterates over the result of a listener. */
export function refuseGenerator(name: string, method: object | undefined): void {
  if (typeof method !== 'function' || !(isGeneratorFunction(method) || Reflect.hasMetadata(GENERATOR, method))) return;
  throw new ListenerConfigurationError(
    `${name} is a generator, so its body would never run: make it an async method, or return an Observable`,
  );
}
