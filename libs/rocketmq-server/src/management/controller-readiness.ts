import { ServiceUnavailableException } from '@nestjs/common';

/**
 * The answer of `/readyz/controller`.
 * @param status undefined when the process runs no controller
 * @throws ServiceUnavailableException unless the controller takes part in fail-overs
 */
export function controllerReadiness(status: { readonly role: string; readonly problem: string | undefined } | undefined) {
  if (status === undefined) throw new ServiceUnavailableException({ status: 'off' });
  if (status.problem !== undefined) throw new ServiceUnavailableException({ status: 'down', reason: status.problem });
  return { status: 'ready', role: status.role };
}
