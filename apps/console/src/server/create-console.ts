import type { IncomingMessage, ServerResponse } from 'node:http';
import { getRequestListener } from '@hono/node-server';
import { Access } from './access/access.js';
import { consoleApp } from './http/console-app.js';
import type { Mount } from './http/mount.js';
import { type HandlerOptions, resolveOptions } from './options.js';
import { sampleLoop } from './sample-loop.js';

export interface ConsoleHandler {
  /** Serves one request for the page or the API. Never rejects. */
  handle(request: IncomingMessage, response: ServerResponse, mount?: Mount): Promise<void>;
  /** Begins to record rates and lags before the first request does. */
  start(): void;
  /** Stops resends after their current message and closes the connections to the cluster. Idempotent. */
  close(): Promise<void>;
}

/** The console as a request handler for any Node server. The cluster may start later. @throws InvalidInput */
export function createConsole(options: HandlerOptions): ConsoleHandler {
  const settings = resolveOptions(options);
  const access = new Access(settings);
  const app = consoleApp(access, settings);
  const sampling = sampleLoop(access, settings);
  return {
    handle(incoming, outgoing, mount) {
      sampling.start();
      // By default the adapter replaces Request and Response for the whole process.
      const listener = getRequestListener((request) => app.fetch(request, { ...mount, incoming, outgoing }), {
        overrideGlobalObjects: false,
      });
      return listener(incoming, outgoing);
    },
    start: () => sampling.start(),
    async close() {
      await Promise.all([sampling.stop(), access.close()]);
    },
  };
}
