import type { IncomingMessage, ServerResponse } from 'node:http';
import { All, type CanActivate, Controller, Inject, Req, Res, type Type, UseGuards, VERSION_NEUTRAL } from '@nestjs/common';
import type { ConsoleHandler } from '../server/index.js';

export const CONSOLE_HANDLER = Symbol('RocketMQ console');

export type Guard = CanActivate | Type<CanActivate>;

/** Express extends the objects of Node; Fastify wraps them. */
type PlatformRequest = (IncomingMessage | { readonly raw: IncomingMessage }) & {
  readonly params: Readonly<Record<string, string | undefined>>;
  readonly body?: unknown;
};
type PlatformResponse = ServerResponse | { readonly raw: ServerResponse; hijack(): void };

/** Express and Fastify share no syntax for wildcards. No path of the console has more than three segments. */
const segments = ['segment1', 'segment2', 'segment3'];
const paths = ['', ':segment1', ':segment1/:segment2', ':segment1/:segment2/:segment3'];

/** What precedes the matched segments, including a global prefix and the path of a RouterModule. */
function basePathOf(url: string, params: PlatformRequest['params']): string {
  const parts = url.replace(/\/?(?:\?.*)?$/s, '').split('/');
  return parts.slice(0, parts.length - segments.filter((name) => params[name]).length).join('/');
}

/** A controller, because guards do not run for middleware. Each mount has a class, because Nest stores path and guards on the class. */
export function consoleController(path: string, guards: readonly Guard[]): Type {
  @Controller({ path, version: VERSION_NEUTRAL })
  @UseGuards(...guards)
  class RocketMQConsoleController {
    constructor(@Inject(CONSOLE_HANDLER) private readonly handler: ConsoleHandler) {}

    @All(paths)
    serve(@Req() request: PlatformRequest, @Res() response: PlatformResponse): Promise<void> {
      const incoming = 'raw' in request ? request.raw : request;
      if ('raw' in response) response.hijack();
      const mount = { basePath: basePathOf(incoming.url ?? '', request.params), body: request.body };
      return this.handler.handle(incoming, 'raw' in response ? response.raw : response, mount);
    }
  }
  return RocketMQConsoleController;
}
