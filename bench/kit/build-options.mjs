import { readFileSync } from 'node:fs';
import { join } from 'node:path';

/** @returns the options that RocketMQModule needs in a built clone to behave as today's code does */
export function optionsForBuild(clone) {
  const { version } = JSON.parse(readFileSync(join(clone, 'package.json'), 'utf8'));
  return version === '0.11.0' ? { defaults: '0.6' } : {};
}
