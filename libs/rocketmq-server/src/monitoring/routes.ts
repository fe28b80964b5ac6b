import { type IncomingMessage, STATUS_CODES } from 'node:http';
import type { Metric } from 'rocketmq-core/broker';
import { messageOf } from 'rocketmq-core/internal/base';
import { hostProblem } from './host-check.js';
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

/** @returns the text of the metrics, or undefined while the store is not open yet */
type Scrape = () => Promise<Buffer | undefined>;

interface Answer {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string | Buffer;
}

const JSON_TYPE = { 'Content-Type': 'application/json; charset=utf-8' };
const METRICS_TYPE = { 'Content-Type': 'text/plain; version=0.0.4; charset=utf-8' };

/** Whether the controller of a process takes part in fail-overs. */
function controllerHealth(controller: ControllerState) {
  if (controller === undefined) return { status: 'off' } as const;
  if (controller.problem !== undefined) return { status: 'down', reason: controller.problem } as const;
  return { status: 'ready', role: controller.role } as const;
}

const routes = new Map<string, (server: MonitoredServer, scrape: Scrape) => Answer | Promise<Answer>>([
  ['/healthz', (server) => healthAnswer(server.health())],
  ['/readyz', (server) => healthAnswer(server.readiness())],
  // Apart from `/readyz`: routes are served without a majority of the controllers, and the first of them must be ready before the second starts.
  ['/readyz/controller', (server) => healthAnswer(controllerHealth(server.controllerStatus()))],
  ['/metrics', async (_, scrape) => metricsAnswer(await scrape())],
]);

/** Never rejects. It uses no web framework, because Node's `Request` and `Response` alone add 10 MiB to each server. */
export async function answerTo(
  request: IncomingMessage,
  server: MonitoredServer,
  scrape: Scrape,
  options: ManagementOptions,
): Promise<Answer> {
  const { mayRead, logger } = options;
  const { method, url = '' } = request;
  const path = pathOf(url);
  if (path === undefined) return refusal(400, 'the request target is not a valid URL');
  const problem = hostProblem(path, request, options);
  if (problem !== undefined) return refusal(403, problem);
  try {
    if (mayRead !== undefined && !isAllowed(path, request, mayRead)) return { status: 401, headers: LOGIN_CHALLENGE, body: '' };
    const route = method === 'GET' || method === 'HEAD' ? routes.get(path) : undefined;
    return route === undefined ? refusal(404, `Cannot ${method} ${url}`) : await route(server, scrape);
  } catch (error) {
    logger.log('error', 'a request to the management address failed', { path, error: messageOf(error) });
    return refusal(500, 'Internal server error');
  }
}

/** Paths match in any case and with a final slash: the probes of installations may rely on that. A proxy sends a whole URL. */
function pathOf(target: string): string | undefined {
  const url = target.startsWith('/') ? `http://localhost${target}` : target;
  return URL.parse(url)
    ?.pathname.toLowerCase()
    .replace(/(?<=.)\/$/, '');
}

const metricsAnswer = (body: Buffer | undefined): Answer =>
  body === undefined ? refusal(503, 'the store is not open yet') : { status: 200, headers: METRICS_TYPE, body };

const json = (status: number, value: object): Answer => ({ status, headers: JSON_TYPE, body: JSON.stringify(value) });
const healthAnswer = (health: Health): Answer => json(['up', 'ok', 'ready'].includes(health.status) ? 200 : 503, health);
const refusal = (statusCode: number, message: string): Answer => json(statusCode, { message, error: STATUS_CODES[statusCode], statusCode });
