import type { Socket } from 'node:net';
import { createServer, type SecureContextOptions, type Server, type TLSSocket } from 'node:tls';
import { messageOf, OperationFailed } from '../../base/index.js';
import type { Clock, FileSystem, Logger } from '../../runtime/index.js';
import { GRPC_AT_REMOTING_PORT, offersHttp2 } from '../grpc-knock.js';
import { withLimitedWarnings } from '../limited-warnings.js';
import { clientCheckProblem, materialOf, type TlsSettings, withConfigFile } from '../tls-settings.js';
import { CertificateLoop } from './certificate-loop.js';
import { openSslText } from './secure-context.js';
import { isPinned } from './trust-anchors.js';

export interface TlsServerOptions {
  readonly settings: TlsSettings;
  readonly files: FileSystem;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Without a configured certificate this is called once, at the first handshake. Default: TLS is then refused. */
  readonly makeCertificate?: () => Promise<SecureContextOptions>;
}

/** The first byte of a TLS handshake. As the first byte of a frame it would announce a size of more than 350 MiB. */
const HANDSHAKE = 0x16;
const HANDSHAKE_MS = 10_000;
const HANDSHAKES_MAX = 1024;
const NO_CERTIFICATE = 'the client is using TLS, but this server has no certificate: set tls.server.certPath and tls.server.keyPath';

/** A gRPC client hangs up unless the server agrees to `h2`, and a remoting port could then not name the mistake. Remoting clients offer no protocol. */
const chooseProtocol = ({ protocols }: { readonly protocols: readonly string[] }) => (protocols.includes('h2') ? 'h2' : protocols[0]);

/** Serves plain and TLS connections on the same port, as `tls.server.mode` allows. All ports of one server share it. */
export class TlsServer {
  private readonly settings: TlsSettings;
  /** Undefined without a certificate. It never listens: it gets sockets whose first byte begins a handshake. */
  private readonly server: Server | undefined;
  private madeServer: Promise<Server> | undefined;
  private readonly handshakes = new Map<string, (secure: TLSSocket) => void>();
  private readonly certificate: CertificateLoop;
  private readonly refusals: Logger;

  /** @throws OperationFailed `refused` when a certificate, a key or a setting cannot be used, `io` when a file cannot be read */
  constructor(private readonly options: TlsServerOptions) {
    this.settings = withConfigFile(options.settings, options.files);
    const problem = clientCheckProblem(this.settings);
    if (problem !== undefined) throw new OperationFailed('refused', problem);
    this.refusals = withLimitedWarnings(options.logger, options.clock);
    this.certificate = new CertificateLoop({ ...options, material: materialOf(this.settings, 'server') });
    if (this.certificate.context.cert !== undefined) this.server = this.createServer();
    else if (this.settings['tls.server.mode'] === 'enforcing')
      throw new OperationFailed(
        'refused',
        'tls.server.mode=enforcing requires a certificate: set tls.server.certPath and tls.server.keyPath',
      );
  }

  start(): void {
    if (this.server !== undefined) this.certificate.start(this.server);
  }

  stop(): Promise<void> {
    return this.certificate.stop();
  }

  /**
   * Waits for the first bytes of a client, and destroys the socket when it must not be served.
   * @param serve gets the socket that carries the frames; `first` are bytes that were read from it already
   */
  greet(socket: Socket, serve: (socket: Socket, first?: Buffer) => void): void {
    const isEnforced = this.settings['tls.server.mode'] === 'enforcing';
    // Where plain connections are served, a client may wait before its first request, as Java clients do.
    const stopWaiting = isEnforced ? this.limitTime(socket) : () => undefined;
    socket.once('data', (first: Buffer) => {
      stopWaiting();
      if (first[0] === HANDSHAKE) this.shakeHands(socket, first, serve);
      else if (isEnforced) this.refuse(socket, 'the client is not using TLS, but tls.server.mode=enforcing requires it');
      else serve(socket, first);
    });
  }

  private shakeHands(socket: Socket, first: Buffer, serve: (socket: Socket) => void): void {
    const { handshakes } = this;
    if (this.settings['tls.server.mode'] === 'disabled')
      return this.refuse(socket, 'the client is using TLS, but tls.server.mode is disabled');
    const server = this.server ?? this.serverWithMadeCertificate();
    if (server === undefined) return this.refuse(socket, offersHttp2(first) ? GRPC_AT_REMOTING_PORT : NO_CERTIFICATE);
    if (handshakes.size >= HANDSHAKES_MAX) return this.refuse(socket, `${HANDSHAKES_MAX} other TLS handshakes are still in progress`);
    const ends = endsOf(socket);
    const stopWaiting = this.limitTime(socket);
    const finish = (secure: TLSSocket) => {
      stopWaiting();
      handshakes.delete(ends);
      const problem = this.clientProblem(secure);
      if (problem === undefined) serve(secure);
      else this.refuse(socket, problem);
    };
    handshakes.set(ends, finish);
    socket.once('close', () => {
      if (handshakes.get(ends) === finish) handshakes.delete(ends);
    });
    // Node's recipe for a socket that was read from: the TLS server takes these bytes first.
    socket.pause();
    socket.unshift(first);
    // The TLS socket inherits this, and ends when the client has left.
    socket.allowHalfOpen = false;
    Promise.resolve(server)
      .then((ready) => socket.destroyed || ready.emit('connection', socket))
      .catch((error: unknown) => this.refuse(socket, `failed to start the TLS handshake: ${messageOf(error)}`));
  }

  private serverWithMadeCertificate(): Promise<Server> | undefined {
    return (this.madeServer ??= this.options.makeCertificate?.().then((made) => this.createServer(made)));
  }

  private limitTime(socket: Socket): () => void {
    const timer = this.options.clock.after(
      HANDSHAKE_MS,
      () => this.refuse(socket, `the TLS handshake did not complete within ${HANDSHAKE_MS} ms`),
      'timeout',
    );
    const cancel = () => timer.cancel();
    socket.once('close', cancel);
    return () => {
      cancel();
      socket.off('close', cancel);
    };
  }

  private refuse(socket: Socket, reason: string): void {
    this.refusals.log('warn', 'connection refused', { peer: peerOf(socket), reason });
    socket.destroy();
  }

  private createServer(made?: SecureContextOptions): Server {
    // Without `rejectUnauthorized` the handshake ends before the certificate is judged, so that the log can say what is wrong with it.
    const requestCert = this.settings['tls.server.need.client.auth'] !== 'none';
    const server = createServer({
      ...this.certificate.context,
      ...made,
      requestCert,
      rejectUnauthorized: false,
      ALPNCallback: chooseProtocol,
    });
    server.on('secureConnection', (secure) => {
      secure.on('error', () => undefined);
      this.handshakes.get(endsOf(secure))?.(secure);
    });
    server.on('tlsClientError', (error, secure) => {
      // A client that hangs up no longer has an address. Most of them do not trust this server and say so in their own log.
      if (secure.remoteAddress !== undefined) this.refuse(secure, `the TLS handshake failed: ${openSslText(error)}`);
    });
    return server;
  }

  private clientProblem(secure: TLSSocket): string | undefined {
    const { 'tls.server.need.client.auth': need, 'tls.server.authClient': isChecked } = this.settings;
    if (need === 'none') return undefined;
    const shown = secure.getPeerX509Certificate();
    if (shown === undefined) return need === 'require' ? 'the client presented no certificate' : undefined;
    if (!isChecked || secure.authorized || isPinned(shown, String(this.certificate.context.ca), this.options.clock.now())) return undefined;
    return `the client certificate is not valid: ${String(secure.authorizationError)}`;
  }
}

/** Both addresses, which only one open connection has. They tell to which accepted socket a TLS socket belongs. */
const endsOf = ({ remoteAddress, remotePort, localAddress, localPort }: Socket): string =>
  `${remoteAddress}:${remotePort} ${localAddress}:${localPort}`;

const peerOf = ({ remoteAddress, remotePort }: Socket): string => `${remoteAddress}:${remotePort}`;
