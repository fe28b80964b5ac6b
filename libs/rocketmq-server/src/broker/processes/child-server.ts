import { createBroker, type Metric } from 'rocketmq-core/broker';
import { boundedEntry, managementAsks, type ProcessDoor } from 'rocketmq-core/internal/service';
import { forEachInSlices, SystemClock, type Logger, type LogLevel } from 'rocketmq-core/internal/runtime';
import { messageOf } from 'rocketmq-core/internal/base';
import { BrokerHost, openGateway } from '../../monitoring/index.js';
import type { BrokerAppSettings } from '../broker-settings.js';
import { migratedUsers } from '../migrated-users.js';
import type { Report, Request } from './messages.js';

const STATUS_PERIOD_MS = 500;
/** Serializing the samples of thousands of groups in one turn would block the broker. */
const SAMPLES_PER_TURN = 1000;
/** Log lines that wait for a parent that is stalled, for example by a suspended terminal. Later lines are lost. */
const UNSENT_LINES_MAX = 1000;
const LEVELS: readonly LogLevel[] = ['debug', 'info', 'warn', 'error'];

function* piecesOf(metrics: readonly Metric[]): Iterable<Metric> {
  for (const metric of metrics)
    for (let start = 0; start === 0 || start < metric.samples.length; start += SAMPLES_PER_TURN)
      yield { ...metric, samples: metric.samples.slice(start, start + SAMPLES_PER_TURN) };
}

/** Runs a broker or a gateway in a child process, as the parent commands. */
export class ChildServer {
  private host: BrokerHost | undefined;
  private stop: ((deadlineMs: number) => Promise<void>) | undefined;
  private logLevel: LogLevel = 'info';
  private unsentLines = 0;
  private lostLines = 0;
  private readonly logger: Logger = { log: (level, message, fields) => this.log(level, message, fields) };

  constructor(
    private readonly send: (report: Report, onSent?: () => void) => void,
    private readonly env: ProcessDoor['env'],
  ) {
    setInterval(() => this.sendStatus(), STATUS_PERIOD_MS).unref();
  }

  /** Never rejects. */
  async serve(request: Request): Promise<void> {
    const { id } = request;
    try {
      const value = await this.run(request);
      this.sendStatus();
      this.send({ kind: 'result', id, value });
    } catch (error) {
      this.send({ kind: 'error', id, reason: messageOf(error) });
    }
  }

  private async run({ id, command }: Request): Promise<string | undefined> {
    switch (command.kind) {
      case 'startBroker':
        return this.startBroker(command.settings);
      case 'openGateway':
        await this.host?.openGateway(command.config, this.logger);
        return this.host?.grpcEndpoint;
      case 'startGateway':
        return this.startGateway(command.settings, command.brokerAddress);
      case 'metrics':
        await this.sendMetrics(id);
        return undefined;
      case 'stop':
        await this.stop?.(command.deadlineMs);
        return undefined;
    }
  }

  private async startBroker(config: BrokerAppSettings): Promise<string> {
    const { logger } = this;
    this.logLevel = config.logLevel;
    const newUsers = migratedUsers(config, this.env, logger);
    const host = (this.host = new BrokerHost(
      createBroker({ config, logger, ...(newUsers && { newUsers }) }),
      !managementAsks(config),
      undefined,
      logger,
    ));
    host.onFailure((reason) => this.send({ kind: 'failure', reason }));
    this.stop = (deadlineMs) => host.stop(deadlineMs);
    await host.start();
    return host.address;
  }

  private async startGateway(config: BrokerAppSettings, brokerAddress: string): Promise<string | undefined> {
    this.logLevel = config.logLevel;
    const { openSeparateHost } = await import('rocketmq-core/internal/broker');
    const broker = await openSeparateHost(config, brokerAddress, this.logger);
    const gateway = await openGateway({ broker, config }, this.logger);
    this.stop = async (deadlineMs) => {
      await gateway?.stop(deadlineMs);
      await broker.close();
    };
    return gateway?.endpoint;
  }

  private async sendMetrics(id: number): Promise<void> {
    const pieces = piecesOf((await this.host?.metrics()) ?? []);
    await forEachInSlices(new SystemClock(), pieces, (metric) => this.send({ kind: 'metric', id, metric }), 1);
  }

  private sendStatus(): void {
    const { host } = this;
    const up = { status: 'up' } as const;
    const readiness = host?.readiness() ?? (this.stop === undefined ? ({ status: 'down' } as const) : up);
    this.send({ kind: 'status', status: { health: host?.health() ?? up, readiness } });
  }

  private log(level: LogLevel, text: string, allFields: Parameters<Logger['log']>[2]): void {
    if (LEVELS.indexOf(level) < LEVELS.indexOf(this.logLevel)) return;
    if (this.unsentLines >= UNSENT_LINES_MAX) {
      this.lostLines += 1;
      return;
    }
    const [message, fields] = boundedEntry(text, allFields);
    const onSent = () => this.noteSent();
    this.unsentLines += 1;
    try {
      this.send({ kind: 'log', level, message, fields }, onSent);
    } catch (error) {
      // A field that cannot be cloned must not fail the code that logs it.
      this.send({ kind: 'log', level, message, fields: { fieldsLost: messageOf(error) } }, onSent);
    }
  }

  private noteSent(): void {
    this.unsentLines -= 1;
    if (this.lostLines === 0) return;
    this.send({ kind: 'lostLines', count: this.lostLines });
    this.lostLines = 0;
  }
}
