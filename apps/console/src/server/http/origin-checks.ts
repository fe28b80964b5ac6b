import { isIP } from 'node:net';
import { ApiError } from '../api-error.js';
import type { RequestContext } from './context.js';

const CHANGE_HEADER = 'X-RocketMQ-Console';

/** Prevents DNS rebinding, which needs a name that the attacker controls. */
export function assertAllowedHost({ req }: RequestContext, allowedHosts: readonly string[]): void {
  const { host, hostname } = new URL(req.url);
  const isLocalOrIp = hostname === 'localhost' || isIP(hostname.replace(/^\[|\]$/g, '')) !== 0;
  if (isLocalOrIp || allowedHosts.includes(hostname) || allowedHosts.includes(host)) return;
  const remedy = `add allowedHosts: ['${hostname}'] to the console's options, or --allowedHosts ${hostname} to the program`;
  throw new ApiError('host-not-allowed', `The host ${hostname} is not allowed. If it is yours, ${remedy}.`);
}

/** Also checks reads, because the application that mounts the console may allow CORS. */
export function assertSameOrigin({ req }: RequestContext, allowedHosts: readonly string[]): void {
  const origin = req.header('Origin');
  // A reverse proxy may have replaced Host.
  const ownHosts = [new URL(req.url).host, ...allowedHosts];
  if (origin !== undefined && !(URL.canParse(origin) && ownHosts.includes(new URL(origin).host))) {
    throw new ApiError('cross-site', `the origin ${origin} is neither this host nor in allowedHosts`);
  }
  if (!['same-origin', 'none'].includes(req.header('Sec-Fetch-Site') ?? 'none')) {
    throw new ApiError('cross-site', 'the request comes from a page of another origin');
  }
  if (!['GET', 'HEAD'].includes(req.method) && req.header(CHANGE_HEADER) !== '1') {
    throw new ApiError('cross-site', `a change needs the header ${CHANGE_HEADER}: 1`);
  }
}
