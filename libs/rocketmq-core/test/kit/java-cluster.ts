import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { ConnectionOptions } from 'node:tls';
import { freeListenPort } from '../../testing/free-ports.js';
import { type ApacheArtifact, apacheClassPath } from './java-artifacts.js';
import { type JavaExit, JavaProcess } from './java-process.js';
import { registered, sampled } from './java-registration.js';

/** Keys of broker.conf or namesrv.conf. One that is undefined is left to the server. */
export type JavaConf = Readonly<Record<string, string | number | boolean | undefined>>;

export interface JavaServerOptions {
  /** Version of Apache RocketMQ, such as `5.5.1`. */
  readonly version: string;
  /** Default: a free port. */
  readonly port?: number;
  readonly conf?: JavaConf;
  readonly jvm?: readonly string[];
  /** The network namespace of the server. By default, it is reached on loopback. */
  readonly machine?: { readonly host: string; readonly launcher: readonly string[] };
}

export interface JavaBrokerOptions extends JavaServerOptions {
  /** host:port, several with `;`. */
  readonly nameServers: string;
  /** `storePathRootDir`. Default: a folder that is removed with the broker. */
  readonly storeFolder?: string;
  /** How to ask servers that accept only TLS whether they are ready. */
  readonly tls?: ConnectionOptions;
  /** The text of conf/plain_acl.yml, which lists the users of a broker with `aclEnable`. */
  readonly plainAcl?: string;
}

/** A running Apache name server or broker. */
export interface JavaServer {
  readonly address: string;
  readonly port: number;
  readonly pid: number;
  readonly exited: Promise<JavaExit>;
  /** The last lines of its output, with the warnings and errors of its log. */
  output(): string;
  /** SIGTERM, then waits for its end. */
  stop(): Promise<void>;
  /** SIGKILL, then waits for its end. */
  kill(): Promise<void>;
  /** SIGSTOP, which leaves its connections open. */
  freeze(): void;
}

/**
 * The timer scans its wheel of 38 MB at the start and at each flush, a fifth of a broker's work in a short test.
 * Without it 5.5.0 fails to delete a topic.
 */
export const withoutTimer = { timerWheelEnable: false } as const;

const startTimeoutMs = 180_000;
const hostOf = ({ machine }: JavaServerOptions) => machine?.host ?? '127.0.0.1';

// Writes warnings to standard error and no log files. 5.x reads rmq.logback.xml from the class path, 4.9 reads files below ROCKETMQ_HOME/conf.
const logback = `<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <appender name="stderr" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder><pattern>%d{HH:mm:ss.SSS} %-5level %logger{20} %msg%n</pattern></encoder>
  </appender>
  <root level="WARN"><appender-ref ref="stderr"/></root>
</configuration>
`;

/** A temporary ROCKETMQ_HOME that logs warnings only. */
export class JavaHome {
  readonly folder = mkdtempSync(join(tmpdir(), 'rocketmq-java-'));
  readonly conf = join(this.folder, 'conf');

  constructor() {
    mkdirSync(this.conf);
    for (const name of ['rmq.logback.xml', 'logback_namesrv.xml', 'logback_broker.xml', 'logback_tools.xml'])
      writeFileSync(join(this.conf, name), logback);
  }

  file(name: string, content: JavaConf): string {
    const path = join(this.folder, name);
    const lines = Object.entries(content).flatMap(([key, value]) => (value === undefined ? [] : [`${key}=${value}\n`]));
    writeFileSync(path, lines.join(''));
    return path;
  }

  remove(): void {
    rmSync(this.folder, { recursive: true, force: true, maxRetries: 3 });
  }
}

interface Launch {
  readonly kind: ApacheArtifact;
  readonly mainClass: string;
  readonly home: JavaHome;
  readonly confFile: string;
  readonly port: number;
  readonly options: JavaServerOptions;
  /** Default: the file of its settings. */
  readonly args?: readonly string[];
  readonly ready?: () => Promise<void>;
}

async function launch({ kind, mainClass, home, confFile, port, options, args = ['-c', confFile], ready }: Launch): Promise<JavaServer> {
  const java = new JavaProcess({
    title: `Apache ${kind} ${options.version}`,
    mainClass,
    classPath: [home.conf, apacheClassPath(kind, options.version)],
    args,
    // In the default mode a server generates an RSA key and a certificate, which is half of the work of its start. A later option wins.
    jvm: [`-Drocketmq.home.dir=${home.folder}`, '-Dtls.server.mode=disabled', ...(options.jvm ?? [])],
    env: { ROCKETMQ_HOME: home.folder, RMQ_PROXY_HOME: home.folder },
    launcher: options.machine?.launcher,
    hasCoarseTimers: kind === 'broker',
    homeFolder: home.folder,
  });
  void java.exited.then(() => home.remove());
  try {
    await java.line(/boot success|startup successfully/, startTimeoutMs);
    await ready?.();
  } catch (error) {
    await java.kill();
    throw error;
  }
  return {
    address: `${hostOf(options)}:${port}`,
    port,
    pid: java.pid,
    exited: java.exited,
    output: () => java.output,
    stop: () => java.stop(),
    kill: () => java.kill(),
    freeze: () => java.freeze(),
  };
}

/** @throws Error with the output when the name server does not start */
export async function startJavaNameServer(options: JavaServerOptions): Promise<JavaServer> {
  const home = new JavaHome();
  const port = options.port ?? (await freeListenPort());
  const confFile = home.file('namesrv.conf', {
    listenPort: port,
    rocketmqHome: home.folder,
    kvConfigPath: join(home.folder, 'kvConfig.json'),
    configStorePath: join(home.folder, 'namesrv.properties'),
    ...options.conf,
  });
  return launch({ kind: 'namesrv', mainClass: 'org.apache.rocketmq.namesrv.NamesrvStartup', home, confFile, port, options });
}

/**
 * Once a transaction has ended, a broker of 5.x keeps a processor busy until its own end: TransactionalMessageServiceImpl.batchSendOpMessage
 * schedules its next run from the time of the last write. Specs therefore run their transactions last.
 * @throws Error with the output when the broker does not start, for example because its store is locked
 */
export async function startJavaBroker(options: JavaBrokerOptions): Promise<JavaServer> {
  const home = new JavaHome();
  const port = options.port ?? (await freeListenPort());
  const store = options.storeFolder ?? join(home.folder, 'store');
  if (options.plainAcl !== undefined) writeFileSync(join(home.conf, 'plain_acl.yml'), options.plainAcl);
  const confFile = home.file('broker.conf', {
    brokerClusterName: 'DefaultCluster',
    brokerName: 'broker-a',
    brokerId: 0,
    brokerRole: 'ASYNC_MASTER',
    flushDiskType: 'ASYNC_FLUSH',
    brokerIP1: hostOf(options),
    listenPort: port,
    rocketmqHome: home.folder,
    namesrvAddr: options.nameServers,
    storePathRootDir: store,
    storePathCommitLog: join(store, 'commitlog'),
    autoCreateTopicEnable: true,
    autoCreateSubscriptionGroup: true,
    // Apache refuses sends that have waited for 200 ms, which happens on a busy machine and is not what these tests compare.
    brokerFastFailureEnable: false,
    osPageCacheBusyTimeOutMills: 60_000,
    // Apache closes its connection to a name server that needs 3 s for an answer, and has no routes until it registers again, up to 30 s later.
    clientCloseSocketIfTimeout: false,
    // TransactionMetricsFlushService spins on a processor until its first interval, by default 10 s, has passed.
    transactionMetricFlushInterval: 500,
    // TimerWheel.flush compares 38 MB byte by byte, which takes half a second without the optimizing compiler. The default is 1 s.
    timerFlushIntervalMs: 30_000,
    ...options.conf,
  });
  const nameServers = options.nameServers.split(';');
  const ready = async (): Promise<void> => {
    const address = `${hostOf(options)}:${port}`;
    const asking = { timeoutMs: startTimeoutMs, tls: options.tls };
    await Promise.all(nameServers.map((nameServer) => registered(nameServer, address, asking)));
    await sampled(address, asking);
  };
  return launch({ kind: 'broker', mainClass: 'org.apache.rocketmq.broker.BrokerStartup', home, confFile, port, options, ready });
}

/** A proxy in front of the brokers that the name servers know. Clients take its address for that of a name server. */
export async function startJavaProxy(options: Omit<JavaBrokerOptions, 'storeFolder'>): Promise<JavaServer> {
  const home = new JavaHome();
  const port = options.port ?? (await freeListenPort());
  const confFile = join(home.conf, 'rmq-proxy.json');
  const settings = {
    rocketMQClusterName: 'DefaultCluster',
    remotingListenPort: port,
    remotingAccessAddr: '127.0.0.1',
    localServeAddr: '127.0.0.1',
    grpcServerPort: await freeListenPort(),
    tlsTestModeEnable: true,
    ...options.conf,
  };
  writeFileSync(confFile, JSON.stringify(settings));
  const args = ['-n', options.nameServers, '-pm', 'cluster', '-pc', confFile];
  return launch({ kind: 'proxy', mainClass: 'org.apache.rocketmq.proxy.ProxyStartup', home, confFile, port, options, args });
}

export interface JavaRunOptions {
  readonly kind: ApacheArtifact;
  readonly version: string;
  readonly mainClass: string;
  readonly args?: readonly string[];
  readonly nameServers: string;
  /** Folders before the artifact in the class path. */
  readonly classes?: readonly string[];
  /** Ends the program when this returns true for its output so far. Needed for endless examples. */
  readonly enough?: (lines: readonly string[]) => boolean;
  readonly timeoutMs?: number;
}

export interface JavaRunResult extends JavaExit {
  readonly lines: readonly string[];
}

/**
 * Runs one main class to its end, or until `enough` returns true. NAMESRV_ADDR contains the name servers.
 * @throws Error when it does not end in time
 */
export async function javaRun(options: JavaRunOptions): Promise<JavaRunResult> {
  const home = new JavaHome();
  const java = new JavaProcess({
    title: options.mainClass,
    mainClass: options.mainClass,
    classPath: [home.conf, ...(options.classes ?? []), apacheClassPath(options.kind, options.version)],
    args: options.args ?? [],
    // The client prefers the property to the environment variable.
    jvm: [`-Drocketmq.home.dir=${home.folder}`],
    env: { ROCKETMQ_HOME: home.folder, NAMESRV_ADDR: options.nameServers },
    homeFolder: home.folder,
  });
  const lines: string[] = [];
  java.onLine((line) => {
    lines.push(line);
    if (options.enough?.(lines) === true) void java.stop();
  });
  const timeoutMs = options.timeoutMs ?? 180_000;
  const timer = setTimeout(() => void java.kill(), timeoutMs);
  const exit = await java.exited;
  clearTimeout(timer);
  home.remove();
  if (exit.signal === 'SIGKILL') throw new Error(`${options.mainClass} did not end within ${timeoutMs} ms:\n${java.output}`);
  return { ...exit, lines };
}
