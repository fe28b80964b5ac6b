import type { Metric } from 'rocketmq-core/broker';
import type { ControllerStatus, NameServer, NameServerFigures } from 'rocketmq-core/namesrv';
import { controllerMetrics } from 'rocketmq-core/internal/namesrv';
import type { Health, MonitoredServer } from 'rocketmq-server/monitoring';

/** Apache's name server has no metrics. These names follow those of its broker. */
const GAUGES: readonly (readonly [name: string, help: string, figure: keyof NameServerFigures])[] = [
  ['rocketmq_namesrv_connections', 'Open connections from brokers and clients', 'connections'],
  ['rocketmq_namesrv_broker_number', 'Registered brokers, including slaves', 'brokers'],
  ['rocketmq_namesrv_topic_number', 'Topics with a route', 'topics'],
];

/** Starts and stops the name server, and tells the management address how it is. */
export class NamesrvHost implements MonitoredServer {
  private phase: 'starting' | 'ready' | 'stopping' = 'starting';

  constructor(private readonly server: NameServer) {}

  get address(): string {
    return this.server.address;
  }

  mayRead(login: Parameters<NameServer['mayRead']>[0]): boolean {
    return this.server.mayRead(login);
  }

  health(): Health {
    return { status: 'ok' };
  }

  readiness(): Health {
    return { status: this.phase };
  }

  metrics(): Promise<Metric[]> {
    const [figures, controller] = [this.server.figures(), this.controllerStatus()];
    const gauges = GAUGES.map(([name, help, figure]): Metric => ({
      name,
      help,
      type: 'gauge',
      samples: [{ labels: new Map(), value: figures[figure] }],
    }));
    return Promise.resolve([...gauges, ...(controller === undefined ? [] : controllerMetrics(controller))].map(withNodeType));
  }

  controllerStatus(): ControllerStatus | undefined {
    return this.server.controllerStatus();
  }

  async start(): Promise<void> {
    await this.server.start();
    this.phase = 'ready';
  }

  stop(deadlineMs: number): Promise<void> {
    this.phase = 'stopping';
    return this.server.stop(deadlineMs);
  }
}

const withNodeType = (metric: Metric): Metric => ({
  ...metric,
  samples: metric.samples.map(({ labels, value }) => ({ labels: new Map([...labels, ['node_type', 'nameserver']]), value })),
});
