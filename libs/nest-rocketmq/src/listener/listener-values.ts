import { inspect } from 'node:util';
import { choiceOption, durationOption, InvalidInput, type LoadBalancing, switchOption } from 'rocketmq-core/client';
import type { BatchOptions, ConsumeFrom } from './listener-options.js';

/** The default time after which a consumer gives up on a call. */
export const CONSUME_TIMEOUT_MS = 15 * 60_000;

/** The consumer checks the range. */
const wholeNumber = (field: string, value: number): number => (typeof value === 'number' ? value : durationOption(field, value, 0, -1));

const onOrOff = (field: string, value: boolean): boolean => switchOption(field, value, false);

function batch(field: string, value: Partial<BatchOptions>): BatchOptions {
  if (value.size === undefined) throw new InvalidInput(field, `${field} is ${inspect(value)}, but must be { size }`);
  return { ...value, size: wholeNumber('batch.size', value.size) };
}

function consumeFrom(field: string, value: ConsumeFrom): ConsumeFrom {
  if (typeof value === 'string') return choiceOption<'last' | 'first'>(field, value, ['last', 'first']);
  // A configuration file has the time as text or as a number.
  const timestamp = new Date(value.timestamp);
  if (Number.isNaN(timestamp.getTime())) throw new InvalidInput(field, `${field} is ${inspect(value)}, but must be { timestamp: Date }`);
  return { timestamp };
}

const readers: Readonly<Record<string, (field: string, value: never) => unknown>> = {
  autoStart: onOrOff,
  batch,
  broadcasting: onOrOff,
  concurrency: wholeNumber,
  consumeFrom,
  consumeTimeoutMs: wholeNumber,
  handlerTimeoutMs: wholeNumber,
  invisibleTimeMs: wholeNumber,
  loadBalancing: (field, value: LoadBalancing) => choiceOption(field, value, ['queue', 'message']),
  maxReconsumeTimes: wholeNumber,
  orderBy: (field, value: 'queue' | 'key') => choiceOption(field, value, ['queue', 'key']),
};

/**
 * Reads an option of a listener, which may come from the environment or a file, where the compiler does not see it.
 * @returns undefined when the option is not set
 * @throws InvalidInput
 */
export function listenerValue(field: string, value: unknown): unknown {
  if (value === undefined || value === null || value === '') return undefined;
  const read = readers[field];
  return read === undefined ? value : read(field, value as never);
}
