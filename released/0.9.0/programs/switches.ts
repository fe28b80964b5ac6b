// An application reads a setting that is either a switch or a name from its environment.
import { parseSwitch } from 'rocketmq-core/client';

export function tracingOf(variable: string | undefined): boolean | string {
  return parseSwitch(variable) ?? false;
}
