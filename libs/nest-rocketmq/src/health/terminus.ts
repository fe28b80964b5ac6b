import type { ModulesContainer } from '@nestjs/core';

interface HealthIndicatorService {
  check(key: string): object;
}

/**
 * Whether the installed Terminus shows the status `degraded`: versions 10 and 11 omit every status except `up` and `down`. The service is found by its name,
 * because the package is an optional peer. Call this when all providers of the application exist.
 */
export function showsDegraded(modules: ModulesContainer): boolean {
  const service = instanceNamed(modules, 'HealthIndicatorService');
  return isService(service) ? 'degraded' in service.check('rocketmq') : !isTerminus10(modules);
}

/** Terminus 10 counts every result as healthy, whatever its status. An indicator fails by throwing. */
export const isTerminus10 = (modules: ModulesContainer): boolean =>
  instanceNamed(modules, 'HealthCheckExecutor') !== undefined && instanceNamed(modules, 'HealthIndicatorService') === undefined;

/** Has the fields by which Terminus 10 recognizes its HealthCheckError. */
export const healthCheckError = (causes: object): Error =>
  Object.assign(new Error('RocketMQ is down'), { isHealthCheckError: true, causes });

const instanceNamed = (modules: ModulesContainer, wanted: string): unknown =>
  [...modules.values()].flatMap(({ providers }) => [...providers.values()]).find(({ name }) => name === wanted)?.instance;

const isService = (instance: unknown): instance is HealthIndicatorService =>
  typeof (instance as Partial<HealthIndicatorService> | null | undefined)?.check === 'function';
