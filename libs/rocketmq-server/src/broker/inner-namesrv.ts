import { readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import type { BrokerConfig } from 'rocketmq-core/broker';
import type { Network } from 'rocketmq-core/internal/remoting';
import { NameServer, type NamesrvConfig } from 'rocketmq-core/namesrv';
import { namesrvSettings } from 'rocketmq-core/internal/namesrv';
import { bool, OperationFailed, text, type SettingsOf, type SettingTable } from 'rocketmq-core/internal/base';
import type { Logger } from 'rocketmq-core/internal/runtime';
import { settingsOfFile, tlsInEffect, type ProcessDoor } from 'rocketmq-core/internal/service';

export const innerNamesrvSettings = {
  enableInnerNamesrv: bool(
    false,
    "Whether a name server runs in this process, with the broker's address, authentication and TLS settings. ROCKETMQ_INNER_NAMESRV_* variables configure it. Apache RocketMQ does not have this setting.",
  ),
  namesrvConfigFile: text(
    '',
    'Path to the namesrv.conf of a name server (and its controller) to run in this process. If it is empty, no file is used. Apache RocketMQ does not have this setting.',
  ),
};

type BrokerSettings = BrokerConfig & SettingsOf<typeof innerNamesrvSettings>;

const PREFIX = 'ROCKETMQ_INNER_NAMESRV_';
/** Without the white lists and authConfigPath: the two servers have different requests, and must not write to one file. */
const INHERITED =
  /^(bindAddress|allowAnonymous|(authentication|authorization)Enabled|initAuthenticationUser|innerClient.+|useTLS|tls\..+)$/;

/** An operator who secures the broker expects that of its whole process. */
function missingProtection(broker: BrokerSettings, config: NamesrvConfig): string | undefined {
  if (broker.authenticationEnabled && config.enableControllerInNamesrv && !config.authenticationEnabled && !config.allowAnonymous)
    return 'the controller has no authentication, so anyone could trigger a master election: add authenticationEnabled=true and innerClientAuthenticationCredentials, or allowAnonymous=true';
  const tls = tlsInEffect(config);
  if (tlsInEffect(broker)['tls.server.mode'] === 'enforcing' && tls['tls.server.certPath'] === '' && tls['tls.server.mode'] !== 'disabled')
    return 'TLS is not configured, although the broker requires it: add the tls settings, or set tls.server.mode=disabled';
  return undefined;
}

/** @returns the table with other default values */
export function withFallbacks<T extends SettingTable>(table: T, fallbacks: Partial<SettingsOf<T>>): T {
  const values = new Map<string, unknown>(Object.entries(fallbacks));
  const rows = Object.entries(table).map(([key, row]) => [key, values.has(key) ? { ...row, fallback: values.get(key) } : row]);
  return Object.fromEntries(rows) as T;
}

/** The address, login and TLS settings of the broker, which are the defaults of its name server. */
const inheritedFrom = (broker: BrokerSettings): Partial<NamesrvConfig> => ({
  ...Object.fromEntries(Object.entries(broker).filter(([key]) => INHERITED.test(key))),
  clusterName: broker.brokerClusterName,
});

const named = (logger: Logger): Logger => ({
  log: (level, message, fields) => logger.log(level, message, { server: 'namesrv', ...fields }),
});

export const fileInStore = (broker: BrokerSettings, name: string): string =>
  join(broker.storePathRootDir || join(homedir(), 'store'), name);

/**
 * The variables of the name server have a prefix, and it has no flags, because the keys of the broker have the same names.
 * @throws OperationFailed when the file cannot be read, a setting is wrong, or a protection of the broker is missing
 */
export function innerNamesrvConfig(
  broker: BrokerSettings,
  env: ProcessDoor['env'],
  logger: Logger,
  fallbacks: Partial<NamesrvConfig> = {},
): NamesrvConfig {
  const { namesrvConfigFile: file, enableInnerNamesrv } = broker;
  const table = withFallbacks(namesrvSettings, { ...(enableInnerNamesrv && inheritedFrom(broker)), ...fallbacks });
  const config = settingsOfFile({ table, readFile: (path) => readFileSync(path) }, file, named(logger), { env, prefix: PREFIX });
  const missing = missingProtection(broker, config);
  if (missing !== undefined) throw new OperationFailed('refused', `in the name server settings (${file || `${PREFIX}*`}), ${missing}`);
  return config;
}

export function createInnerNamesrv(broker: BrokerSettings, config: NamesrvConfig, logger: Logger, network?: Network): NameServer {
  return new NameServer({
    config: { ...config, namesrvPeers: config.namesrvPeers || broker.namesrvAddr },
    queueRecordsPath: fileInStore(broker, 'brokerQueues.json'),
    // One administrator in the settings is one account, so `updateUser` and `deleteUser` apply to both servers.
    brokerUsersPath:
      config.initAuthenticationUser === broker.initAuthenticationUser ? broker.authConfigPath || fileInStore(broker, '') : undefined,
    logger: named(logger),
    ...(network && { network }),
  });
}

/**
 * The name server in the broker's process, if the settings ask for one.
 * @throws OperationFailed as `innerNamesrvConfig`
 */
export function innerNamesrv(broker: BrokerSettings, env: ProcessDoor['env'], logger: Logger, network?: Network): NameServer | undefined {
  const { namesrvConfigFile: file, enableInnerNamesrv } = broker;
  if (file === '' && !enableInnerNamesrv) {
    const keys = Object.keys(env).filter((name) => name.startsWith(PREFIX));
    if (keys.length > 0)
      logger.log('warn', 'the ROCKETMQ_INNER_NAMESRV_* variables have no effect: set enableInnerNamesrv=true to use them', {
        keys: keys.join(', '),
      });
    return undefined;
  }
  return createInnerNamesrv(broker, innerNamesrvConfig(broker, env, logger), logger, network);
}
