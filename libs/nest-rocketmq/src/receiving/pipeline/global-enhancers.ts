import { inspect } from 'node:util';
import type { ApplicationConfig } from '@nestjs/core';
import { parseSwitch } from 'rocketmq-core/internal/client';
import { ListenerConfigurationError } from '../../common/errors.js';
import type { DeclaredListener } from '../../listener/listener-options.js';

/** The methods of Nest's application config for each kind. It has instances of singletons, and wrappers of scoped enhancers. */
export const configMethods = {
  guards: { singletons: 'getGlobalGuards', scoped: 'getGlobalRequestGuards', add: 'addGlobalGuard' },
  interceptors: { singletons: 'getGlobalInterceptors', scoped: 'getGlobalRequestInterceptors', add: 'addGlobalInterceptor' },
  pipes: { singletons: 'getGlobalPipes', scoped: 'getGlobalRequestPipes', add: 'addGlobalPipe' },
  filters: { singletons: 'getGlobalFilters', scoped: 'getGlobalRequestFilters', add: 'addGlobalFilter' },
} as const satisfies Record<string, Record<string, keyof ApplicationConfig>>;

export type EnhancerKind = keyof typeof configMethods;

/** The kinds of global enhancers that apply to a listener. @throws ListenerConfigurationError */
export function globalKindsOf({ name, globalEnhancers }: DeclaredListener): readonly EnhancerKind[] {
  const chosen = parseSwitch(globalEnhancers);
  const all = Object.keys(configMethods) as EnhancerKind[];
  if (!chosen) return [];
  if (chosen === true) return all;
  if (Array.isArray(chosen) && chosen.every((kind: EnhancerKind) => all.includes(kind))) return all.filter((kind) => chosen.includes(kind));
  throw new ListenerConfigurationError(
    `${name}: globalEnhancers is ${inspect(chosen)}, but must be true, false or a list of ${all.join(', ')}`,
  );
}
