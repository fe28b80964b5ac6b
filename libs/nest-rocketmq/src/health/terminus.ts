import type { ModulesContainer } from '@nestjs/core';

interface HealthIndicatorService {
  check(key: string): object;
}

/**
 * Whether the installed Terminus shows the status `degraded`: versions 10 and 11 omit every status except `up` and `down`. The service is found by its name,
 * because the package is an optional peer. Call this when all providers of the application exist.
 */
export function showsDegraded(modules: ModulesContainer): boolean {
  const providers = [...modules.values()].flatMap((module) => [...module.providers.values()]);
  const service: unknown = providers.find(({ name, instance }) => name === 'HealthIndicatorService' && isService(instance))?.instance;
  if (isService(service)) return 'degraded' in service.check('rocketmq');
  // Terminus 10 lacks that service. Without any Terminus, the caller reads the result itself.
  return !providers.some(({ name }) => name === 'HealthCheckExecutor');
}

const isService = (instance: unknown): instance is HealthIndicatorService =>
  typeof (instance as Partial<HealthIndicatorService> | null | undefined)?.check === 'function';
