import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Context } from 'hono';
import type { Mount } from './mount.js';

export interface ConsoleEnv {
  readonly Bindings: Mount & { readonly incoming: IncomingMessage; readonly outgoing: ServerResponse };
}

export type RequestContext = Context<ConsoleEnv>;
