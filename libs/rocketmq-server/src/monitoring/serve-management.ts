import { once } from 'node:events';
import { createServer } from 'node:http';
import { createServer as createHttpsServer } from 'node:https';
import { type AddressInfo, isIPv6, type Socket } from 'node:net';
import { httpsOptionsOf, type Management, type ManagementOptions, openPort } from './management-port.js';
import { answerTo, type MonitoredServer } from './routes.js';
import { Scrapes } from './scrapes.js';

const LOOPBACK_OF_WILDCARD: ReadonlyMap<string, string> = new Map([
  ['0.0.0.0', '127.0.0.1'],
  ['::', '::1'],
]);

/**
 * Serves `/healthz`, `/readyz`, `/readyz/controller` and `/metrics` of a server.
 * @throws Error that names the setting when the port cannot be opened
 */
export async function serveManagement(monitored: MonitoredServer, options: ManagementOptions): Promise<Management> {
  const { managementAddress, certificate, logger } = options;
  const httpsOptions = httpsOptionsOf(options);
  const secure = httpsOptions && createHttpsServer(httpsOptions);
  const server = secure ?? createServer();
  const scrapes = new Scrapes(() => monitored.metrics(), logger);
  server.on('request', (request, response) => {
    void answerTo(request, monitored, () => scrapes.textFor(response), options).then(({ status, headers, body }) =>
      response.writeHead(status, { ...headers, 'Content-Length': Buffer.byteLength(body) }).end(body),
    );
  });
  // `closeAllConnections` would miss those that are still in their TLS handshake.
  const sockets = new Set<Socket>();
  server.on('connection', (socket: Socket) => sockets.add(socket.on('close', () => sockets.delete(socket))));
  const url = await openPort(async (port) => {
    await once(server.listen(port, managementAddress), 'listening');
    return urlOf(secure ? 'https' : 'http', server.address() as AddressInfo);
  }, options);
  server.on('error', ({ message }) => logger.log('error', 'failed to accept a connection', { error: message }));
  if (secure) certificate?.start(secure);
  return {
    url,
    async close() {
      await certificate?.stop();
      const closed = new Promise((resolve) => server.close(resolve));
      for (const socket of sockets) socket.destroy();
      await closed;
    },
  };
}

function urlOf(scheme: string, { address, port }: AddressInfo): string {
  const host = LOOPBACK_OF_WILDCARD.get(address) ?? address;
  return `${scheme}://${isIPv6(host) ? `[${host}]` : host}:${port}`;
}
