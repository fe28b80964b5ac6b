import { readFileSync } from 'node:fs';
import type { ClientOptions } from 'rocketmq-core/client';
import { withStatedSettings } from 'rocketmq-core/internal/broker';
import { outgoingTlsOptions } from 'rocketmq-core/internal/remoting';
import { messageOf, OperationFailed } from 'rocketmq-core/internal/base';
import { NodeFileSystem, type Logger } from 'rocketmq-core/internal/runtime';
import type { NamesrvConfig } from 'rocketmq-core/namesrv';
import { runProgram, tlsInEffect, type ProcessDoor } from 'rocketmq-core/internal/service';
import { buildBroker, createInnerNamesrv, fileInStore, innerNamesrvConfig, type RunningConsole, STOP_TIMEOUT_MS } from '../broker/index.js';
import { openLogger, readCommandLine } from '../program/index.js';
import { localAddress, nameServerList } from './name-server-list.js';
import { namingNamesrvPort, refuseSharedPorts } from './serve-ports.js';
import { serveProblem, serveSettings, type ServeSettings } from './serve-settings.js';

const TITLE = { name: 'rocketmq serve', description: 'Runs a name server, a broker and the console in one process, for production.' };

/** The name server does not know the broker's users, so it lets every client read key-value settings, routes and the list of brokers. */
const LOOKUP_REQUESTS = '101,105,106';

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
      complete: withStatedSettings,
      problem: serveProblem,
      openLogger,
      async build(given, logger, isGiven) {
        const own = innerNamesrvConfig(given, env, logger, namesrvFallbacks(given));
        refuseSharedPorts(given, own, isGiven('grpcServerPort'));
        const { isStandalone, namesrvAddr } = await nameServerList(given, own);
        const settings = { ...(isStandalone ? trusting(given, given) : given), namesrvAddr };
        const config = isStandalone ? trusting(given, own) : own;
        checkClientCertificate(settings, config);
        // A standalone name server has no peers whose settings it would copy.
        const withPeers = { ...settings, namesrvAddr: isStandalone ? '' : namesrvAddr };
        return buildBroker(settings, logger, {
          env,
          isGiven,
          namesrv: (log, network) => createInnerNamesrv(withPeers, config, log, namingNamesrvPort(given.namesrvPort, network)),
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

/** The servers of this process connect to each other at a local address, where they see the certificate that clients see at brokerIP1. */
function trusting<T extends ServeSettings | NamesrvConfig>(broker: ServeSettings, settings: T): T {
  return {
    ...settings,
    'tls.client.trustCertPath': settings['tls.client.trustCertPath'] || tlsInEffect(broker)['tls.server.certPath'],
    'tls.client.serverName': settings['tls.client.serverName'] || broker.brokerIP1,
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
