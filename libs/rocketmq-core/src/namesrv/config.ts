import { accessSettings } from '../auth/index.js';
import { bool, int, MIB, type SettingsOf, text, clampedTo } from '../base/index.js';
import { controllerSettings } from '../controller/index.js';
import { tlsSettings } from '../remoting/index.js';

/** Settings of a name server, with Java's names (NamesrvConfig, NettyServerConfig). Those that Java does not have are marked. */
export const namesrvSettings = {
  listenPort: int(9876, 'Port on which the name server listens. A value of 0 selects any free port.', { min: 0, max: 65_535 }),
  bindAddress: text(
    '127.0.0.1',
    'IP address to listen on. An address that other machines can reach requires authenticationEnabled=true or allowAnonymous=true. The default in Apache RocketMQ is 0.0.0.0.',
  ),
  allowAnonymous: bool(
    false,
    'Whether the name server may listen on a non-loopback address without authentication. Apache RocketMQ does not have this setting.',
  ),
  ...accessSettings,
  loginFrameSizeMax: {
    ...accessSettings.loginFrameSizeMax,
    fallback: 16 * MIB,
    doc: "Maximum size of a frame before the first signed request. It must be large enough for a broker's registration with all of its topics. Apache RocketMQ does not have this setting.",
  },
  clusterName: text(
    'DefaultCluster',
    'Cluster against which permissions are checked for requests that specify neither a topic nor a cluster.',
  ),
  kvConfigPath: text(
    '',
    'File that stores the KV settings (kvConfig.json). If empty, they are kept in memory. The default in Apache RocketMQ is $HOME/namesrv/kvConfig.json.',
  ),
  namesrvPeers: text(
    '',
    "Addresses of the other name servers, in the form `host:port;host:port`, from which this name server copies any KV settings that it has missed. For a name server that runs inside a broker, the default is the broker's namesrvAddr. Apache RocketMQ does not have this setting.",
  ),
  orderMessageEnable: bool(
    false,
    "Whether a topic's route includes the fixed queue list set with `updateOrderConf`, which is used for strict ordering.",
    { changeable: true },
  ),
  returnOrderTopicConfigToBroker: bool(
    true,
    'Whether the response to a registration includes the queue lists set with `updateOrderConf`.',
    { changeable: true },
  ),
  supportActingMaster: bool(false, 'Whether the slave with the smallest ID acts as the master when there is none.', { changeable: true }),
  notifyMinBrokerIdChanged: bool(
    false,
    'Whether the brokers of a replica set are notified when the smallest broker ID in the set changes.',
    { changeable: true },
  ),
  enableAllTopicList: bool(true, 'Whether clients may list all topics.', { changeable: true }),
  enableTopicList: bool(true, 'Whether clients may request filtered topic lists, such as the topics of one cluster.', { changeable: true }),
  deleteTopicWithBrokerRegistration: bool(
    false,
    "Whether topics that are missing from a broker's registration are removed from its routes.",
    { changeable: true },
  ),
  needWaitForService: bool(false, 'Whether route requests are rejected after startup until brokers have had time to register.'),
  waitSecondsForService: int(45, 'How long route requests are rejected after startup when needWaitForService is enabled.', {
    correct: clampedTo(0, 3600),
    unit: 's',
  }),
  scanNotActiveBrokerInterval: int(5000, 'Interval between scans for inactive brokers.', {
    correct: clampedTo(100, 3_600_000),
    unit: 'ms',
  }),
  clientRequestThreadPoolQueueCapacity: int(50_000, 'Maximum number of running or queued route requests.', { min: 1 }),
  defaultThreadPoolQueueCapacity: int(10_000, 'Maximum number of running or queued requests other than route requests.', { min: 1 }),
  serverChannelMaxIdleTimeSeconds: int(120, 'Time after which an idle connection is closed. A value of 0 means one day.', {
    correct: (seconds) => (seconds <= 0 ? 86_400 : seconds),
    unit: 's',
  }),
  ...tlsSettings,
  enableControllerInNamesrv: bool(false, 'Whether this name server is also a controller, which elects the masters of replica sets.'),
  ...controllerSettings,
};

export type NamesrvConfig = SettingsOf<typeof namesrvSettings>;
