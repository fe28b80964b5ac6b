import type { IncomingMessage } from 'node:http';
import { isIP } from 'node:net';
import { isLoopback } from 'rocketmq-core/internal/remoting';
import { HEALTH_PATHS } from './login.js';
import type { ManagementOptions } from './management-port.js';

/**
 * A port on loopback asks for no login, so a web page could read it through a name of its own that resolves to this machine (DNS rebinding).
 * Over HTTPS, the browser refuses such a name itself.
 * @returns why the request is refused, or undefined
 */
export function hostProblem(path: string, { headers }: IncomingMessage, options: ManagementOptions): string | undefined {
  const { managementAddress, managementAllowedHosts = '', certificate } = options;
  if (!isLoopback(managementAddress) || certificate !== undefined || HEALTH_PATHS.has(path)) return undefined;
  // Browsers always send the header.
  const host = (headers.host ?? 'localhost').toLowerCase();
  const name = host.replace(/:\d*$/, '');
  const allowed = ['localhost', ...managementAllowedHosts.toLowerCase().split(/[\s,]+/)];
  if (allowed.includes(name) || allowed.includes(host) || isIP(name.replace(/^\[(.*)\]$/, '$1')) !== 0) return undefined;
  return `the host ${name} is not allowed: use localhost or an IP address, or add the name to managementAllowedHosts`;
}
