import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { Broker } from 'rocketmq-core/broker';
import { messageOf, OperationFailed } from 'rocketmq-core/internal/base';
import { NameServer } from 'rocketmq-core/namesrv';
import { grpcSettings, withGrpcEndpoint } from 'rocketmq-core/internal/service';
import type { Logger } from 'rocketmq-core/internal/runtime';
import { BrokerHost, serveManagement } from '../monitoring/index.js';
import { devBrokerSettings } from './dev-settings.js';

const MANAGEMENT_PORT = 10_915;

/** The flags of `rocketmq dev`, under their names, and its console. */
export interface DevOptions {
  readonly host: string;
  readonly advertisedHost?: string | undefined;
  readonly allowAnonymous?: boolean | undefined;
  readonly namesrvPort: number;
  readonly brokerPort: number;
  /** Undefined: 8081, if that is free and the host is a loopback address. -1 closes the port. */
  readonly grpcPort?: number | undefined;
  readonly grpcNamespace?: string | undefined;
  /** Undefined: 10915, or a free port when that one is taken. */
  readonly managementPort?: number | undefined;
  /** The port of a stand-in for Apache's proxy. With it, the broker creates no topics and groups by itself. */
  readonly hosted?: number | undefined;
  /** Undefined: a temporary folder. */
  readonly dataDir: string | undefined;
  readonly json?: boolean | undefined;
  readonly verbose?: boolean | undefined;
  /** The package of the console depends on this one, so it hands the console in. */
  readonly startConsole: (namesrvAddr: string, logger: Logger) => Promise<{ readonly url: string; close(): Promise<void> }>;
}

export interface DevAddresses {
  readonly namesrvAddr: string;
  readonly brokerAddr: string;
  /** Only with `hosted`. */
  readonly proxyAddr?: string | undefined;
  readonly grpcEndpoint: string | undefined;
  readonly console: string;
  readonly management: string;
}

/** The servers of `rocketmq dev`: starts them in order, and stops them in reverse order. */
export class DevCluster {
  private readonly stops: ((deadlineMs: number) => Promise<void>)[] = [];
  /** Set once it is registered. */
  private broker: Broker | undefined;
  private grpcEndpoint: string | undefined;
  private readonly logger: Logger;

  constructor(
    private readonly options: DevOptions & { readonly dataDir: string },
    logger: Logger,
  ) {
    this.logger = withGrpcEndpoint(logger, () => this.grpcEndpoint);
  }

  /**
   * The management address opens last, so that `/readyz` covers all servers.
   * @param onFailure called when a disk error has stopped the store
   * @throws OperationFailed that names the flag to change
   */
  async start(onFailure: (reason: string) => void): Promise<DevAddresses> {
    const namesrv = await this.explained('--namesrvPort', this.startNamesrv());
    const host = await this.explained('--brokerPort', this.startBroker(namesrv.address));
    host.onFailure(onFailure);
    const page = await this.explained('--consolePort', this.options.startConsole(namesrv.address, this.logger));
    this.stops.push(() => page.close());
    const { host: managementAddress, managementPort, grpcNamespace } = this.options;
    const { grpcPort: grpcServerPort = managementPort === grpcSettings.grpcServerPort.fallback ? -1 : undefined } = this.options;
    await this.explained('--grpcPort', host.openGateway({ grpcServerPort, grpcNamespace }, this.logger));
    const grpcEndpoint = (this.grpcEndpoint = host.grpcEndpoint);
    const port = { managementAddress, managementPort: managementPort ?? MANAGEMENT_PORT, isPortDefault: managementPort === undefined };
    const management = await this.explained('--managementPort', serveManagement(host, { ...port, logger: this.logger }));
    this.stops.push(() => management.close());
    // Clients reach both servers at the host that the broker advertises.
    const namesrvAddr = host.address.replace(/\d+$/, String(namesrv.port));
    return {
      namesrvAddr,
      brokerAddr: host.address,
      proxyAddr: this.broker?.proxyAddress,
      grpcEndpoint,
      console: page.url,
      management: management.url,
    };
  }

  /** Also after a failed start. */
  async stop(deadlineMs: number): Promise<void> {
    this.broker = undefined;
    for (const stop of this.stops.splice(0).reverse()) await stop(deadlineMs);
  }

  private async startNamesrv(): Promise<NameServer> {
    const { host: bindAddress, allowAnonymous = false, namesrvPort: listenPort, dataDir, hosted } = this.options;
    const namesrv = new NameServer({
      config: { bindAddress, allowAnonymous, listenPort, kvConfigPath: join(dataDir, 'namesrv', 'kvConfig.json') },
      logger: this.logger,
      // Without its topic, a consumer in Go fails to start and one in Java waits for half a minute. The client of this project needs no such help,
      // and the console asks for routes only to see whether a topic exists.
      onUnknownTopic: (topic, language) => (language === 'NODE_JS' || hosted !== undefined ? undefined : this.broker?.ensureTopic(topic)),
    });
    this.stops.push(() => namesrv.stop(0));
    await namesrv.start();
    return namesrv;
  }

  private async startBroker(namesrvAddr: string): Promise<BrokerHost> {
    const { host: bindAddress, advertisedHost: brokerIP1 = '', allowAnonymous = false, brokerPort: listenPort, dataDir } = this.options;
    if (existsSync(join(dataDir, 'commitlog')))
      this.logger.log(
        'warn',
        "this folder contains a standalone broker's store, which is being ignored: to use that store, pass this folder to rocketmq-broker --storePathRootDir, or rename it to store inside another folder and pass that folder as --dataDir",
        { dataDir },
      );
    const addresses = { namesrvAddr, bindAddress, allowAnonymous, brokerIP1, listenPort };
    const broker = new Broker({
      config: { ...devBrokerSettings, ...addresses, storePathRootDir: join(dataDir, 'store') },
      proxyPort: this.options.hosted,
      logger: this.logger,
    });
    const host = new BrokerHost(broker);
    this.stops.push((deadlineMs) => host.stop(deadlineMs));
    await host.start();
    this.broker = broker;
    return host;
  }

  private async explained<T>(portFlag: string, start: Promise<T>): Promise<T> {
    try {
      return await start;
    } catch (cause) {
      throw new OperationFailed('refused', this.problemOf(cause, portFlag), { cause });
    }
  }

  /** The servers name their settings, where users of `rocketmq dev` need its flags. */
  private problemOf(error: unknown, portFlag: string): string {
    const { host, advertisedHost, dataDir } = this.options;
    const { syscall, code, port, hostname } = ((error as Error).cause ?? {}) as NodeJS.ErrnoException & {
      port?: number;
      hostname?: string;
    };
    if (syscall === 'getaddrinfo')
      return `failed to resolve the host name ${hostname} (${code}). Choose another ${hostname === advertisedHost ? '--advertisedHost' : '--host'}`;
    if (code === 'ERR_MODULE_NOT_FOUND') return messageOf(error);
    if (syscall !== 'listen')
      return `the folder ${dataDir} cannot be used: ${messageOf(error)}. Choose another with --dataDir, or use --temporary`;
    if (code !== 'EADDRINUSE' && code !== 'EACCES') return `this machine cannot listen on ${host} (${code}). Choose another --host`;
    return this.portProblem(port, code, portFlag);
  }

  private portProblem(port: number | undefined, code: string, serverFlag: string): string {
    const { brokerPort, hosted } = this.options;
    const portFlag = serverFlag === '--brokerPort' && port === hosted ? '--hosted' : serverFlag;
    const which =
      portFlag === '--brokerPort' && port !== brokerPort ? `port ${port} (the broker's VIP port, ${brokerPort} minus 2)` : `port ${port}`;
    return `${which} is ${code === 'EACCES' ? 'not permitted' : 'already in use'}. Choose another with ${portFlag}, or use 0 to pick a free port`;
  }
}
