import type { IncomingMessage } from 'node:http';

/** Whether the user may read names and figures of the server. */
export type MayRead = (login: { readonly username: string; readonly password: string; readonly address: string }) => boolean;

/** The headers of the answer 401. */
export const LOGIN_CHALLENGE = { 'WWW-Authenticate': 'Basic realm="RocketMQ", charset="UTF-8"' } as const;

/** For load balancers and orchestrators, which do not log in. */
export const HEALTH_PATHS: ReadonlySet<string> = new Set(['/healthz', '/readyz', '/readyz/controller']);

/** Whether the request asks for the health, or names a permitted user by HTTP Basic. */
export function isAllowed(path: string, { headers, socket }: IncomingMessage, mayRead: MayRead): boolean {
  if (HEALTH_PATHS.has(path)) return true;
  const [, encoded] = /^Basic ([A-Za-z0-9+/=]+)$/i.exec(headers.authorization ?? '') ?? [];
  if (encoded === undefined) return false;
  const [, username, password] = /^([^:]*):(.*)$/s.exec(Buffer.from(encoded, 'base64').toString()) ?? [];
  return username !== undefined && password !== undefined && mayRead({ username, password, address: socket.remoteAddress ?? '' });
}
