// The reasons why a handler with one of Nest's decorators would get no messages, or other messages than its author expects.
import { inspect } from 'node:util';
import { asError } from '../../common/errors.js';
import { WILDCARD } from '../../common/heuristic-warnings.js';
import { mapPattern } from '../../sending/pattern.js';
import type { NestHandler } from './nest-handlers.js';

export function patternText(pattern: unknown): string {
  if (typeof pattern === 'string') return pattern;
  try {
    return typeof pattern === 'object' ? JSON.stringify(pattern) : inspect(pattern);
  } catch {
    return inspect(pattern);
  }
}

/** Why a pattern with its extras does not describe a listener. */
export function missingListenerReason(pattern: unknown): string {
  try {
    mapPattern(pattern);
    return 'the handler has no consumer group: add { group } to its extras, or set defaultGroup for the connection';
  } catch (error) {
    return asError(error).message;
  }
}

export function wildcardWarning(handler: string, pattern: unknown): string | undefined {
  if (typeof pattern !== 'string' || mapPattern(pattern).kind !== 'derived') return undefined;
  const effect = `${handler} receives only messages whose pattern is exactly ${pattern}`;
  if (pattern.startsWith('$share/')) return `${effect}: remove the prefix of the shared subscription, and add { group } to its extras`;
  return WILDCARD.test(pattern) ? `${effect}, because RocketMQ does not support wildcards: list the patterns in an array` : undefined;
}

/** Nest does not give a server the handlers that name another transport. After a change of the transport, nothing else runs them. */
export function otherTransportsWarning(
  handlers: readonly NestHandler[],
  transportId: unknown,
  expectsAllHandlers: boolean,
): string | undefined {
  const names = handlers.filter(({ transport }) => typeof transport === 'number' && transport !== transportId).map(({ name }) => name);
  if (!expectsAllHandlers || names.length === 0) return undefined;
  return `${names.join(', ')} will not consume from RocketMQ, because the decorator specifies another transport: remove the transport argument to consume from RocketMQ`;
}
