import { createHash } from 'node:crypto';
import { type Context, Hono } from 'hono';
import { secureHeaders } from 'hono/secure-headers';
import { LOST_LINES_METRIC } from 'rocketmq-core/internal/service';
import { type ErrorBody, errorStatus } from '../../api/index.js';
import type { Access } from '../access/access.js';
import { failureOf } from '../api-error.js';
import type { ConsoleSettings } from '../options.js';
import { apiApp } from './api-app.js';
import type { ConsoleEnv, RequestContext } from './context.js';
import { assertAllowedHost } from './origin-checks.js';
import { servePageFile } from './page-files.js';

/** Behind a proxy that maps paths, only the browser knows the address that lacks its slash. */
const ADD_SLASH =
  "location.pathname.endsWith('/') || location.replace(location.origin + location.pathname + '/' + location.search + location.hash)";

/** The relative URLs of the page need the final slash. */
const lacksSlash = ({ req }: Pick<Context, 'req'>) => req.path === '/' && !new URL(req.url).pathname.endsWith('/');

const contentSecurityPolicy = {
  defaultSrc: ["'none'"],
  scriptSrc: [
    (context: Context) => (lacksSlash(context) ? `'sha256-${createHash('sha256').update(ADD_SLASH).digest('base64')}'` : "'self'"),
  ],
  // Ant Design inserts its styles at run time.
  styleSrc: ["'self'", "'unsafe-inline'"],
  imgSrc: ["'self'", 'data:'],
  connectSrc: ["'self'"],
  baseUri: ["'none'"],
  formAction: ["'none'"],
  frameAncestors: ["'none'"],
};

function lostLinesText(count: number): string {
  const { name, help } = LOST_LINES_METRIC;
  return `# HELP ${name} ${help}\n# TYPE ${name} counter\n${name} ${count}\n`;
}

/** The page and the API, behind the checks that every request passes. */
export function consoleApp(access: Access, settings: ConsoleSettings): Hono<ConsoleEnv> {
  const app = new Hono<ConsoleEnv>({
    getPath: (request, options) => new URL(request.url).pathname.slice(options?.env?.basePath?.replace(/\/$/, '').length) || '/',
  });
  // HSTS would bind the whole host, which belongs to the application.
  app.use(secureHeaders({ contentSecurityPolicy, xFrameOptions: 'DENY', strictTransportSecurity: false }));
  app.use(async (context: RequestContext, next) => {
    assertAllowedHost(context, settings.allowedHosts);
    // A liveness probe must pass without the cluster, because a restart of the console would not bring it back.
    if (context.req.path === '/' && context.req.query('liveness') !== undefined) return context.text('ok\n');
    await access.assertServing();
    return next();
  });
  app.route('/api', apiApp(access, settings));
  const { lostLines } = settings.logger;
  // The console's own program has no management port. An application that mounts the console looks after its own log.
  if (lostLines !== undefined) app.get('/metrics', (context) => context.text(lostLinesText(lostLines.count)));
  app.get('*', async (context) => {
    const { pathname, search } = new URL(context.req.url);
    if (lacksSlash(context)) {
      if (context.req.header('Accept')?.includes('text/html')) return context.html(`<!doctype html><script>${ADD_SLASH}</script>`);
      return context.redirect(`.${pathname.slice(pathname.lastIndexOf('/'))}/${search}`);
    }
    return servePageFile(context, settings.webRoot);
  });
  app.onError((error, context) => {
    const { method, path } = context.req;
    const failure = failureOf(error);
    if (failure.code === 'internal') settings.logger.log('error', 'request failed', { method, path, error: error.stack });
    const status = errorStatus[failure.code];
    return path.startsWith('/api/')
      ? context.json({ error: failure } satisfies ErrorBody, status)
      : context.text(`${failure.message}\n`, status);
  });
  return app;
}
