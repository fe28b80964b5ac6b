import { once } from 'node:events';
import { createServer } from 'node:http';
import { type AddressInfo, isIPv6 } from 'node:net';
import { InvalidInput, OperationFailed } from 'rocketmq-core/client';
import { detached } from 'rocketmq-core/internal/runtime';
import { isLoopback } from 'rocketmq-core/internal/remoting';
import { switchOption } from 'rocketmq-core/internal/client';
import { createConsole } from './create-console.js';
import type { ConsoleOptions } from './options.js';

export const DEFAULT_HOST = '127.0.0.1';
export const DEFAULT_PORT = 8082;
const CONNECTIONS_MAX = 1024;
const REQUEST_TIMEOUT_MS = 30_000;

export interface StartOptions extends ConsoleOptions {
  /** Default 127.0.0.1. On any address but loopback, viewers must log in as users of the cluster. */
  readonly host?: string;
  /** Default 8082; 0 takes a free port. */
  readonly port?: number;
  /** Serves on any address as on loopback; default false. */
  readonly allowAnonymous?: boolean;
  /** For `rocketmq serve`, which knows that its broker requires a login. The console then need not find that out with an anonymous request. @internal */
  readonly requiresLogin?: boolean;
}

export interface RunningConsole {
  /** The address of the page, with a final slash. */
  readonly url: string;
  /** Closes the port and the console. Idempotent. */
  close(): Promise<void>;
}

/** Serves the console on a port. @throws InvalidInput; OperationFailed when the port cannot be opened */
export async function startConsole(given: StartOptions): Promise<RunningConsole> {
  const { host = DEFAULT_HOST, port = DEFAULT_PORT, allowAnonymous, requiresLogin = false, ...options } = given;
  if (!Number.isInteger(port) || port < 0 || port > 65_535) throw new InvalidInput('port', 'port must be an integer from 0 to 65535');
  if (host === '') throw new InvalidInput('host', 'host must not be empty');
  const isTrusted = switchOption('allowAnonymous', allowAnonymous, false) || isLoopback(host);
  const handler = createConsole({ ...options, guarded: isTrusted && !requiresLogin });
  const server = createServer({ requestTimeout: REQUEST_TIMEOUT_MS }, (request, response) => void handler.handle(request, response));
  server.maxConnections = CONNECTIONS_MAX;
  await detached(() => once(server.listen(port, host), 'listening')).catch(async (cause: Error) => {
    await handler.close();
    throw new OperationFailed('io', `failed to start the console: ${cause.message}. Choose a different host or port`, { cause });
  });
  server.on('error', ({ message }) => options.logger?.log('error', 'failed to accept a connection', { error: message }));
  handler.start();
  return {
    url: urlOf(server.address() as AddressInfo),
    async close() {
      const closed = new Promise((resolve) => server.close(resolve));
      await handler.close();
      server.closeAllConnections();
      await closed;
    },
  };
}

function urlOf({ address, port }: AddressInfo): string {
  // Browsers do not open the wildcard addresses.
  if (address === '0.0.0.0' || address === '::') return `http://localhost:${port}/`;
  return `http://${isIPv6(address) ? `[${address}]` : address}:${port}/`;
}
