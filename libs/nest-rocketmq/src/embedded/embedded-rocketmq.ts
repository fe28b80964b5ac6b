import type { OnApplicationShutdown } from '@nestjs/common';
import { Broker, type BrokerConfig, type BrokerOptions } from 'rocketmq-core/broker';
import { ClientInstance, type ClientOptions, type Credentials, InvalidInput, OperationFailed } from 'rocketmq-core/client';
import { sleep, SystemClock } from 'rocketmq-core/internal/runtime';
import { numberOption, parseSwitch } from 'rocketmq-core/internal/client';
import type { NameServer } from 'rocketmq-core/namesrv';
import { withGrpcEndpoint } from 'rocketmq-core/internal/service';
import type { Gateway } from 'rocketmq-grpc';
import { type Application, plannersOf } from '../plan/cluster-planner.js';
import { coreLogger } from '../telemetry/core-logger.js';
import { EmbeddedReplicaSet } from './embedded-replica-set.js';
import { dataFolder, type EmbeddedRocketMQOptions, embeddedSettings } from './embedded.options.js';
import { fileSizesFor } from './file-sizes.js';
import { rememberPort, startNameServer } from './name-server-port.js';
import { controllerSettings, replicaSettings } from './replica-settings.js';

const STOP_TIMEOUT_MS = 5000;

/** @throws InvalidInput */
const stopTimeoutOf = ({ stopTimeoutMs }: EmbeddedRocketMQOptions) => numberOption('stopTimeoutMs', stopTimeoutMs, STOP_TIMEOUT_MS, 0);
const READINESS_CHECK_MS = 20;
const READINESS_CHECKS_MAX = 150;

/** A name server and a broker, or a replica set, in this process. They stop in `onApplicationShutdown`, after all clients. */
export class EmbeddedRocketMQ implements OnApplicationShutdown {
  private gateway: Gateway | undefined;

  private constructor(
    private readonly namesrv: NameServer,
    private readonly broker: Broker | EmbeddedReplicaSet,
    private readonly options: EmbeddedRocketMQOptions,
  ) {}

  /** Resolves when the embedded name server has answered the broker's registration, so that clients can send. */
  static async start(options: EmbeddedRocketMQOptions): Promise<EmbeddedRocketMQ> {
    stopTimeoutOf(options);
    const config = embeddedSettings(options);
    const controller = controllerSettings(options);
    const proxyPort = proxyPortOf(options);
    const sizes = options.broker?.storePathRootDir === undefined && fileSizesFor(dataFolder(options));
    const { clock, intercept, requestHook } = options;
    let embedded: EmbeddedRocketMQ | undefined;
    const logger = withGrpcEndpoint(coreLogger('EmbeddedRocketMQ'), () => embedded?.grpcEndpoint);
    // A controller keeps real time: a jump of the test clock would look like the silence of every broker.
    const namesrv = await startNameServer({
      logger,
      requestHook,
      ...(clock && !controller && { clock }),
      config: { ...controller, ...config.namesrv },
    });
    try {
      const single = {
        logger,
        ...(clock && { clock }),
        ...(intercept && { intercept }),
        requestHook,
        proxyPort,
        config: { namesrvAddr: namesrv.address, ...sizes, ...config.broker },
      };
      const broker = await (controller ? startReplicaSet(single, namesrv, options) : startBroker(single, options));
      embedded = new EmbeddedRocketMQ(namesrv, broker, options);
      rememberPort(config.namesrv, namesrv.port);
      embedded.gateway = await openGateway(broker, options);
      return embedded;
    } catch (error) {
      await embedded?.broker.stop(0);
      await namesrv.stop(0);
      throw error;
    }
  }

  /** The name server as `host:port`, for `namesrvAddr` of RocketMQModule. With `hosted`, the stand-in for the proxy. */
  get namesrvAddr(): string {
    return ('proxyAddress' in this.broker ? this.broker.proxyAddress : undefined) ?? this.namesrv.address;
  }

  /** The name server itself, which serves administration also with `hosted`. */
  get adminAddr(): string {
    return this.namesrv.address;
  }

  /** Identifies the cluster across restarts, also when each start selects another port. @internal */
  get dataFolder(): string {
    return dataFolder(this.options);
  }

  /** Of a replica set: its master. */
  get brokerAddr(): string {
    return this.broker.address;
  }

  /** `host:port` for the 5.x SDKs. Undefined without the option `grpc`, and when its default port was taken. */
  get grpcEndpoint(): string | undefined {
    return this.gateway?.endpoint;
  }

  /**
   * With `hosted`: does an administrator's part, and creates what the connections of the application to these servers declare.
   * @param untyped topics that a test has created by their names alone, and that now get their declared types
   * @internal
   */
  async provision(app: Application, credentials?: ClientOptions['credentials'], untyped: readonly string[] = []): Promise<void> {
    if (parseSwitch(this.options.hosted) === true) await this.importPlans(app, credentials, untyped);
  }

  /** Like `provision`, but also without `hosted`. @internal */
  async importPlans(app: Application, credentials?: ClientOptions['credentials'], untyped: readonly string[] = []): Promise<void> {
    const own = plannersOf(app).filter(({ connection }) => connection.options.namesrvAddr === this.namesrvAddr);
    const inner = this.options.broker?.innerClientAuthenticationCredentials;
    const client = new ClientInstance({
      namesrvAddr: this.adminAddr,
      credentials: credentials ?? (inner ? (JSON.parse(inner) as Credentials) : undefined),
    });
    try {
      const { metadata, topics } = client.admin();
      for (const planner of own) {
        const plan = planner.plan();
        for (const { topic, type = 'NORMAL', queues } of plan.topics.filter((one) => one.type && untyped.includes(one.topic))) {
          const attributes = new Map([['+message.type', type]]);
          await topics.createOrUpdate({ topic, readQueueNums: queues, writeQueueNums: queues, attributes });
        }
        const items = await metadata.import(metadata.parse(plan.toImportFile()));
        const failed = items.find(({ outcome }) => outcome === 'failed');
        if (failed !== undefined) throw new OperationFailed('refused', `failed to create ${failed.name}: ${failed.reason}`);
      }
    } finally {
      await client.shutdown();
    }
  }

  /** Whether the store accepts writes, and if not, why. */
  health(): ReturnType<Broker['health']> {
    return this.broker.health();
  }

  /** Takes the master of the replica set away. Resolves when it is gone; another replica then takes over. */
  async stopMaster(): Promise<void> {
    await this.replicaSet.stopMaster();
  }

  /** Resolves when a master takes sends and all running replicas are in sync. @param timeoutMs real time, default 60000 */
  async waitForMaster(timeoutMs?: number): Promise<void> {
    await this.replicaSet.settled(timeoutMs);
  }

  /** Starts the stopped replicas again, and resolves when they are in sync. */
  async restartReplicas(): Promise<void> {
    await this.replicaSet.start();
  }

  async onApplicationShutdown(): Promise<void> {
    const { clock = new SystemClock() } = this.options;
    const stopTimeoutMs = stopTimeoutOf(this.options);
    const endMs = clock.monotonic() + stopTimeoutMs;
    await this.gateway?.stop(stopTimeoutMs / 2);
    await this.broker.stop(Math.max(0, endMs - clock.monotonic()));
    await this.namesrv.stop(Math.max(0, endMs - clock.monotonic()));
  }

  private get replicaSet(): EmbeddedReplicaSet {
    if ('stopMaster' in this.broker) return this.broker;
    throw new InvalidInput('replicas', 'failover requires a replica set: start with replicas: 3');
  }
}

function proxyPortOf({ hosted, replicas = 1 }: EmbeddedRocketMQOptions): number | undefined {
  if (parseSwitch(hosted) !== true) return undefined;
  if (replicas > 1) throw new InvalidInput('hosted', 'the hosted option supports only a single broker: remove the replicas option');
  return 0;
}

type SingleBroker = BrokerOptions & { readonly config: Partial<BrokerConfig> };

async function startBroker(options: SingleBroker, { onFailure, broker: settings }: EmbeddedRocketMQOptions): Promise<Broker> {
  const broker = new Broker({ ...options, forgetsLocks: true });
  await broker.start();
  if (onFailure !== undefined) broker.onFailure(onFailure);
  if (settings?.namesrvAddr === undefined) await waitForRegistration(broker);
  return broker;
}

/**
 * A broker starts without a registration if its name server is late. One in this process is late only when the application blocks the event loop,
 * so the wait is counted in checks instead of milliseconds. A refusal, which the broker logs, does not fail the start.
 */
async function waitForRegistration(broker: Broker): Promise<void> {
  const clock = new SystemClock();
  for (let checks = 0; checks < READINESS_CHECKS_MAX && broker.readiness().status === 'down'; checks += 1)
    await sleep(clock, READINESS_CHECK_MS);
}

async function startReplicaSet(single: SingleBroker, namesrv: NameServer, options: EmbeddedRocketMQOptions): Promise<EmbeddedReplicaSet> {
  const config = { ...single.config, controllerAddr: namesrv.controllerAddress };
  const replicas = Array.from({ length: options.replicas ?? 1 }, (_, index) => ({ ...single, config: replicaSettings(config, index) }));
  const set = new EmbeddedReplicaSet(replicas, () => namesrv.controllerStatus()?.sets[0]?.inSync.length ?? 0, options.onFailure);
  try {
    await set.start();
    return set;
  } catch (error) {
    await set.stop(0);
    throw error;
  }
}

async function openGateway(broker: Broker | EmbeddedReplicaSet, options: EmbeddedRocketMQOptions): Promise<Gateway | undefined> {
  const grpc = parseSwitch(options.grpc);
  if (!grpc) return undefined;
  const loaded = await import('rocketmq-grpc').catch((cause: NodeJS.ErrnoException) => {
    if (cause.code?.endsWith('MODULE_NOT_FOUND') !== true || !cause.message.includes("'rocketmq-grpc'")) throw cause;
    throw new InvalidInput('grpc', 'the grpc option requires the rocketmq-grpc package: install the same version as nest-rocketmq');
  });
  return loaded.Gateway.open({ broker, config: grpc === true ? {} : grpc });
}
