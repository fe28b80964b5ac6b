import { readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { NameServer } from 'rocketmq-core/namesrv';
import { namesrvSettings } from 'rocketmq-core/internal/namesrv';
import {
  managementAsks,
  managementCertificate,
  managementProblem,
  managementSettings,
  runProgram,
  type ProcessDoor,
  type Service,
} from 'rocketmq-core/internal/service';
import { text, type SettingsOf } from 'rocketmq-core/internal/base';
import type { Logger } from 'rocketmq-core/internal/runtime';
import { type Management, serveManagement } from 'rocketmq-server/monitoring';
import { openLogger, readCommandLine } from 'rocketmq-server/internal/program';
import { isManagementUser, managementUser } from './management-user.js';
import { NamesrvHost } from './namesrv-host.js';

const STOP_TIMEOUT_MS = 5000;
const MANAGEMENT_PORT = 9877;

/** Every key of namesrv.conf, of the environment and of the command line. */
export const namesrvAppSettings = {
  ...namesrvSettings,
  kvConfigPath: text(
    join(homedir(), 'namesrv', 'kvConfig.json'),
    'File that stores the KV settings. If it is empty, the settings are kept only in memory.',
  ),
  controllerStorePath: text(join(homedir(), 'controller'), namesrvSettings.controllerStorePath.doc),
  ...managementSettings(MANAGEMENT_PORT),
  managementUser,
};
type NamesrvAppSettings = SettingsOf<typeof namesrvAppSettings>;

/** Runs the name server from the command line to the end. @returns the exit code */
export function runNamesrv(door: ProcessDoor): Promise<number> {
  return runProgram(
    {
      name: 'rocketmq-namesrv',
      table: namesrvAppSettings,
      readCommandLine: (process) => readCommandLine(namesrvAppSettings, process, new URL('../package.json', import.meta.url)),
      readFile: (path) => readFileSync(path),
      problem: managementProblem,
      openLogger,
      build: (settings, logger, isGiven) => new NamesrvService({ ...settings, isPortDefault: !isGiven('managementPort') }, logger),
      stopTimeoutMs: STOP_TIMEOUT_MS,
    },
    door,
  );
}

class NamesrvService implements Service {
  private readonly host: NamesrvHost;
  private management: Management | undefined;

  constructor(
    private readonly settings: NamesrvAppSettings & { readonly isPortDefault: boolean },
    private readonly logger: Logger,
  ) {
    this.host = new NamesrvHost(new NameServer({ config: settings, logger }));
  }

  async start(): Promise<void> {
    if (this.settings.managementPort >= 0) {
      this.management = await this.openManagement();
    }
    await this.host.start();
    this.logger.log('info', 'ready', { address: this.host.address, management: this.management?.url });
  }

  async stop(deadlineMs: number): Promise<void> {
    await this.host.stop(deadlineMs);
    await this.management?.close();
  }

  onFailure(): void {
    // A name server has no store that could fail.
  }

  private openManagement(): Promise<Management> {
    const isKnown: NamesrvHost['mayRead'] = (login) => isManagementUser(login, this.settings.managementUser) || this.host.mayRead(login);
    const mayRead = managementAsks(this.settings) ? isKnown : undefined;
    const certificate = managementCertificate(this.settings, this.logger);
    return serveManagement(this.host, { ...this.settings, logger: this.logger, mayRead, certificate });
  }
}
