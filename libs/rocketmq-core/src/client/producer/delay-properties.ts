import { inspect } from 'node:util';
import { PropertyName } from '../../protocol/index.js';
import { InvalidInput } from '../errors.js';
import type { OutgoingMessage } from '../message-types.js';

type Delay = Pick<OutgoingMessage, 'delayTimeLevel' | 'delaySec' | 'delayMs' | 'deliverAt'>;

const delayKinds = [
  {
    field: 'delayTimeLevel',
    property: PropertyName.DELAY,
    textOf: ({ delayTimeLevel }: Delay) => wholeText('delayTimeLevel', delayTimeLevel, 0),
  },
  { field: 'delaySec', property: PropertyName.TIMER_DELAY_SEC, textOf: ({ delaySec }: Delay) => wholeText('delaySec', delaySec, 0) },
  { field: 'delayMs', property: PropertyName.TIMER_DELAY_MS, textOf: ({ delayMs }: Delay) => wholeText('delayMs', delayMs, 0) },
  {
    field: 'deliverAt',
    property: PropertyName.TIMER_DELIVER_MS,
    textOf: ({ deliverAt }: Delay) => wholeText('deliverAt', deliverAt instanceof Date ? deliverAt.getTime() : deliverAt, 1),
  },
] as const;

/**
 * The property that delays the delivery of a message; undefined when the message has no delay.
 * @throws InvalidInput when the message has two delays, or when a delay is not a whole number
 */
export function delayProperty(message: Delay): readonly [name: string, value: string] | undefined {
  // Runs for every message, and few are delayed: creates no list.
  let found: (typeof delayKinds)[number] | undefined;
  for (const kind of delayKinds) {
    const value = message[kind.field];
    // As in Java, level 0 means no delay.
    if (value === undefined || (value === 0 && kind.field === 'delayTimeLevel')) continue;
    if (found !== undefined)
      throw new InvalidInput(kind.field, `a message can be delayed by ${found.field} or by ${kind.field}, not by both`);
    found = kind;
  }
  return found && [found.property, found.textOf(message)];
}

export function wholeText(field: string, value: number | undefined, min: number): string {
  if (value === undefined || !Number.isSafeInteger(value) || value < min)
    throw new InvalidInput(field, `${field} is ${inspect(value)}, but must be a whole number of at least ${min}`);
  return String(value);
}
