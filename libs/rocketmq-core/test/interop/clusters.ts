import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Broker, type BrokerConfig } from '../../src/broker/index.js';
import { NameServer } from '../../src/namesrv/index.js';
import { freeListenPort } from '../../testing/free-ports.js';
import { type JavaConf, type JavaServer, startJavaBroker, startJavaNameServer } from '../kit/java-cluster.js';
import { apacheVersions } from '../kit/java-artifacts.js';
import { ifLong, isLong, isRelease } from '../kit/sizes.js';

/** A name server and a broker for the suites, ours or Apache's. */
export interface Cluster {
  /** host:port */
  readonly nameServers: string;
  readonly brokerAddress: string;
  /** Stops the broker cleanly and starts it again on the same port and store. */
  restartBroker(): Promise<void>;
  /** Ends the broker at once; the name server stays. */
  killBroker(): Promise<void>;
  stop(): Promise<void>;
}

interface ClusterOptions {
  readonly nameServerPort?: number;
  readonly conf?: JavaConf;
  /** Options of the virtual machine of an Apache broker. */
  readonly jvm?: readonly string[];
}

export interface ClusterKind {
  readonly title: string;
  readonly isOurs: boolean;
  start(options?: ClusterOptions): Promise<Cluster>;
}

async function startApacheCluster(version: string, options: ClusterOptions = {}): Promise<Cluster> {
  const storeFolder = mkdtempSync(join(tmpdir(), 'rocketmq-store-'));
  const nameServer = await startJavaNameServer({
    version,
    ...(options.nameServerPort === undefined ? {} : { port: options.nameServerPort }),
  });
  const startBroker = (port?: number): Promise<JavaServer> =>
    startJavaBroker({
      version,
      nameServers: nameServer.address,
      storeFolder,
      conf: { mappedFileSizeCommitLog: 16 * 1024 * 1024, ...options.conf },
      ...(options.jvm && { jvm: options.jvm }),
      ...(port === undefined ? {} : { port }),
    });
  let broker = await startBroker().catch(async (error: unknown) => {
    await nameServer.kill();
    throw error;
  });
  return {
    nameServers: nameServer.address,
    brokerAddress: broker.address,
    async restartBroker() {
      await broker.stop();
      broker = await startBroker(broker.port);
    },
    killBroker: () => broker.kill(),
    // Killed, because an Apache broker needs at least ten seconds for a clean end and the tests do not use its files afterwards.
    async stop() {
      await Promise.all([broker.kill(), nameServer.kill()]);
      rmSync(storeFolder, { recursive: true, force: true });
    },
  };
}

/** Settings of our broker with its store in a folder. The keys are those of broker.conf. */
export const ourConf = (storeFolder: string, conf: Partial<BrokerConfig>): Partial<BrokerConfig> => ({
  storePathRootDir: storeFolder,
  storePathCommitLog: join(storeFolder, 'commitlog'),
  brokerName: 'broker-a',
  mappedFileSizeCommitLog: 16 * 1024 * 1024,
  autoCreateTopicEnable: true,
  ...conf,
});

export const ourBroker = (storeFolder: string, conf: Partial<BrokerConfig>): Broker => new Broker({ config: ourConf(storeFolder, conf) });

async function startOurCluster(options: ClusterOptions = {}): Promise<Cluster> {
  const storeFolder = mkdtempSync(join(tmpdir(), 'rocketmq-store-'));
  const nameServer = new NameServer({ config: { listenPort: options.nameServerPort ?? 0 } });
  await nameServer.start();
  const conf = { ...(options.conf as Partial<BrokerConfig>), namesrvAddr: nameServer.address, listenPort: await freeListenPort() };
  let broker = ourBroker(storeFolder, conf);
  await broker.start().catch(async (error: unknown) => {
    await nameServer.stop(0);
    throw error;
  });
  return {
    nameServers: nameServer.address,
    brokerAddress: broker.address,
    async restartBroker() {
      await broker.stop(5000);
      broker = ourBroker(storeFolder, conf);
      await broker.start();
    },
    killBroker: () => broker.stop(0),
    async stop() {
      await broker.stop(1000);
      await nameServer.stop(1000);
      rmSync(storeFolder, { recursive: true, force: true });
    },
  };
}

export interface ApacheKind extends ClusterKind {
  /** The matching Apache client. For broker 4.9.7 this is 4.9.8, which Maven Central has only as a client. */
  readonly clientVersion: string;
}

export const apache = (version: string, clientVersion = version): ApacheKind => ({
  title: `Apache ${version}`,
  isOurs: false,
  clientVersion,
  start: (options) => startApacheCluster(version, options),
});

/** The servers for the suites of Java clients and tools. The long sets add Apache's server, which shows that the expectations are right. */
export const servers: readonly ClusterKind[] = [{ title: 'our broker', isOurs: true, start: startOurCluster }, ...ifLong(apache('5.5.1'))];

/** The Apache servers for the tests of our client. */
export const apacheServers: readonly ApacheKind[] = apacheVersions.servers
  .filter((_, at) => isRelease || at === 0)
  .map(({ broker, client }) => apache(broker, client));

/** The Apache clients and tools for the tests of our servers. */
export const clientVersions = apacheVersions.servers.map(({ client }) => client);

/** Outside the long set, older versions of Apache only send and receive, and play the scenes in which they differ from the newest. */
export const playsEveryScene = (version: string): boolean => isLong || version === '5.5.1';
