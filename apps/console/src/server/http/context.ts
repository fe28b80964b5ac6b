import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Context } from 'hono';

/** What a framework that mounts the console knows about a request. */
export interface Mount {
  /** The start of the request's path that leads to the console, such as `/admin/rocketmq`. Default: none. */
  readonly basePath?: string;
  /** The body, when a parser has consumed the request. */
  readonly body?: unknown;
}

export interface ConsoleEnv {
  readonly Bindings: Mount & { readonly incoming: IncomingMessage; readonly outgoing: ServerResponse };
}

export type RequestContext = Context<ConsoleEnv>;
