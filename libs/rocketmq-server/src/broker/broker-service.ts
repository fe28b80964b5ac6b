import { once } from 'node:events';
import { createBroker, type BrokerOptions } from 'rocketmq-core/broker';
import { createSystemNetwork, type Network } from 'rocketmq-core/internal/remoting';
import { messageOf } from 'rocketmq-core/internal/base';
import type { NameServer } from 'rocketmq-core/namesrv';
import {
  managementAsks,
  managementCertificate,
  managementProblem,
  withGrpcEndpoint,
  type ProcessDoor,
  type Service,
} from 'rocketmq-core/internal/service';
import type { Logger } from 'rocketmq-core/internal/runtime';
import { BrokerHost, type Management, serveManagement } from '../monitoring/index.js';
import type { BrokerAppSettings } from './broker-settings.js';
import type { Host } from './host.js';
import { migratedUsers } from './migrated-users.js';
import { withSharedMemory } from './processes/child-settings.js';
import { recordStores, refuseMissingStores } from './processes/known-stores.js';
import { hasChildren, processProblem } from './processes/process-problem.js';
import { refuseStrandedStores } from './processes/store-folders.js';
import { warnIfUnreachable } from './reachability-warnings.js';

export const STOP_TIMEOUT_MS = 5000;

/** Lets tests replace the disk, the clock and other ports. */
export type BrokerRuntime = Omit<BrokerOptions, 'config' | 'logger'>;

const CONSOLE_GRACE_MS = 3000;

export interface RunningConsole {
  readonly url: string;
  close(): Promise<void>;
}

/** What `rocketmq-broker` and `rocketmq serve` add to the settings. */
interface BrokerParts {
  readonly env: ProcessDoor['env'];
  readonly isGiven: (key: keyof BrokerAppSettings) => boolean;
  readonly runtime?: BrokerRuntime;
  /** Creates the name server of this process, if it has one. */
  readonly namesrv: (logger: Logger, network?: Network) => NameServer | undefined;
  /** Called when the broker has started, with the address that it advertises. */
  readonly openConsole?: ((brokerAddress: string) => Promise<RunningConsole>) | undefined;
}

/** @returns why the settings contradict each other, or undefined */
export const brokerProblem = (settings: BrokerAppSettings): string | undefined => managementProblem(settings) ?? processProblem(settings);

/** The broker with all other servers of its program. @throws Error when the settings or the stores do not allow a start */
export async function buildBroker(settings: BrokerAppSettings, programLogger: Logger, parts: BrokerParts): Promise<Service> {
  const { isGiven, openConsole } = parts;
  refuseStrandedStores(settings);
  refuseMissingStores(settings);
  const logger = withGrpcEndpoint(programLogger, () => host.grpcEndpoint);
  const host: Host = hasChildren(settings)
    ? await supervisorOf(withSharedMemory(settings, isGiven), logger, parts)
    : brokerHostOf(settings, logger, parts);
  const ports = { isPortDefault: !isGiven('managementPort'), isGrpcPortDefault: !isGiven('grpcServerPort') };
  return new BrokerService(host, { ...settings, ...ports }, logger, openConsole);
}

function brokerHostOf(settings: BrokerAppSettings, logger: Logger, { env, runtime = {}, namesrv }: BrokerParts): Host {
  const newUsers = migratedUsers(settings, env, logger);
  const { network = createSystemNetwork() } = runtime;
  const broker = createBroker({ ...runtime, config: settings, logger, network, ...(newUsers && { newUsers }) });
  return new BrokerHost(broker, !managementAsks(settings), namesrv(logger, network), logger);
}

async function supervisorOf(settings: BrokerAppSettings, logger: Logger, { namesrv }: BrokerParts): Promise<Host> {
  // Loaded on demand, because it needs the client, which a single broker does not load.
  const { Supervisor } = await import('./processes/supervisor.js');
  return new Supervisor(settings, logger, namesrv(logger));
}

class BrokerService implements Service {
  private management: Management | undefined;
  private console: RunningConsole | undefined;

  constructor(
    private readonly host: Host,
    private readonly settings: BrokerAppSettings & { readonly isPortDefault: boolean; readonly isGrpcPortDefault: boolean },
    private readonly logger: Logger,
    private readonly openConsole: BrokerParts['openConsole'],
  ) {}

  async start(stopping?: AbortSignal): Promise<void> {
    // Opened first, so that health requests get answers during a long recovery.
    if (this.settings.managementPort >= 0) this.management = await this.openManagement();
    await this.host.start(stopping);
    if (stopping?.aborted) return;
    await recordStores(this.settings);
    await warnIfUnreachable(this.settings, this.host.address, this.logger);
    this.console = await this.openConsole?.(this.host.address);
    const { brokerName, brokerClusterName: cluster, grpcServerPort, isGrpcPortDefault } = this.settings;
    await this.host.openGateway({ ...this.settings, grpcServerPort: isGrpcPortDefault ? undefined : grpcServerPort }, this.logger);
    if (stopping?.aborted) return;
    const { address, grpcEndpoint, processes } = this.host;
    const urls = { management: this.management?.url, console: this.console?.url };
    this.logger.log('info', 'ready', { address, grpcEndpoint, brokerName, cluster, ...urls, processes });
  }

  async stop(deadlineMs: number): Promise<void> {
    // An error of the console does not cut the broker's last flush short.
    const consoleClosed = this.console
      ?.close()
      .catch((error: unknown) => this.logger.log('warn', 'failed to close the console', { error: messageOf(error) }));
    // A resend needs the broker to release its lock, which would otherwise keep out the next resend for a minute.
    const graceMs = consoleClosed === undefined ? 0 : Math.min(CONSOLE_GRACE_MS, deadlineMs / 4);
    if (graceMs > 0) await Promise.race([consoleClosed, once(AbortSignal.timeout(Math.ceil(graceMs)), 'abort')]);
    await this.host.stop(deadlineMs - graceMs);
    await consoleClosed;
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
