import { Hono } from 'hono';
import { compress } from 'hono/compress';
import type { Access } from '../access/access.js';
import { ApiError } from '../api-error.js';
import type { ConsoleSettings } from '../options.js';
import type { ClusterRoute } from '../routes/handlers.js';
import { handlers } from '../routes/table.js';
import type { ConsoleEnv, RequestContext } from './context.js';
import { DownloadQueue } from './download-queue.js';
import { assertSameOrigin } from './origin-checks.js';
import { readInput } from './read-input.js';
import { readToken, writeToken } from './session-cookie.js';

/** The input fields that name what a change affects. Others may hold passwords and message bodies. */
const loggedFields: readonly string[] = ['topic', 'group', 'to', 'dryRun', 'username', 'resource', 'address', 'name', 'messageId', 'ids'];

/** The exports, and the messages with their whole body, that are in memory at the same time. */
const EXPORTS_MAX = 2;
const BODIES_MAX = 4;

const addressOf = ({ env }: RequestContext): string => env.incoming.socket.remoteAddress ?? '';

/** The routes below `api/`. */
export function apiApp(access: Access, { allowedHosts, readOnly, logger, outboxes, clock }: ConsoleSettings): Hono<ConsoleEnv> {
  // Apart, so that exports do not delay a viewer who opens a message.
  const [csvFiles, bodies] = [new DownloadQueue(EXPORTS_MAX, clock), new DownloadQueue(BODIES_MAX, clock)];
  async function serve<R extends ClusterRoute>(context: RequestContext, route: R): Promise<Response> {
    const { view, username } = await access.viewerOf(readToken(context));
    const isChange = !route.startsWith('GET ');
    if (isChange && readOnly) throw new ApiError('read-only', 'the console is read-only');
    const input = await readInput(context, route);
    const run = () => view.run(() => handlers[route](input, view, outboxes));
    const isExport = route.endsWith('.csv');
    if (isChange || isExport) {
      const target = Object.fromEntries(Object.entries(input).filter(([field]) => loggedFields.includes(field)));
      logger.log('info', isExport ? 'export requested' : 'change requested', { route, target, username, address: addressOf(context) });
    }
    // These bypass the cache, which would keep the last result of each viewer.
    if (isExport || route === 'GET message')
      return (isExport ? csvFiles : bodies).run(context.env, async () => respond(context, await run()));
    if (!isChange) return respond(context, await view.cache.read(`${route} ${JSON.stringify(input)}`, run, () => 0));
    // A failed change may have reached some brokers.
    return respond(context, await run().finally(() => view.cache.clear()));
  }

  const app = new Hono<ConsoleEnv>();
  app.use(compress(), (context: RequestContext, next) => {
    context.header('Cache-Control', 'no-store');
    assertSameOrigin(context, allowedHosts);
    return next();
  });
  app.get('session', async (context) => respond(context, await access.sessionInfo(readToken(context))));
  app.post('session', async (context) => {
    const token = await access.login(await readInput(context, 'POST session'), addressOf(context));
    access.logout(readToken(context));
    writeToken(context, token);
    return respond(context, await access.sessionInfo(token));
  });
  app.delete('session', (context) => {
    access.logout(readToken(context));
    writeToken(context, '');
    return respond(context, undefined);
  });
  for (const route of Object.keys(handlers) as ClusterRoute[]) {
    const [method, path] = route.split(' ') as [string, string];
    app.on(method, path, (context) => serve(context, route));
  }
  app.all('*', ({ req }) => {
    throw new ApiError('not-found', `no API route matches ${req.method} ${req.path}`);
  });
  return app;
}

function respond(context: RequestContext, output: unknown): Response {
  if (output === undefined) return context.body(null, 204);
  if (Buffer.isBuffer(output))
    return context.body(output as Buffer<ArrayBuffer>, 200, {
      'Content-Type': 'text/csv; charset=utf-8',
      'Content-Disposition': 'attachment',
    });
  // As bytes, so that a response that waits for its reader is outside the heap.
  const json = Buffer.from(JSON.stringify(output));
  // The length lets `compress` skip small responses.
  return context.body(json, 200, { 'Content-Type': 'application/json', 'Content-Length': String(json.length) });
}
