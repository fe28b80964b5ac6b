import type { IncomingMessage, ServerResponse } from 'node:http';

/** Whether the user may read names and figures of the server. */
export type MayRead = (login: { readonly username: string; readonly password: string; readonly address: string }) => boolean;

/** For load balancers and orchestrators, which do not log in. */
const open: ReadonlySet<string> = new Set(['/healthz', '/readyz', '/readyz/controller']);

/** Asks for a user by HTTP Basic, except for the health. */
export function loginRequired(mayRead: MayRead) {
  return (request: IncomingMessage & { readonly path: string }, response: ServerResponse, next: () => void): void => {
    if (open.has(request.path) || isAllowed(request, mayRead)) return next();
    response.writeHead(401, { 'WWW-Authenticate': 'Basic realm="RocketMQ", charset="UTF-8"' }).end();
  };
}

function isAllowed({ headers, socket }: IncomingMessage, mayRead: MayRead): boolean {
  const [, encoded] = /^Basic ([A-Za-z0-9+/=]+)$/i.exec(headers.authorization ?? '') ?? [];
  if (encoded === undefined) return false;
  const [, username, password] = /^([^:]*):(.*)$/s.exec(Buffer.from(encoded, 'base64').toString()) ?? [];
  return username !== undefined && password !== undefined && mayRead({ username, password, address: socket.remoteAddress ?? '' });
}
