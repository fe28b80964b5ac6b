import { ServiceUnavailableException } from '@nestjs/common';
import { controllerHealth } from '../monitoring/routes.js';

/**
 * The answer of `/readyz/controller`, for a Nest controller.
 * @param status undefined when the process runs no controller
 * @throws ServiceUnavailableException unless the controller takes part in fail-overs
 */
export function controllerReadiness(status: { readonly role: string; readonly problem: string | undefined } | undefined): {
  status: string;
  role: string;
} {
  const health = controllerHealth(status);
  if (health.status !== 'ready') throw new ServiceUnavailableException(health);
  return health;
}
