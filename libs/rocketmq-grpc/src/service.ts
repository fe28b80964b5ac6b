import type { Socket } from 'node:net';
import { Loop, waitAtMost, type Clock, type Logger } from 'rocketmq-core/internal/runtime';
import type { GatewayHost } from 'rocketmq-core/internal/broker';
import { outgoingTls, TlsServer, withLimitedWarnings } from 'rocketmq-core/internal/remoting';
import { parseHost } from 'rocketmq-core/internal/protocol';
import type { GrpcSettings } from 'rocketmq-core/internal/service';
import { Dispatcher } from './calls/dispatcher.js';
import { ClientTable } from './clients/client-table.js';
import { Cluster } from './cluster/cluster.js';
import { sharedAllowances } from './server/allowances.js';
import { selfSignedCertificate } from './server/certificate.js';
import { Connection, type ConnectionTraits } from './server/connection.js';
import { Codec } from './wire/codec.js';

const REVIEW_MS = 1000;

/** Four of the SDKs begin with TLS and verify nothing. */
function makeCertificate(logger: Logger): Promise<{ cert: string; key: string }> {
  logger.log(
    'warn',
    'the gRPC port uses a self-signed certificate, which clients cannot verify: set tls.server.certPath and tls.server.keyPath',
  );
  return Promise.resolve(selfSignedCertificate());
}

/** The parts behind the port of a gateway, connected. */
export class Service {
  private readonly connections = new Set<Connection>();
  private readonly cluster: Cluster;
  private readonly clients: ClientTable;
  private readonly dispatcher: Dispatcher;
  private readonly tls: TlsServer;
  private readonly traits: ConnectionTraits;
  private readonly reviewing: Loop;

  constructor(broker: { readonly gatewayHost: GatewayHost }, settings: GrpcSettings, clock: Clock) {
    const { config, runtime } = broker.gatewayHost;
    const { files } = runtime;
    const logger = withLimitedWarnings(runtime.logger, clock);
    const codec = new Codec();
    const cluster = (this.cluster = new Cluster(broker, clock));
    const clients = (this.clients = new ClientTable(
      { cluster, codec, clock, logger, tls: outgoingTls(config, files) },
      settings.grpcClientsMax,
    ));
    this.dispatcher = new Dispatcher({ settings, cluster, clients, codec, clock, logger });
    this.tls = new TlsServer({ settings: config, files, clock, logger, makeCertificate: () => makeCertificate(logger) });
    this.traits = { config, clock, logger, newAllowances: sharedAllowances(config), serve: (call) => this.dispatcher.serve(call) };
    this.reviewing = new Loop({
      name: 'the periodic check of gRPC clients',
      clock,
      logger,
      periodMs: REVIEW_MS,
      run: () => this.review(clock.monotonic()),
    });
  }

  start(): this {
    this.tls.start();
    this.reviewing.start();
    return this;
  }

  accept(socket: Socket): void {
    const remote = parseHost(`${socket.remoteAddress}:${socket.remotePort}`);
    if (remote === undefined || socket.destroyed) return void socket.destroy();
    const connection = new Connection(socket, remote, this.traits);
    if (this.connections.size >= this.traits.config.serverConnectionsMax)
      return connection.close('serverConnectionsMax has been reached', 'warn');
    this.connections.add(connection);
    socket.once('close', () => this.connections.delete(connection));
    this.tls.greet(socket, (carrier, first) => connection.begin(carrier, first));
  }

  async stop(deadlineMs: number): Promise<void> {
    const drained = [...this.connections].map((connection) => connection.drain());
    this.dispatcher.stop();
    await waitAtMost(this.traits.clock, deadlineMs, Promise.all([this.clients.stop(), ...drained]));
    this.clients.abort();
    for (const connection of this.connections) connection.close('the gateway was stopped');
    await Promise.all([this.reviewing.stop(), this.tls.stop()]);
  }

  private review(nowMs: number): void {
    for (const connection of this.connections) connection.review(nowMs);
    this.clients.review(nowMs);
    this.cluster.review(nowMs);
  }
}
