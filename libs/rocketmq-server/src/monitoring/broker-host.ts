import type { Broker, BrokerHealth, Metric, Replica } from 'rocketmq-core/broker';
import { countdown, silentLogger, SystemClock, type Logger } from 'rocketmq-core/internal/runtime';
import type { ControllerStatus, NameServer } from 'rocketmq-core/namesrv';
import { controllerMetrics } from 'rocketmq-core/internal/namesrv';
import type { GrpcSettings } from 'rocketmq-core/internal/service';
import type { Gateway } from 'rocketmq-grpc';
import { openGateway } from './open-gateway.js';
import { PauseWatch } from './pause-watch.js';
import type { Health, MonitoredServer } from './routes.js';

/** Within the time that a program has after its deadline. */
const NAMESRV_STOP_MS = 1000;
/** Of the time for a stop. */
const GATEWAY_SHARE = 0.2;

/** Starts and stops a broker, with the name server and the gateway in its process, and tells the management address how they are. */
export class BrokerHost implements MonitoredServer {
  private failure: string | undefined;
  private started = false;
  private gateway: Gateway | undefined;
  private readonly pauses: PauseWatch;

  /** @param givesReasons whether anonymous callers may read why the broker is unhealthy */
  constructor(
    private readonly broker: Broker | Replica,
    private readonly givesReasons = true,
    private readonly namesrv?: NameServer,
    logger: Logger = silentLogger,
  ) {
    this.pauses = new PauseWatch(new SystemClock(), logger);
    broker.onFailure((reason) => (this.failure = reason));
  }

  get address(): string {
    return this.broker.address;
  }

  /** Undefined while the gRPC port is closed. */
  get grpcEndpoint(): string | undefined {
    return this.gateway?.endpoint;
  }

  /** A broker is alive until its store fails, also during recovery and shutdown. */
  health(): Health {
    if (this.failure !== undefined) return this.shown({ status: 'down', reason: `the store has failed: ${this.failure}` });
    const health = this.started ? this.broker.health() : undefined;
    return this.shown(health?.status === 'up' ? health : { status: 'up' });
  }

  mayRead(login: Parameters<Broker['mayRead']>[0]): boolean {
    return this.broker.mayRead(login);
  }

  readiness(): Health {
    return this.shown(this.broker.readiness());
  }

  controllerStatus(): ControllerStatus | undefined {
    return this.namesrv?.controllerStatus();
  }

  async metrics(): Promise<Metric[] | undefined> {
    if (!this.started) return undefined;
    const controller = this.controllerStatus();
    const metrics = await this.broker.metrics();
    // This metric has only the labels that identify the broker.
    const labels = metrics.find(({ name }) => name === 'rocketmq_broker_permission')?.samples[0]?.labels;
    return [...metrics, ...this.pauses.metrics(labels), ...(controller === undefined ? [] : controllerMetrics(controller))];
  }

  async start(): Promise<void> {
    await this.namesrv?.start();
    await this.broker.start();
    this.started = true;
    this.pauses.start();
  }

  /** After `start`, and after all other ports of the process, any of which may be set to the default gRPC port. */
  async openGateway(config: Partial<GrpcSettings>, logger: Logger): Promise<void> {
    this.gateway = await openGateway({ broker: this.broker, config }, logger);
  }

  async stop(deadlineMs: number): Promise<void> {
    const leftMs = countdown(new SystemClock(), deadlineMs);
    await this.pauses.stop();
    await this.gateway?.stop(deadlineMs * GATEWAY_SHARE);
    await this.broker.stop(leftMs()).finally(() => this.namesrv?.stop(NAMESRV_STOP_MS));
  }

  onFailure(listener: (reason: string) => void): void {
    this.broker.onFailure(listener);
  }

  private shown(health: BrokerHealth): Health {
    return this.givesReasons ? health : { status: health.status };
  }
}
