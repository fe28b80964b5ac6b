import { assert } from '../base/index.js';
import type { HostAddress } from '../protocol/index.js';
import type { Clock, Logger } from '../runtime/index.js';
import { Budget } from './budget.js';
import type { ByteStream } from './byte-stream.js';
import { Caller, defaultIdentity, type Identity } from './calls.js';
import { defaultLimits, type NewcomerLimits, type RemotingLimits } from './config.js';
import { Connection, type ConnectionTraits } from './connection.js';
import { Dispatcher, type Refusal } from './dispatcher.js';
import type { ServerHook } from './hooks.js';
import { Lanes } from './lanes.js';
import { withLimitedWarnings } from './limited-warnings.js';
import { localStreams } from './local-stream.js';
import { TurnFlush } from './outbox.js';
import type { Peer, Route } from './ports.js';
import type { Listener } from './sockets/listen.js';
import { systemNetwork, type Network } from './sockets/network.js';
import type { TlsServer } from './sockets/tls-server.js';

export interface RemotingServerOptions {
  readonly host: string;
  /** 0 lets the operating system choose. */
  readonly port: number;
  /** The setting that an error about the port names. */
  readonly portSetting?: string;
  readonly routes: readonly Route[];
  readonly clock: Clock;
  readonly logger: Logger;
  /** Default `new Lanes()`, with the capacities of Apache. All ports of one broker share its lanes. */
  readonly lanes?: Lanes;
  readonly limits?: Partial<RemotingLimits>;
  readonly hooks?: readonly ServerHook[];
  /** For servers whose hooks refuse strangers. */
  readonly newcomers?: NewcomerLimits | undefined;
  readonly identity?: Partial<Identity>;
  /** Called for each answer whose code is not SUCCESS. */
  readonly onRefusal?: (refusal: Refusal) => void;
  /** Default: plain connections only. */
  readonly tls?: TlsServer | undefined;
  /** Default: TCP sockets. */
  readonly network?: Network | undefined;
  /** Called for each connection before its first request. */
  readonly connected?: (peer: Peer) => void;
}

/** Accepts connections and serves the requests of a route table on them. */
export class RemotingServer {
  private readonly connections = new Set<Connection>();
  private readonly traits: ConnectionTraits;
  private listener: Listener | undefined;
  private stopping: Promise<void> | undefined;

  constructor(private readonly options: RemotingServerOptions) {
    const { clock, logger, routes, lanes = new Lanes(), hooks, onRefusal } = options;
    const limits = { ...defaultLimits, ...options.limits };
    const identity = { ...defaultIdentity, ...options.identity };
    this.traits = {
      clock,
      logger: withLimitedWarnings(logger, clock),
      limits,
      newcomers: options.newcomers && { ...options.newcomers, input: new Budget(limits.inputBytesTotalMax) },
      input: new Budget(limits.inputBytesTotalMax),
      output: new Budget(limits.outputBytesTotalMax),
      turns: new TurnFlush(clock),
      sink: new Dispatcher({ routes, lanes, identity, clock, logger, hooks, onRefusal }),
      caller: new Caller(identity),
      accepted: true,
    };
  }

  /** The open connections. */
  get peers(): ReadonlySet<Peer> {
    return this.connections;
  }

  /**
   * @returns the address of the listening socket; `port` is the one in use
   * @throws OperationFailed with reason `io` when the address cannot be bound
   */
  async start(): Promise<{ readonly host: string; readonly port: number }> {
    assert(this.listener === undefined && this.stopping === undefined, 'a server can be started only once');
    const { host, port, portSetting, logger, clock, tls, network = systemNetwork } = this.options;
    const onStream = (stream: ByteStream) => this.accept(stream);
    const onError = (error: Error) => logger.log('error', 'the listening socket failed', { host, port, error: error.message });
    const listener = await network.listen({ host, port }, { onStream, onError, clock, tls, portSetting });
    this.listener = listener;
    return { host: listener.host, port: listener.port };
  }

  /** Opens a connection from within this process. It has the limits and the hooks of any other. @returns the end of the client */
  connect(clientAddress: HostAddress, serverAddress: HostAddress): ByteStream {
    const { client, server } = localStreams(clientAddress, serverAddress);
    this.accept(server);
    return client;
  }

  /** Accepts no further connections, lets running handlers finish, sends their answers and closes all connections within `deadlineMs`. Idempotent. */
  stop(deadlineMs: number): Promise<void> {
    this.stopping ??= this.close(deadlineMs);
    return this.stopping;
  }

  private async close(deadlineMs: number): Promise<void> {
    const unbound = this.listener?.close();
    await Promise.all([...this.connections].map((connection) => connection.shutdown(deadlineMs, 'the server was stopped')));
    await unbound;
  }

  private accept(stream: ByteStream): void {
    const { limits, logger } = this.traits;
    if (this.stopping !== undefined || this.connections.size >= limits.connectionsMax) {
      if (this.stopping === undefined)
        logger.log('warn', 'connection refused: the connection limit has been reached', { connectionsMax: limits.connectionsMax });
      stream.destroy();
      return;
    }
    const connection = new Connection(stream, this.traits);
    this.connections.add(connection);
    connection.onClose(() => this.connections.delete(connection));
    this.options.connected?.(connection);
  }
}
