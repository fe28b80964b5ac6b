import { Logger } from '@nestjs/common';
import { InvalidInput } from 'rocketmq-core/client';
import { nearestName } from 'rocketmq-core/internal/base';

const valueAt = (options: unknown, path: string): unknown =>
  path.split('.').reduce((holder, name): unknown => Reflect.get(Object(holder) as object, name), options);

/** A configuration has an empty text or null for a variable that is not set. */
const isSet = (value: unknown): boolean => (value ?? '') !== '';

/**
 * Refuses an option that is misspelled or misplaced. The compiler does not report it in the result of a factory, or in values from a configuration
 * file. Such an object may have fields for other code, so a name counts as a mistake only while the option that it resembles is missing.
 * @param meant the right option for names that belong elsewhere, or to another library
 * @returns the other unknown names
 * @throws InvalidInput
 */
export function refuseMistakenOptions(
  owner: string,
  options: object,
  known: readonly string[],
  meant: Readonly<Record<string, string>>,
): readonly string[] {
  const unknown = Object.keys(options).filter((name) => !known.includes(name));
  for (const name of unknown) {
    const right = meant[name] ?? nearestName(name, known);
    if (right !== undefined && isSet(Reflect.get(options, name)) && valueAt(options, right) === undefined)
      throw new InvalidInput(name, `${owner} has no option ${name}: use ${right}, or remove it`);
  }
  return unknown;
}

/** Refuses the mistaken options, and warns of the unrelated ones. @throws InvalidInput */
export function checkOptionNames(owner: string, options: object, known: readonly string[], meant: Readonly<Record<string, string>>): void {
  for (const name of refuseMistakenOptions(owner, options, known, meant)) new Logger(owner).warn(`ignoring the unknown option ${name}`);
}

/** For options among which an ignored one would do harm. @throws InvalidInput */
export function refuseUnknownOptions(
  owner: string,
  options: object,
  known: readonly string[],
  meant: Readonly<Record<string, string>>,
): void {
  const name = refuseMistakenOptions(owner, options, known, meant).find((one) => isSet(Reflect.get(options, one)));
  if (name !== undefined) throw new InvalidInput(name, `${owner} has no option ${name}, so remove it`);
}
