import { Logger } from '@nestjs/common';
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
