import { STATUS_CODES } from 'node:http';
import type { HttpBindings } from '@hono/node-server';
import { type Context, Hono } from 'hono';
import type { Metric } from 'rocketmq-core/broker';
import { isAllowed, LOGIN_CHALLENGE } from './login.js';
import type { ManagementOptions } from './management-port.js';

/** The body of a health answer. The name server says `ok` and `ready` where the broker says `up`. */
export interface Health {
  readonly status: 'up' | 'ok' | 'ready' | 'starting' | 'stopping' | 'down' | 'off';
}

type ControllerState = { readonly role: string; readonly problem: string | undefined } | undefined;

/** What the management address shows of a server. */
export interface MonitoredServer {
  health(): Health;
  readiness(): Health;
  /** @returns undefined when the process runs no controller */
  controllerStatus(): ControllerState;
  /** @returns undefined while the store is not open yet */
  metrics(): Promise<readonly Metric[] | undefined>;
}

const JSON_TYPE = { 'Content-Type': 'application/json; charset=utf-8' };
const METRICS_TYPE = { 'Content-Type': 'text/plain; version=0.0.4; charset=utf-8' };

/** Whether the controller of a process takes part in fail-overs. */
export function controllerHealth(controller: ControllerState) {
  if (controller === undefined) return { status: 'off' } as const;
  if (controller.problem !== undefined) return { status: 'down', reason: controller.problem } as const;
  return { status: 'ready', role: controller.role } as const;
}

export function managementRoutes(server: MonitoredServer, { mayRead, logger }: ManagementOptions): Hono<{ Bindings: HttpBindings }> {
  // Paths match in any case and with a final slash: the probes of installations may rely on that.
  const getPath = ({ url }: Request) => new URL(url).pathname.toLowerCase().replace(/(?<=.)\/$/, '');
  const app = new Hono<{ Bindings: HttpBindings }>({ getPath });
  if (mayRead !== undefined) {
    app.use(async (context, next) =>
      isAllowed(context.req.path, context.env.incoming, mayRead) ? next() : context.body(null, 401, LOGIN_CHALLENGE),
    );
  }
  app.get('/healthz', (context) => answer(context, server.health()));
  app.get('/readyz', (context) => answer(context, server.readiness()));
  // Apart from `/readyz`: routes are served without a majority of the controllers, and the first of them must be ready before the second starts.
  app.get('/readyz/controller', (context) => answer(context, controllerHealth(server.controllerStatus())));
  app.get('/metrics', async (context) => {
    const metrics = await server.metrics();
    if (metrics === undefined) return refuse(context, 503, 'the store is not open yet');
    // Loaded on demand, so that the start does not wait for prom-client.
    const { metricsText } = await import('./metrics-text.js');
    return context.body(await metricsText(metrics), 200, METRICS_TYPE);
  });
  app.notFound((context) => refuse(context, 404, `Cannot ${context.req.method} ${context.env.incoming.url}`));
  app.onError((error, context) => {
    logger.log('error', 'a request to the management address failed', { path: context.req.path, error: error.message });
    return refuse(context, 500, 'Internal server error');
  });
  return app;
}

const answer = (context: Context, health: Health): Response =>
  context.json(health, ['up', 'ok', 'ready'].includes(health.status) ? 200 : 503, JSON_TYPE);

const refuse = (context: Context, statusCode: 404 | 500 | 503, message: string): Response =>
  context.json({ message, error: STATUS_CODES[statusCode], statusCode }, statusCode, JSON_TYPE);
