import { readFileSync } from 'node:fs';
import type { ClientOptions } from 'rocketmq-core/client';
import { addressOf } from 'rocketmq-core/internal/broker';
import { outgoingTlsOptions } from 'rocketmq-core/internal/remoting';
import { messageOf, OperationFailed } from 'rocketmq-core/internal/base';
import { NodeFileSystem, type Logger } from 'rocketmq-core/internal/runtime';
import type { NamesrvConfig } from 'rocketmq-core/namesrv';
import { runProgram, tlsInEffect, type ProcessDoor } from 'rocketmq-core/internal/service';
import { buildBroker, createInnerNamesrv, fileInStore, innerNamesrvConfig, type RunningConsole, STOP_TIMEOUT_MS } from '../broker/index.js';
import { openLogger, readCommandLine } from '../program/index.js';
import { serveProblem, serveSettings, type ServeSettings } from './serve-settings.js';

const TITLE = { name: 'rocketmq serve', description: 'Runs a name server, a broker and the console in one process, for production.' };

/** The name server does not know the broker's users, so it lets every client read key-value settings, routes and the list of brokers. */
const LOOKUP_REQUESTS = '101,105,106';

const LOOPBACK_OF_WILDCARD: ReadonlyMap<string, string> = new Map([
  ['0.0.0.0', '127.0.0.1'],
  ['::', '::1'],
]);

/** The package of the console depends on this one, so it hands the console in. */
type StartConsole = (options: {
  readonly connection: ClientOptions;
  readonly host: string;
  readonly port: number;
  readonly allowedHosts: readonly string[];
  readonly allowAnonymous: boolean;
  readonly requiresLogin: boolean;
  readonly logger: Logger;
}) => Promise<RunningConsole>;

/**
 * Runs `rocketmq serve` from the command line to the end.
 * @param manifest package.json of the command, whose version is printed
 * @returns the exit code
 */
export function runServe(door: ProcessDoor, startConsole: StartConsole, manifest: URL): Promise<number> {
  const { env } = door;
  return runProgram(
    {
      name: TITLE.name,
      table: serveSettings,
      readCommandLine: (process) => readCommandLine(serveSettings, process, manifest, TITLE),
      readFile: (path) => readFileSync(path),
      problem: serveProblem,
      openLogger,
      build(given, logger, isGiven) {
        const base = isStandalone(given) ? asStandalone(given) : given;
        const config = innerNamesrvConfig(base, env, logger, namesrvFallbacks(base));
        checkClientCertificate(base, config);
        const settings = { ...base, namesrvAddr: namesrvAddrOf(base, config, logger) };
        return buildBroker(settings, logger, {
          env,
          isGiven,
          // A standalone name server has no peers whose settings it would copy.
          namesrv: (log, network) => createInnerNamesrv(base, config, log, network),
          openConsole: settings.consolePort < 0 ? undefined : (address) => openConsole(startConsole, settings, address, logger),
        });
      },
      stopTimeoutMs: STOP_TIMEOUT_MS,
    },
    door,
  );
}

const namesrvFallbacks = (settings: ServeSettings): Partial<NamesrvConfig> => ({
  listenPort: settings.namesrvPort,
  // The fixed queues of topics with strict order have to survive a restart.
  kvConfigPath: fileInStore(settings, 'kvConfig.json'),
  authenticationWhitelist: LOOKUP_REQUESTS,
  authorizationWhitelist: LOOKUP_REQUESTS,
});

/** A file from Apache RocketMQ, or the NAMESRV_ADDR of an operator's shell, often names just the name server of this process. */
function isStandalone({ namesrvAddr, namesrvPort, brokerIP1, bindAddress }: ServeSettings): boolean {
  const ownAddresses = [brokerIP1, bindAddress, 'localhost', '127.0.0.1'].map((text) => addressOf({ text }, namesrvPort));
  return ['', ...ownAddresses].includes(namesrvAddr.trim());
}

/** The servers of this process connect to each other at a local address, where they see the certificate that clients see at brokerIP1. */
function asStandalone(settings: ServeSettings): ServeSettings {
  return {
    ...settings,
    namesrvAddr: '',
    'tls.client.trustCertPath': settings['tls.client.trustCertPath'] || tlsInEffect(settings)['tls.server.certPath'],
    'tls.client.serverName': settings['tls.client.serverName'] || settings.brokerIP1,
  };
}

/** Without this check the command would report that it is ready, although no broker ever registers. @throws OperationFailed */
function checkClientCertificate(settings: ServeSettings, namesrv: NamesrvConfig): void {
  const outgoing = outgoingTlsOptions(settings, new NodeFileSystem());
  if (outgoing === undefined || outgoing.cert !== undefined || tlsInEffect(namesrv)['tls.server.need.client.auth'] !== 'require') return;
  throw new OperationFailed(
    'refused',
    'with tls.server.need.client.auth=require, the broker needs a client certificate to reach its own name server: set tls.client.certPath and tls.client.keyPath',
  );
}

const localAddress = (bindAddress: string, port: number): string =>
  addressOf({ text: LOOPBACK_OF_WILDCARD.get(bindAddress) ?? bindAddress }, port);

/** @throws OperationFailed when the port of the name server is not known before it starts */
function namesrvAddrOf({ namesrvAddr }: ServeSettings, { bindAddress, listenPort }: NamesrvConfig, logger: Logger): string {
  if (listenPort === 0)
    throw new OperationFailed('refused', 'the name server needs a fixed port: remove its listenPort=0, and set namesrvPort');
  if (namesrvAddr === '') return localAddress(bindAddress, listenPort);
  if (!namesrvAddr.split(';').some((address) => address.trim().endsWith(`:${listenPort}`)))
    logger.log(
      'warn',
      `namesrvAddr=${namesrvAddr} does not include the name server of this process, so clients that ask on port ${listenPort} find no broker: remove namesrvAddr and the variable NAMESRV_ADDR, or add that name server`,
    );
  return namesrvAddr;
}

/** The console has no credentials of its own, so with authentication each viewer logs in as a user of the broker. */
async function openConsole(start: StartConsole, settings: ServeSettings, brokerAddress: string, logger: Logger): Promise<RunningConsole> {
  const { namesrvAddr, bindAddress, consoleAddress: host, consolePort: port, allowAnonymous, authenticationEnabled } = settings;
  const connection = {
    namesrvAddr,
    // The variables of the environment may describe another cluster.
    env: {},
    // The advertised address may belong to a router or a container engine, which need not pass connections from inside.
    addressMap: { [brokerAddress]: localAddress(bindAddress, Number(brokerAddress.split(':').at(-1))) },
    tls: outgoingTlsOptions(settings, new NodeFileSystem()) ?? false,
  };
  const allowedHosts = settings.consoleAllowedHosts.split(',').flatMap((name) => name.trim() || []);
  const named: Logger = { log: (level, message, fields) => logger.log(level, message, { server: 'console', ...fields }) };
  try {
    return await start({ connection, host, port, allowedHosts, allowAnonymous, requiresLogin: authenticationEnabled, logger: named });
  } catch (error) {
    const { cause = error } = error as Error;
    const remedy = 'Check consoleAddress, consolePort and consoleAllowedHosts, or disable the console with consolePort=-1';
    throw new OperationFailed('refused', `failed to start the console: ${messageOf(cause)}. ${remedy}`, { cause });
  }
}
