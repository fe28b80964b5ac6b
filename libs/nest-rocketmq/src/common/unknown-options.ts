import { Logger } from '@nestjs/common';
import { nearestName } from 'rocketmq-core/internal/base';

/**
 * Warns of options that have no effect. The compiler does not report them in the result of a factory, or in values from a configuration file.
 * @param meant the right option for names that belong elsewhere, or to another library
 */
export function warnAboutUnknown(owner: string, options: object, known: readonly string[], meant: Readonly<Record<string, string>>): void {
  for (const name of Object.keys(options).filter((one) => !known.includes(one))) {
    const nearest = meant[name] ?? nearestName(name, known);
    new Logger(owner).warn(`ignoring the unknown option ${name}${nearest === undefined ? '' : ` (did you mean ${nearest}?)`}`);
  }
}
