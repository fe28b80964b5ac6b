import { inspect } from 'node:util';
import { Logger } from '@nestjs/common';

interface Rule<Fallback> {
  readonly fallback: Fallback;
  /** Default 1. */
  readonly min?: number;
  /** The effect of a number below `min`, if a program may rely on it. Such a number is then kept. */
  readonly belowMin?: string;
}

/** Reads a number or its text. Unlike `durationOption`, it only warns of a wrong value, because released programs start with such values. */
export function numberOption<Fallback>(owner: string, field: string, given: number | undefined, rule: Rule<Fallback>): number | Fallback {
  const { fallback, min = 1, belowMin } = rule;
  if (String(given ?? '').trim() === '') return fallback;
  const value = Number(String(given));
  if (value >= min) return value;
  const effect = Number.isNaN(value) ? undefined : belowMin;
  new Logger(owner).warn(
    `${field} is ${inspect(given)}, so ${effect ?? 'its default is used'}: set a number of at least ${min} or omit it`,
  );
  return effect === undefined ? fallback : value;
}
