import { bool, int, INT32_MAX, MIB, text, clampedTo } from '../../base/index.js';

// Apache accepts any number for these keys, and a single broker does not use them. A number outside its range is therefore corrected, not refused.
const ms = { unit: 'ms', correct: clampedTo(1, INT32_MAX) } as const;
const bytes = { unit: 'bytes', correct: clampedTo(1) } as const;
/** Apache's slaves read a frame into a buffer of 4 MiB, with a header of up to 36 bytes. */
const TRANSFER_SIZE_MAX = 4 * MIB - 36;

const linkSettings = {
  haAllowedAddresses: text(
    '',
    'IP addresses and CIDR blocks, separated by `;`, from which slaves may connect to haListenPort. Apache RocketMQ does not have this setting.',
  ),
  haTlsEnable: bool(
    false,
    'Whether replication uses mutual TLS, with the certificates from tls.server.* and tls.client.*. Apache RocketMQ does not have this setting.',
  ),
  haMasterAddress: text(
    '',
    'For a SLAVE with a fixed role, the host:port from which it replicates the commit log. If empty, the slave uses the address that the master advertises.',
  ),
  haSendHeartbeatInterval: int(5000, 'Interval between heartbeats on an idle replication connection.', ms),
  haHousekeepingInterval: int(20_000, 'Time after which a replication connection that receives no data is closed.', ms),
  haTransferBatchSize: int(
    262_144,
    'Maximum amount of commit log data in one replication frame. The default in Apache RocketMQ is 32768.',
    {
      ...bytes,
      correct: clampedTo(1, TRANSFER_SIZE_MAX),
    },
  ),
  haFlowControlEnable: bool(false, 'Whether replication is throttled to maxHaTransferByteInSecond.'),
  maxHaTransferByteInSecond: int(100 * MIB, 'Maximum amount of data that a master sends to one slave per second.', bytes),
  haMaxGapNotInSync: int(256 * MIB, 'Replication lag at which a SYNC_MASTER no longer considers a slave to be in sync.', bytes),
  inSyncReplicas: int(
    2,
    'Number of brokers, including the master, that must have a message before a SYNC_MASTER acknowledges it. If minInSyncReplicas is set to a higher number, that applies. The default in Apache RocketMQ is 1.',
    { correct: clampedTo(1) },
  ),
  slaveTimeout: int(
    3000,
    'How long the master waits for its slaves. After this time, a send request returns FLUSH_SLAVE_TIMEOUT and an administrative change fails.',
    ms,
  ),
  slaveReadEnable: bool(
    true,
    'Whether slaves serve pull requests and the master redirects lagging consumers to a slave. The default in Apache RocketMQ is false.',
    { changeable: true },
  ),
};

const controllerModeSettings = {
  enableControllerMode: bool(
    false,
    "Whether the controllers assign the broker's role and ID, in which case brokerRole and brokerId are not used.",
  ),
  controllerAddr: text('', 'Controller addresses in the form host:port, separated by `;`.'),
  allAckInSyncStateSet: bool(
    true,
    'Whether a send request waits for every in-sync replica in controller mode. The broker refuses to start if this is false, which is the default in Apache RocketMQ.',
  ),
  minInSyncReplicas: int(
    2,
    'Minimum number of replicas, including the master, that must be in sync for the broker to accept messages in controller mode. If inSyncReplicas is set to a higher number, that applies. The default in Apache RocketMQ is 1.',
    { correct: clampedTo(1) },
  ),
  haMaxTimeSlaveNotCatchup: int(
    2000,
    'Time after which a lagging slave is removed from the sync-state set in controller mode. The default in Apache RocketMQ is 15000.',
    ms,
  ),
  syncFromLastFile: bool(
    false,
    'Whether an empty slave starts replicating at the last commit log segment instead of the first. If promoted, it lacks all earlier messages. With fixed roles, set it on the master.',
  ),
  asyncLearner: bool(
    false,
    'Whether this broker is an asynchronous replica in controller mode. Send requests do not wait for such a replica, and it is never elected.',
  ),
  brokerElectionPriority: int(
    INT32_MAX,
    'Election priority. Among replicas whose logs are equally up to date, the one with the lowest value is elected.',
    { correct: clampedTo(-INT32_MAX, INT32_MAX) },
  ),
  brokerHeartbeatInterval: int(500, 'Interval between heartbeats to the controllers. The default in Apache RocketMQ is 1000.', ms),
  controllerHeartBeatTimeoutMills: int(
    2000,
    'Time without a heartbeat after which controllers consider this broker dead. The default in Apache RocketMQ is 10000.',
    ms,
  ),
  checkSyncStateSetPeriod: int(500, "Interval between a master's checks for lagging slaves. The default in Apache RocketMQ is 5000.", ms),
  syncBrokerMetadataPeriod: int(
    1000,
    'Interval at which the broker asks the controllers for the current master. The default in Apache RocketMQ is 5000.',
    ms,
  ),
  syncControllerMetadataPeriod: int(10_000, 'Interval at which the broker looks up the controller leader.', ms),
};

/** As Java: the HA keys of MessageStoreConfig and the controller keys of BrokerConfig. */
export const replicationSettings = { ...linkSettings, ...controllerModeSettings };
