// The servers that the bench compares. `settings` of a start are further lines of broker.conf, `namesrvSettings` of namesrv.conf.
// Each starts on an empty folder with the same broker settings and returns its processes and addresses.
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { freeListenPort } from '../../libs/rocketmq-core/testing/free-ports.ts';
import { KEEP_COMPILER_THREADS, launch } from './processes.mjs';

export const root = join(dirname(fileURLToPath(import.meta.url)), '../..');
const apacheVersion = '5.5.1';

const commandOf = (script, clone = root) => JSON.parse(readFileSync(join(clone, 'package.json'))).scripts[script].replace(/^exec /, '');
/** Splits the value of an option. */
export const argsOf = (text) => text.split(' ').filter((arg) => arg !== '');

/** The options of Node in `npm run broker`, `npm run namesrv` and `npm start`, and those of Apache's JVMs. */
export const usual = {
  broker: `${commandOf('broker')} -c <conf>`,
  namesrv: `${commandOf('namesrv')} -c <conf>`,
  javaBroker: '-Xms1g -Xmx1g -XX:MaxDirectMemorySize=1g',
  javaNamesrv: '-Xms256m -Xmx256m',
  nodeArgs: commandOf('start')
    .split(' ')
    .filter((word) => word.startsWith('--')),
};

/** Class path of an Apache artifact. The first call fetches it. */
export function classPath(kind, version = apacheVersion) {
  const fetched = spawnSync(process.execPath, [join(root, 'tools/apache/fetch.mjs'), `${kind}-${version}`], { encoding: 'utf8' });
  if (fetched.status !== 0) throw new Error(fetched.stderr || fetched.stdout);
  return join(root, '.cache/apache', `${kind}-${version}`, 'lib', '*');
}

export const properties = (values) =>
  Object.entries(values)
    .map(([key, value]) => `${key}=${value}\n`)
    .join('');

// A setting of our servers only. Any free port, because other servers on this machine may use the default.
const anyManagementPort = { managementPort: 0 };

export function writeConf({ folder, flush, ports, settings = {}, namesrvSettings = {} }) {
  mkdirSync(folder, { recursive: true });
  const store = join(folder, 'store');
  const files = { namesrv: join(folder, 'namesrv.conf'), broker: join(folder, 'broker.conf') };
  writeFileSync(
    files.namesrv,
    properties({
      listenPort: ports.namesrv,
      kvConfigPath: join(folder, 'kvConfig.json'),
      configStorePath: join(folder, 'namesrv.properties'),
      ...anyManagementPort,
      ...namesrvSettings,
    }),
  );
  writeFileSync(
    files.broker,
    properties({
      brokerClusterName: 'DefaultCluster',
      brokerName: 'broker-a',
      brokerId: 0,
      brokerIP1: '127.0.0.1',
      listenPort: ports.broker,
      namesrvAddr: `127.0.0.1:${ports.namesrv}`,
      // Apache's default is ASYNC_FLUSH.
      flushDiskType: flush,
      storePathRootDir: store,
      storePathCommitLog: join(store, 'commitlog'),
      autoCreateTopicEnable: true,
      grpcServerPort: -1,
      ...anyManagementPort,
      ...settings,
    }),
  );
  return files;
}

// No logs, because they would cost the Java servers time.
const logback = '<configuration><root level="OFF"/></configuration>\n';

export function apacheProcess(folder, kind, mainClass, args, jvm) {
  const conf = join(folder, 'conf');
  mkdirSync(conf, { recursive: true });
  writeFileSync(join(conf, 'rmq.logback.xml'), logback);
  const opens = ['--add-opens=java.base/java.nio=ALL-UNNAMED', '--add-opens=java.base/sun.nio.ch=ALL-UNNAMED'];
  const home = [`-Duser.home=${folder}`, `-Drocketmq.home.dir=${folder}`];
  return launch(`apache ${kind}`, 'java', [
    ...jvm,
    KEEP_COMPILER_THREADS,
    ...opens,
    ...home,
    '-cp',
    `${conf}:${classPath(kind)}`,
    mainClass,
    ...args,
  ]);
}

const mainClasses = { namesrv: 'org.apache.rocketmq.namesrv.NamesrvStartup', broker: 'org.apache.rocketmq.broker.BrokerStartup' };

/** Starts the `namesrv` or the `broker` of the contestant `apache` or `ours`. */
export function startServer(name, kind, { folder, confFiles, cwd = root }, options) {
  if (name === 'apache') {
    const jvm = kind === 'broker' ? options.javaBroker : options.javaNamesrv;
    return apacheProcess(folder, kind, mainClasses[kind], ['-c', confFiles[kind]], jvm.split(' '));
  }
  // Another build runs with its own options of Node.
  const line = cwd === root ? options[kind] : `${commandOf(kind, cwd)} -c <conf>`;
  const [command, ...args] = line.split(' ').map((word) => (word === '<conf>' ? confFiles[kind] : word));
  return launch(`our ${kind}`, command, [...(options.v8Flags ?? []), ...args], { cwd });
}

/** Apache's broker with its gRPC proxy in one JVM. LOCAL mode is the cheapest: the proxy calls the broker without remoting. */
export function startProxy({ folder, confFiles }, namesrvAddr, grpcServerPort) {
  const file = join(folder, 'proxy.json');
  writeFileSync(file, JSON.stringify({ rocketMQClusterName: 'DefaultCluster', grpcServerPort, remotingListenPort: grpcServerPort + 1 }));
  const args = ['-pm', 'local', '-n', namesrvAddr, '-pc', file, '-bc', confFiles.broker];
  return apacheProcess(folder, 'proxy', 'org.apache.rocketmq.proxy.ProxyStartup', args, argsOf(usual.javaBroker));
}

/** Chooses the ports of one contestant for all its starts, because the load program learns them only once. */
export async function choosePorts() {
  const first = await freeListenPort(5);
  return { namesrv: first, broker: first + 3 };
}

const started = ({ ports, folder }, processes) => ({
  nameServer: `127.0.0.1:${ports.namesrv}`,
  brokerPort: ports.broker,
  folder,
  processes,
  pids: processes.map(({ pid }) => pid),
});

const startBoth = (name, order) => (options, place) => {
  const confFiles = writeConf(place);
  const { broker, namesrv } = Object.fromEntries(order.map((kind) => [kind, startServer(name, kind, { ...place, confFiles }, options)]));
  return { ...started(place, [broker, namesrv]), startBroker: () => startServer(name, 'broker', { ...place, confFiles }, options) };
};

/** The columns of a comparison between servers. `other` is another build of this project. */
export const titles = { apache: `Apache ${apacheVersion}`, ours: 'ours', other: 'the other build' };

/** Title and start function of each contestant. The start returns at once; the caller waits for the ports. */
export const contestants = {
  apache: { title: titles.apache, start: startBoth('apache', ['namesrv', 'broker']) },
  ours: { title: 'ours, two processes', start: startBoth('ours', ['broker', 'namesrv']) },
  other: { title: titles.other, start: (options, place) => contestants.ours.start(options, { ...place, cwd: options.other }) },
  embedded: {
    title: 'ours, one process',
    start(options, place) {
      const { folder, ports } = place;
      const confFiles = writeConf(place);
      const args = [...options.nodeArgs, join(root, 'bench/kit/embedded-host.mjs'), confFiles.namesrv, confFiles.broker];
      return started({ ports, folder }, [launch('our embedded host', process.execPath, args, { cwd: root })]);
    },
  },
};

const builds = {
  ours: ['apps/broker/dist/main.js', 'apps/namesrv/dist/main.js'],
  embedded: ['libs/nest-rocketmq/dist/src/embedded/index.js'],
};

export function requireBuilds(names) {
  const missing = names.flatMap((name) => builds[name] ?? []).filter((file) => !existsSync(join(root, file)));
  if (missing.length > 0) throw new Error(`build first (npm run build): no ${missing.join(', ')}`);
}
