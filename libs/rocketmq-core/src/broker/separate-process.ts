// What a process on the machine of a broker can use of that broker without opening its store.
import { UserFile, watchedAccess, type WatchedAccess } from '../auth/index.js';
import { createSystemNetwork, outgoingTls, RemotingClient } from '../remoting/index.js';
import { type Logger, NodeFileSystem, SystemClock, SystemRandom } from '../runtime/index.js';
import { storePaths } from '../store/index.js';
import type { BrokerConfig } from './config/broker-config.js';
import type { GatewayHost } from './gateway-host.js';
import { nameServersOf } from './registration/name-servers-of.js';

const userFileOf = (config: BrokerConfig, logger: Logger) =>
  new UserFile(config.authConfigPath || storePaths(config).root, new NodeFileSystem(), logger);

/** Follows the users and policies of the broker with these settings. */
export const accessOfBroker = (config: BrokerConfig, logger: Logger): WatchedAccess =>
  watchedAccess({
    settings: config,
    cluster: config.brokerClusterName,
    file: userFileOf(config, logger),
    clock: new SystemClock(),
    logger,
  });

/** Gives a broker that has never run the users of another one. @throws Corruption, OperationFailed */
export async function seedUsers(source: BrokerConfig, target: BrokerConfig, logger: Logger): Promise<void> {
  const users = userFileOf(source, logger).load();
  if (users !== undefined) await userFileOf(target, logger).save(users);
}

/**
 * The host of a gateway that has a process of its own. The caller closes it after it has stopped the gateway.
 * @param address that of the running broker with these settings
 */
export async function openSeparateHost(
  config: BrokerConfig,
  address: string,
  logger: Logger,
): Promise<{ readonly gatewayHost: GatewayHost; close(): Promise<void> }> {
  const [clock, files, network] = [new SystemClock(), new NodeFileSystem(), createSystemNetwork()];
  const runtime = { clock, files, logger, network, random: new SystemRandom() };
  const { control: access, signing: hooks } = accessOfBroker(config, logger);
  const client = new RemotingClient({ clock, logger, network, hooks, tls: outgoingTls(config, files) });
  const nameServers = nameServersOf(config, client, runtime);
  await nameServers?.startAnyway();
  return {
    gatewayHost: { config, runtime, address, access, nameServers, client, local: undefined },
    async close() {
      await nameServers?.stop();
      await client.close(0);
    },
  };
}
