import type { BrokerConfig } from 'rocketmq-core/broker';
import { applicationFeatures } from 'rocketmq-core/internal/service';
import { smallFileSizes } from 'rocketmq-core/internal/base';

const MIB = 1024 * 1024;

/** How the broker of `rocketmq dev` differs from the defaults. */
export const devBrokerSettings: Partial<BrokerConfig> = {
  ...applicationFeatures,
  updateBrokerConfigEnable: true,
  // Nobody needs these messages after a power failure, and a flush takes tens of milliseconds on some laptops.
  flushDiskType: 'ASYNC_FLUSH',
  enabledAppendPropCRC: false,
  // A watch mode restarts the application without a shutdown, and its ordered listeners would wait a minute for their own locks.
  unlockQueuesOnDisconnect: true,
  // Some file systems and most backups allocate sparse files in full.
  ...smallFileSizes,
  // The disk of a laptop is often 90 % full, and the machine sleeps at 4 o'clock. The groups of past experiments must not fill it.
  diskSpaceAmpleSize: 1024 * MIB,
  keepUnconsumedMessages: false,
  deleteWhen: Array.from({ length: 24 }, (_, hour) => hour).join(';'),
};
