import { createServer, type Server, type Socket } from 'node:net';
import { OperationFailed } from '../../base/index.js';
import { type Clock, detached } from '../../runtime/index.js';
import type { ByteStream } from '../byte-stream.js';
import type { Endpoint } from './dial.js';
import { streamOf } from './socket-stream.js';
import type { TlsServer } from './tls-server.js';

export interface Listener extends Endpoint {
  /** Accepts no further connections. Open ones stay open. */
  close(): Promise<void>;
}

export interface ListenOptions {
  readonly onStream: (stream: ByteStream) => void;
  /** Called for an error of the listening socket after it was bound. */
  readonly onError: (error: Error) => void;
  readonly clock: Clock;
  /** Default: plain connections only. */
  readonly tls: TlsServer | undefined;
  /** The setting that an error about the port names. */
  readonly portSetting?: string | undefined;
}

const BACKLOG = 1024;

/** Sockets that are closed in one turn of the event loop. */
const CLOSED_PER_TURN = 100;

/** Closes the sockets whose peers have left. Thousands may leave together, so the others are served between the closes. */
class LeftSockets {
  private readonly waiting: Socket[] = [];

  constructor(private readonly clock: Clock) {}

  add(socket: Socket): void {
    if (this.waiting.push(socket) === 1) this.closeLater();
  }

  private closeLater(): void {
    this.clock.nextTurn(() => {
      for (const socket of this.waiting.splice(0, CLOSED_PER_TURN)) {
        // The peer may have closed only its own direction, and read on.
        if (socket.writableLength > 0) socket.end();
        else socket.destroy();
      }
      if (this.waiting.length > 0) this.closeLater();
    });
  }
}

/**
 * Port 0 lets the operating system choose a port.
 * @throws OperationFailed with reason `io` when the address cannot be bound
 */
export function listen(endpoint: Endpoint, { onStream, onError, clock, tls, portSetting }: ListenOptions): Promise<Listener> {
  const left = new LeftSockets(clock);
  const server: Server = createServer({ noDelay: true, allowHalfOpen: true }, (socket) => {
    // The socket may fail before the stream listens to it. An error without a listener would end the process.
    socket.on('error', () => undefined);
    socket.on('end', () => left.add(socket));
    const stream = streamOf(socket, { tls });
    if (stream === undefined) socket.destroy();
    else onStream(stream);
  });
  return bind(server, endpoint, onError, portSetting);
}

function remedyFor({ code }: NodeJS.ErrnoException, portSetting: string | undefined): string {
  if (portSetting === undefined) return '';
  if (code === 'EADDRINUSE') return `. Free that port, or change ${portSetting}`;
  if (code === 'EACCES') return `. This account may not use that port, so change ${portSetting}`;
  return code === 'EADDRNOTAVAIL' || code === 'ENOTFOUND' ? '. Set bindAddress to an address of this machine' : '';
}

/** @throws OperationFailed as `listen` */
export function bind(server: Server, { host, port }: Endpoint, onError: ListenOptions['onError'], portSetting?: string): Promise<Listener> {
  return new Promise((resolve, reject) => {
    server.once('error', (cause) =>
      reject(new OperationFailed('io', `cannot listen on ${host}:${port}: ${cause.message}${remedyFor(cause, portSetting)}`, { cause })),
    );
    server.once('listening', () => {
      server.removeAllListeners('error');
      server.on('error', onError);
      const bound = server.address();
      resolve({
        host,
        port: bound !== null && typeof bound === 'object' ? bound.port : port,
        close: () => new Promise((closed) => server.close(() => closed())),
      });
    });
    detached(() => server.listen({ host, port, backlog: BACKLOG }));
  });
}
