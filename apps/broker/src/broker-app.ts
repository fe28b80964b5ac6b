import { readFileSync } from 'node:fs';
import { createBroker, type BrokerOptions } from 'rocketmq-core/broker';
import { createSystemNetwork } from 'rocketmq-core/internal';
import {
  managementAsks,
  managementCertificate,
  managementProblem,
  runProgram,
  withGrpcEndpoint,
  type Logger,
  type ProcessDoor,
  type Service,
} from 'rocketmq-core/service';
import { BrokerHost, type Management, serveManagement } from 'rocketmq-server/monitoring';
import { openLogger, readCommandLine } from 'rocketmq-server/program';
import { brokerAppSettings, type BrokerAppSettings } from './broker-settings.js';
import type { Host } from './host.js';
import { innerNamesrv } from './inner-namesrv.js';
import { migratedUsers } from './migrated-users.js';
import { withSharedMemory } from './processes/child-settings.js';
import { recordStores, refuseMissingStores } from './processes/known-stores.js';
import { hasChildren, processProblem } from './processes/process-problem.js';
import { refuseStrandedStores } from './processes/store-folders.js';
import { warnIfUnreachable } from './reachability-warnings.js';

const STOP_TIMEOUT_MS = 5000;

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
      problem: (settings) => managementProblem(settings) ?? processProblem(settings),
      openLogger,
      build: async (settings, programLogger, isGiven) => {
        refuseStrandedStores(settings);
        refuseMissingStores(settings);
        const logger = withGrpcEndpoint(programLogger, () => host.grpcEndpoint);
        const host: Host = hasChildren(settings)
          ? await supervisorOf(withSharedMemory(settings, isGiven), door, logger)
          : brokerHostOf(settings, door, logger, runtime);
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

function brokerHostOf(settings: BrokerAppSettings, { env }: ProcessDoor, logger: Logger, runtime: BrokerRuntime): Host {
  const newUsers = migratedUsers(settings, env, logger);
  const { network = createSystemNetwork() } = runtime;
  const broker = createBroker({ ...runtime, config: settings, logger, network, ...(newUsers && { newUsers }) });
  return new BrokerHost(broker, !managementAsks(settings), innerNamesrv(settings, env, logger, network), logger);
}

async function supervisorOf(settings: BrokerAppSettings, { env }: ProcessDoor, logger: Logger): Promise<Host> {
  // Loaded on demand, because it needs the client, which a single broker does not load.
  const { Supervisor } = await import('./processes/supervisor.js');
  return new Supervisor(settings, logger, innerNamesrv(settings, env, logger));
}

class BrokerService implements Service {
  private management: Management | undefined;

  constructor(
    private readonly host: Host,
    private readonly settings: BrokerAppSettings & { readonly isPortDefault: boolean; readonly isGrpcPortDefault: boolean },
    private readonly logger: Logger,
  ) {}

  async start(stopping?: AbortSignal): Promise<void> {
    // Opened first, so that health requests get answers during a long recovery.
    if (this.settings.managementPort >= 0) this.management = await this.openManagement();
    await this.host.start(stopping);
    if (stopping?.aborted) return;
    await recordStores(this.settings);
    await warnIfUnreachable(this.settings, this.host.address, this.logger);
    const { brokerName, brokerClusterName: cluster, grpcServerPort, isGrpcPortDefault } = this.settings;
    await this.host.openGateway({ ...this.settings, grpcServerPort: isGrpcPortDefault ? undefined : grpcServerPort }, this.logger);
    if (stopping?.aborted) return;
    const { address, grpcEndpoint, processes } = this.host;
    this.logger.log('info', 'ready', { address, grpcEndpoint, brokerName, cluster, management: this.management?.url, processes });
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
