import { createServer, type Socket } from 'node:net';
import { addressOf, type GatewayHost } from 'rocketmq-core/internal/broker';
import { bind, endpointOf, isLoopback, type Listener } from 'rocketmq-core/internal/remoting';
import { SystemClock, type Clock } from 'rocketmq-core/internal/runtime';
import { messageOf, withDefaults } from 'rocketmq-core/internal/base';
import { grpcSettings, type GrpcSettings } from 'rocketmq-core/internal/service';
import type { Service } from './service.js';

export interface GatewayOptions {
  /** A started `Broker` or `Replica`. The gateway has its address, users, certificate, limits and logger. */
  readonly broker: { readonly gatewayHost: GatewayHost };
  /** Settings under their names in broker.conf. Missing ones have their defaults. */
  readonly config?: Partial<GrpcSettings>;
  /** For tests. Default: the system clock. */
  readonly clock?: Clock;
}

/** Serves the official 5.x SDKs by gRPC, as a remoting client of the brokers of the cluster. */
export class Gateway {
  private listener: Listener;
  /** Loaded for the first connection, so that a broker without gRPC clients pays neither time nor memory for HTTP/2 and protobuf. */
  private service: Promise<Service> | undefined;
  private stopping: Promise<void> | undefined;

  private constructor(
    private readonly options: GatewayOptions,
    private readonly settings: GrpcSettings,
  ) {}

  /**
   * Opens the port. Unless `grpcServerPort` is given, that happens only on a loopback address, and a taken port is only a warning.
   * @returns undefined when the port stays closed
   * @throws OperationFailed `refused` for invalid settings, `io` when a given port cannot be bound
   */
  static async open(options: GatewayOptions): Promise<Gateway | undefined> {
    const settings = withDefaults(grpcSettings, options.config);
    const { config, runtime } = options.broker.gatewayHost;
    const { logger } = runtime;
    const endpoint = { host: config.bindAddress, port: settings.grpcServerPort };
    const isDefault = String(options.config?.grpcServerPort ?? '').trim() === '';
    if (endpoint.port < 0 || (isDefault && !isLoopback(endpoint.host))) return undefined;
    const gateway = new Gateway(options, settings);
    const server = createServer({ noDelay: true }, (socket) => gateway.accept(socket));
    try {
      const onError = (error: Error) => logger.log('error', "the gRPC port's listening socket failed", { error: error.message });
      gateway.listener = await bind(server, endpoint, onError, 'grpcServerPort');
      return gateway;
    } catch (error) {
      if (!isDefault) throw error;
      logger.log('warn', 'gRPC clients cannot connect, because the default gRPC port is in use: set grpcServerPort to a free port', {
        error: messageOf(error),
      });
      return undefined;
    }
  }

  /** `host:port` for the `endpoints` of an SDK. */
  get endpoint(): string {
    return addressOf({ text: endpointOf(this.options.broker.gatewayHost.address).host }, this.listener.port);
  }

  /** Takes no further calls, answers the held receives, and waits at most `deadlineMs` for running calls. Call it before the broker stops. Idempotent. */
  stop(deadlineMs: number): Promise<void> {
    return (this.stopping ??= this.close(deadlineMs));
  }

  private async close(deadlineMs: number): Promise<void> {
    const unbound = this.listener.close();
    await (await this.service?.catch(() => undefined))?.stop(deadlineMs);
    await unbound;
  }

  private accept(socket: Socket): void {
    const { broker, clock = new SystemClock() } = this.options;
    socket.on('error', () => undefined);
    this.service ??= import('./service.js').then(({ Service }) => new Service(broker, this.settings, clock).start());
    this.service.then(
      (service) => service.accept(socket),
      (error: unknown) => {
        // The files of the certificate may be in the middle of a renewal, so the next connection tries again.
        this.service = undefined;
        broker.gatewayHost.runtime.logger.log('error', 'the gRPC gateway failed to start', { error: messageOf(error) });
        socket.destroy();
      },
    );
  }
}
