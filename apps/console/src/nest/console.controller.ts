import type { IncomingMessage, ServerResponse } from 'node:http';
import { All, type CanActivate, Controller, Inject, Req, Res, type Type, UseGuards, VERSION_NEUTRAL } from '@nestjs/common';
import type { AbstractHttpAdapter } from '@nestjs/core';
import type { ConsoleHandler } from '../server/index.js';

export const CONSOLE_HANDLER = Symbol('RocketMQ console');

export type Guard = CanActivate | Type<CanActivate>;

/** Express extends the objects of Node; Fastify wraps them. */
type PlatformRequest = (IncomingMessage | { readonly raw: IncomingMessage }) & {
  readonly params: { readonly consolePath?: readonly string[]; readonly '*'?: string; readonly 0?: string };
  readonly body?: unknown;
};
type PlatformResponse = ServerResponse | { readonly raw: ServerResponse; hijack(): void };

/** What precedes the wildcard, including a global prefix and the path of a RouterModule. */
function basePathOf(url: string, params: PlatformRequest['params']): string {
  const segments = url.replace(/\/?(?:\?.*)?$/s, '').split('/');
  const matched = (params.consolePath ?? (params['*'] ?? params[0])?.split('/') ?? []).filter((segment) => segment !== '');
  return segments.slice(0, segments.length - matched.length).join('/');
}

/** Express 5 requires a name for a wildcard, which Fastify and Express 4 (Nest 10) do not accept. Express has no version field, but 5 has removed `del`. */
const wildcardOf = (adapter: AbstractHttpAdapter): string =>
  adapter.getType() === 'fastify' || 'del' in adapter.getInstance<object>() ? '*' : '*consolePath';

/** On Fastify only the wildcard matches the final slash of the page. */
export function declareRoutes(controller: Type, adapter: AbstractHttpAdapter): void {
  const prototype = controller.prototype as { readonly serve: unknown };
  All(['', wildcardOf(adapter)])(prototype, 'serve', { value: prototype.serve });
}

/** A controller, because guards do not run for middleware. Each mount has a class, because Nest stores path and guards on the class. */
export function consoleController(path: string, guards: readonly Guard[], metadata: object): Type {
  @Controller({ path, version: VERSION_NEUTRAL })
  @UseGuards(...guards)
  class RocketMQConsoleController {
    constructor(@Inject(CONSOLE_HANDLER) private readonly handler: ConsoleHandler) {}

    serve(@Req() request: PlatformRequest, @Res() response: PlatformResponse): Promise<void> {
      const incoming = 'raw' in request ? request.raw : request;
      if ('raw' in response) response.hijack();
      const mount = { basePath: basePathOf(incoming.url ?? '', request.params), body: request.body };
      return this.handler.handle(incoming, 'raw' in response ? response.raw : response, mount);
    }
  }
  // A guard may read the class or the handler.
  for (const target of [RocketMQConsoleController, Reflect.get(RocketMQConsoleController.prototype, 'serve') as object])
    for (const key of Reflect.ownKeys(metadata)) Reflect.defineMetadata(key, Reflect.get(metadata, key), target);
  return RocketMQConsoleController;
}
