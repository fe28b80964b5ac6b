// The servers of the transports, each in its own folder, with settings that store messages if the server can.
import { execFileSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { dirname, join } from 'node:path';
import { freeListenPort } from '../../libs/rocketmq-core/testing/free-ports.ts';
import { argsOf, choosePorts, properties, root, writeConf } from '../kit/contestants.mjs';
import { V8_FLAGS } from '../kit/method.mjs';
import { KEEP_COMPILER_THREADS, launch } from '../kit/processes.mjs';

const START_MS = 60_000;
const HERE = dirname(import.meta.filename);
const KAFKA = 'org.apache.kafka:kafka_2.13:3.9.1';

/** Resolves when the port accepts connections. @throws Error when the process ends before that, or after a minute */
async function listening(port, server) {
  const endMs = performance.now() + START_MS;
  let ended = false;
  void server.exited.then(() => (ended = true));
  for (;;) {
    const open = await new Promise((resolve) => {
      const socket = connect(port, '127.0.0.1', () => resolve(true)).on('error', () => resolve(false));
      socket.on('connect', () => socket.destroy());
    });
    if (open) return;
    if (ended || performance.now() > endMs) throw new Error(`${server.title} does not start:\n${server.output()}`);
    await new Promise((resolve) => setTimeout(resolve, 50));
  }
}

const running = (server, port) => ({ address: `127.0.0.1:${port}`, processes: [server] });

/** The settings of both servers for TLS and a user, and the options of their clients. */
function security(folder) {
  const [cert, key] = [join(folder, 'cert.pem'), join(folder, 'key.pem')];
  const request = argsOf('req -x509 -newkey rsa:2048 -nodes -subj /CN=bench -addext subjectAltName=IP:127.0.0.1');
  execFileSync('openssl', [...request, '-keyout', key, '-out', cert], { stdio: 'ignore' });
  const tls = { 'tls.server.certPath': cert, 'tls.server.keyPath': key };
  const secretKey = randomUUID();
  const settings = {
    ...tls,
    authenticationEnabled: true,
    authorizationEnabled: true,
    initAuthenticationUser: JSON.stringify({ username: 'bench', password: secretKey }),
    innerClientAuthenticationCredentials: JSON.stringify({ accessKey: 'cluster', secretKey }),
  };
  const client = { tls: { ca: readFileSync(cert, 'utf8') }, credentials: { accessKey: 'bench', secretKey } };
  return { settings, namesrvSettings: tls, client };
}

/** Starts the servers of a clone as its npm scripts do. */
async function rocketmq(folder, { clone, flush = 'ASYNC_FLUSH', isSecure = false }) {
  const ports = await choosePorts();
  const { client, ...settings } = isSecure ? security(folder) : {};
  const confFiles = writeConf({ folder, ports, flush, ...settings });
  const { scripts } = JSON.parse(readFileSync(join(clone, 'package.json'), 'utf8'));
  const argsFor = (kind) => [...V8_FLAGS, ...argsOf(scripts[kind].replace(/^(exec )?node /, '')), '-c', confFiles[kind]];
  const processes = ['broker', 'namesrv'].map((kind) => launch(kind, process.execPath, argsFor(kind), { cwd: clone }));
  await Promise.all([listening(ports.namesrv, processes[1]), listening(ports.broker, processes[0])]);
  return { address: `127.0.0.1:${ports.namesrv}`, client, processes };
}

async function redis(folder) {
  const port = await freeListenPort();
  const args = ['--port', port, '--bind', '127.0.0.1', '--dir', folder, '--save', '', '--appendonly', 'yes', '--appendfsync', 'everysec'];
  const server = launch('Redis', 'redis-server', args.map(String));
  await listening(port, server);
  return running(server, port);
}

async function nats(folder) {
  const port = await freeListenPort();
  const server = launch('NATS', 'nats-server', ['-a', '127.0.0.1', '-p', String(port), '-l', join(folder, 'log')]);
  await listening(port, server);
  return running(server, port);
}

async function rabbitmq(folder) {
  const port = await freeListenPort(3);
  writeFileSync(join(folder, 'rabbitmq.conf'), 'loopback_users = none\n');
  writeFileSync(join(folder, 'plugins'), '[].\n');
  const settings = {
    NODENAME: `bench${port}@localhost`,
    NODE_IP_ADDRESS: '127.0.0.1',
    NODE_PORT: port,
    DIST_PORT: port + 1,
    CONFIG_FILE: join(folder, 'rabbitmq.conf'),
    MNESIA_BASE: join(folder, 'mnesia'),
    LOG_BASE: join(folder, 'log'),
    PID_FILE: join(folder, 'pid'),
    ENABLED_PLUGINS_FILE: join(folder, 'plugins'),
    GENERATED_CONFIG_DIR: join(folder, 'generated'),
  };
  const named = Object.entries(settings).map(([name, value]) => [`RABBITMQ_${name}`, String(value)]);
  const epmd = { ERL_EPMD_PORT: String(port + 2), ERL_EPMD_ADDRESS: '127.0.0.1' };
  const env = { ...process.env, HOME: folder, ...epmd, ...Object.fromEntries(named) };
  const server = launch('RabbitMQ', '/usr/lib/rabbitmq/bin/rabbitmq-server', [], { env });
  await listening(port, server);
  const stop = async () => {
    server.child.kill('SIGTERM');
    await server.exited;
    // The daemon that maps names to ports is not a child process of the server. Its port, which no other process uses, identifies it.
    execFileSync('epmd', ['-port', String(port + 2), '-kill'], { stdio: 'ignore' });
  };
  return { ...running(server, port), stop };
}

/** The jars of Kafka. The first call fetches them. */
function kafkaJars() {
  const folder = join(root, '.cache', 'kafka');
  if (existsSync(join(folder, 'lib'))) return join(folder, 'lib', '*');
  mkdirSync(folder, { recursive: true });
  const dependency = (name) => {
    const [groupId, artifactId, version] = name.split(':');
    return `<dependency><groupId>${groupId}</groupId><artifactId>${artifactId}</artifactId><version>${version}</version></dependency>`;
  };
  const dependencies = [KAFKA, 'org.slf4j:slf4j-simple:1.7.36'].map(dependency).join('');
  const project = `<modelVersion>4.0.0</modelVersion><groupId>bench</groupId><artifactId>kafka</artifactId><version>1</version>`;
  writeFileSync(join(folder, 'pom.xml'), `<project>${project}<dependencies>${dependencies}</dependencies></project>\n`);
  execFileSync('mvn', ['-q', '-B', 'dependency:copy-dependencies', '-DoutputDirectory=lib', '-DincludeScope=runtime'], {
    cwd: folder,
    stdio: 'inherit',
  });
  return join(folder, 'lib', '*');
}

/** Creates the topics first, because Nest's transport does not start without them. */
async function createTopics(broker) {
  const { Kafka } = (await import('kafkajs')).default;
  const admin = new Kafka({ brokers: [broker], logLevel: 1 }).admin();
  await admin.connect();
  await admin.createTopics({ topics: [{ topic: 'bench' }, { topic: 'bench.reply' }], waitForLeaders: true });
  await admin.disconnect();
}

async function kafka(folder) {
  const port = await freeListenPort(2);
  const [client, controller] = [`127.0.0.1:${port}`, `127.0.0.1:${port + 1}`];
  const settings = {
    'process.roles': 'broker,controller',
    'node.id': 1,
    'controller.quorum.voters': `1@${controller}`,
    listeners: `PLAINTEXT://${client},CONTROLLER://${controller}`,
    'advertised.listeners': `PLAINTEXT://${client}`,
    'controller.listener.names': 'CONTROLLER',
    'inter.broker.listener.name': 'PLAINTEXT',
    'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT',
    'log.dirs': join(folder, 'logs'),
    // The number of queues of our topic.
    'num.partitions': 8,
    'offsets.topic.replication.factor': 1,
    'transaction.state.log.replication.factor': 1,
    'transaction.state.log.min.isr': 1,
    'group.initial.rebalance.delay.ms': 0,
  };
  const file = join(folder, 'server.properties');
  writeFileSync(file, properties(settings));
  const java = (...args) => ['-Dorg.slf4j.simpleLogger.defaultLogLevel=warn', '-cp', kafkaJars(), ...args];
  const id = execFileSync('java', java('kafka.tools.StorageTool', 'random-uuid'), {
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'ignore'],
  }).trim();
  execFileSync('java', java('kafka.tools.StorageTool', 'format', '-t', id, '-c', file), { stdio: 'ignore' });
  const server = launch('Kafka', 'java', ['-Xms256m', '-Xmx512m', KEEP_COMPILER_THREADS, ...java('kafka.Kafka', file)]);
  await listening(port, server);
  await createTopics(client);
  return running(server, port);
}

const own = join(HERE, 'apps.mjs');
const build = (title, setup) => ({ title, program: own, server: rocketmq, clone: root, ...setup });
const MESSAGE_MODE = { loadBalancing: 'message' };
export const otherBuild = (clone) => build('the other build', { clone });

/** Title, application program and server of each contestant. For a peer that stores messages, `equal` names our setup with the nearest guarantees. */
export const stacks = {
  rocketmq: build('ours'),
  acks: build('ours in `message` mode', { listener: MESSAGE_MODE }),
  syncAcks: build('ours with SYNC_FLUSH and `message` mode', { listener: MESSAGE_MODE, flush: 'SYNC_FLUSH' }),
  timeout: build('ours with `handlerTimeoutMs`', { listener: { handlerTimeoutMs: 30_000 } }),
  autoBatch: build('ours with `autoBatch`'),
  interceptor: build('ours with an interceptor'),
  secure: build('ours with TLS and a user', { isSecure: true }),
  golevelup: { title: '@golevelup/nestjs-rabbitmq', program: join(HERE, 'nest-11/golevelup.mjs'), server: rabbitmq, equal: 'syncAcks' },
  rabbitmq: { title: 'Nest RabbitMQ', program: own, server: rabbitmq, equal: 'syncAcks' },
  bullmq: { title: '@nestjs/bullmq', program: own, server: redis, equal: 'acks' },
  kafka: { title: 'Nest Kafka', program: own, server: kafka, equal: 'rocketmq' },
  nats: { title: 'Nest NATS, which keeps nothing', program: own, server: nats },
};

const asking = (stack) => ({ ...stack, program: join(HERE, 'request-apps.mjs') });
export const otherRequestBuild = (clone) => asking(build('the other build', { clone, flush: 'SYNC_FLUSH' }));

/** The same for requests, whose handlers share messages by default. */
export const requestStacks = {
  rocketmq: asking(build('ours', { flush: 'SYNC_FLUSH' })),
  secure: asking(build('ours with TLS and a user', { flush: 'SYNC_FLUSH', isSecure: true })),
  async: asking(build('ours with ASYNC_FLUSH')),
  quorum: asking({ title: 'Nest RabbitMQ, quorum queue', server: rabbitmq, equal: 'rocketmq' }),
  rabbitmq: asking({ title: 'Nest RabbitMQ, classic queue', server: rabbitmq }),
  kafka: asking({ ...stacks.kafka, equal: 'async' }),
  redis: asking({ title: 'Nest Redis, which keeps nothing', server: redis }),
  nats: asking(stacks.nats),
};
