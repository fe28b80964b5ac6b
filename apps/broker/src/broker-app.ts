import { readFileSync } from 'node:fs';
import { createBroker, replicaSettings, type BrokerOptions } from 'rocketmq-core/broker';
import { createSystemNetwork } from 'rocketmq-core/internal';
import {
  grpcSettings,
  managementAsks,
  managementCertificate,
  managementProblem,
  managementSettings,
  runProgram,
  withGrpcEndpoint,
  type Logger,
  type ProcessDoor,
  type Service,
  type SettingsOf,
} from 'rocketmq-core/service';
import { BrokerHost, type Management, serveManagement } from 'rocketmq-server/monitoring';
import { openLogger, readCommandLine } from 'rocketmq-server/program';
import { innerNamesrv, innerNamesrvSettings } from './inner-namesrv.js';
import { migratedUsers, migrationSettings } from './migrated-users.js';

const STOP_TIMEOUT_MS = 5000;
const MANAGEMENT_PORT = 10_915;

/** Every key of broker.conf, of the environment and of the command line. */
export const brokerAppSettings = {
  ...replicaSettings,
  ...managementSettings(MANAGEMENT_PORT),
  ...migrationSettings,
  ...innerNamesrvSettings,
  ...grpcSettings,
};
type BrokerAppSettings = SettingsOf<typeof brokerAppSettings>;

/** Lets tests replace the disk, the clock and other ports. */
export type BrokerRuntime = Omit<BrokerOptions, 'config' | 'logger'>;

/** Runs the broker from the command line to the end. @returns the exit code */
export function runBroker(door: ProcessDoor, runtime: BrokerRuntime = {}): Promise<number> {
  return runProgram(
    {
      name: 'rocketmq-broker',
      table: brokerAppSettings,
      readCommandLine: (process) => readCommandLine(brokerAppSettings, process, new URL('../package.json', import.meta.url)),
      readFile: (path) => readFileSync(path),
      problem: managementProblem,
      openLogger,
      build: (settings, programLogger, isGiven) => {
        const logger = withGrpcEndpoint(programLogger, () => host.grpcEndpoint);
        const newUsers = migratedUsers(settings, door.env, logger);
        const { network = createSystemNetwork() } = runtime;
        const broker = createBroker({ ...runtime, config: settings, logger, network, ...(newUsers && { newUsers }) });
        const host: BrokerHost = new BrokerHost(broker, !managementAsks(settings), innerNamesrv(settings, door.env, logger, network));
        return new BrokerService(
          host,
          { ...settings, isPortDefault: !isGiven('managementPort'), isGrpcPortDefault: !isGiven('grpcServerPort') },
          logger,
        );
      },
      stopTimeoutMs: STOP_TIMEOUT_MS,
    },
    door,
  );
}

class BrokerService implements Service {
  private management: Management | undefined;

  constructor(
    private readonly host: BrokerHost,
    private readonly settings: BrokerAppSettings & { readonly isPortDefault: boolean; readonly isGrpcPortDefault: boolean },
    private readonly logger: Logger,
  ) {}

  async start(): Promise<void> {
    // Opened first, so that health requests get answers during a long recovery.
    if (this.settings.managementPort >= 0) this.management = await this.openManagement();
    await this.host.start();
    const { brokerName, brokerClusterName: cluster, grpcServerPort, isGrpcPortDefault } = this.settings;
    await this.host.openGateway({ ...this.settings, grpcServerPort: isGrpcPortDefault ? undefined : grpcServerPort }, this.logger);
    const { address, grpcEndpoint } = this.host;
    this.logger.log('info', 'ready', { address, grpcEndpoint, brokerName, cluster, management: this.management?.url });
  }

  async stop(deadlineMs: number): Promise<void> {
    await this.host.stop(deadlineMs);
    await this.management?.close();
  }

  onFailure(listener: (reason: string) => void): void {
    this.host.onFailure(listener);
  }

  private openManagement(): Promise<Management> {
    const mayRead = managementAsks(this.settings) ? this.host.mayRead.bind(this.host) : undefined;
    const certificate = managementCertificate(this.settings, this.logger);
    return serveManagement(this.host, { ...this.settings, logger: this.logger, mayRead, certificate });
  }
}
