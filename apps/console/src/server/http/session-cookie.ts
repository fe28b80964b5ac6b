import { getCookie, setCookie } from 'hono/cookie';
import type { RequestContext } from './context.js';

/** Cookies ignore ports, so two consoles on one host need different names. */
const nameOf = ({ req }: RequestContext): string => `rocketmq-console${new URL(req.url).port}`;

/** Empty without a session. */
export const readToken = (context: RequestContext): string => getCookie(context, nameOf(context)) ?? '';

/** An empty token deletes the cookie. */
export function writeToken(context: RequestContext, token: string): void {
  setCookie(context, nameOf(context), token, {
    // The browser then takes the folder of the request (RFC 6265, 5.1.4), which is also right behind a proxy that rewrites paths.
    path: undefined,
    httpOnly: true,
    sameSite: 'Strict',
    secure: (context.req.header('Origin') ?? context.req.url).startsWith('https:'),
    maxAge: token === '' ? 0 : undefined,
  });
}
