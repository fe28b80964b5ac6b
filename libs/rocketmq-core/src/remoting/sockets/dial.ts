import { connect, type LookupFunction, type Socket } from 'node:net';
import { messageOf, OperationFailed } from '../../base/index.js';
import { type Clock, detached } from '../../runtime/index.js';
import type { ByteStream } from '../byte-stream.js';
import type { HostNames } from './host-names.js';
import { streamOf } from './socket-stream.js';
import type { TlsClient } from './tls-client.js';

export interface Endpoint {
  readonly host: string;
  readonly port: number;
}

export interface DialOptions {
  /** Limits the TLS handshake as well. */
  readonly timeoutMs: number;
  readonly clock: Clock;
  /** Ends the attempt. */
  readonly signal: AbortSignal;
  /** Undefined for a plain connection. */
  readonly tls: TlsClient | undefined;
  /** The host that the certificate must name, if the endpoint only forwards to it. */
  readonly tlsHost?: string;
}

/** Appended to the reason when a server closes the connection before it has sent anything. */
const SILENT_PLAIN = '. The server may be shutting down, or it may accept only TLS, in which case the client needs the tls option';
const SILENT_TLS =
  ' after the TLS handshake. The server may be shutting down, or it may have rejected the client certificate: check tls.cert and tls.key (on a broker, tls.client.certPath)';

/** Node calls it for host names only, and asks for all addresses unless `autoSelectFamily` is off. */
function lookupIn(names: HostNames, clock: Clock): LookupFunction {
  return (host, { all, hints }, done) => {
    names.addressesOf(host, clock, hints).then(
      (addresses) => (all === true ? done(null, addresses) : done(null, addresses[0]?.address ?? '', addresses[0]?.family)),
      (error: NodeJS.ErrnoException) => done(error, []),
    );
  };
}

/** @throws OperationFailed with reason `connection`, `timeout` or `closed` */
export function dial({ host, port }: Endpoint, options: DialOptions, names: HostNames): Promise<ByteStream> {
  const { timeoutMs, clock, signal, tls, tlsHost = host } = options;
  return new Promise((resolve, reject) => {
    const socket = detached(() => connect({ host, port, noDelay: true, lookup: lookupIn(names, clock) }));
    const settle = () => {
      timer.cancel();
      signal.removeEventListener('abort', giveUp);
    };
    const fail = (error: OperationFailed) => {
      settle();
      socket.destroy();
      reject(error);
    };
    const failConnecting = (cause: unknown) =>
      fail(new OperationFailed('connection', `cannot connect to ${host}:${port}: ${messageOf(cause)}`, { cause }));
    const giveUp = () => fail(new OperationFailed('closed', `the attempt to connect to ${host}:${port} was aborted`));
    signal.addEventListener('abort', giveUp);
    const timeOut = () => fail(new OperationFailed('timeout', `connecting to ${host}:${port} timed out after ${Math.round(timeoutMs)} ms`));
    const timer = clock.after(timeoutMs, timeOut, 'timeout');
    const finish = (ready: Socket) => {
      settle();
      const stream = streamOf(ready, { silence: tls === undefined ? SILENT_PLAIN : SILENT_TLS });
      if (stream) resolve(stream);
      else failConnecting('the connection was closed immediately');
    };
    socket.on('error', failConnecting);
    socket.once('connect', () => {
      if (tls === undefined) return finish(socket);
      socket.off('error', failConnecting);
      socket.on('error', () => undefined);
      tls.secure(socket, tlsHost).then(finish, failConnecting);
    });
  });
}

/** Whether an attempt found no server. The error of a failed TLS handshake, which proves that there is one, has no system error code. */
export const isUnreachable = (error: OperationFailed): boolean =>
  error.reason === 'timeout' || (error.cause as NodeJS.ErrnoException | undefined)?.code !== undefined;

/** Whether a connection failed because the host is reachable, and no process listens at the port. */
export const isConnectionRefused = (error: unknown): boolean =>
  error instanceof Error && (error.cause as NodeJS.ErrnoException | undefined)?.code === 'ECONNREFUSED';
