import type { BrokerConfig } from 'rocketmq-core/broker';

const MIB = 1024 * 1024;

/** How the broker of `rocketmq dev` differs from Apache's defaults. */
export const devBrokerSettings: Partial<BrokerConfig> = {
  enablePropertyFilter: true,
  traceTopicEnable: true,
  recallMessageEnable: true,
  updateBrokerConfigEnable: true,
  // Apache's files have up to 1 GiB each, which some file systems and most backups allocate in full. Existing folders depend on these sizes.
  mappedFileSizeCommitLog: 64 * MIB,
  mappedFileSizeConsumeQueue: 20 * 10_000,
  mappedFileSizeTimerLog: 4 * MIB,
  maxHashSlotNum: 100_000,
  maxIndexNum: 400_000,
  // The disk of a laptop is often 90 % full, and the machine sleeps at 4 o'clock.
  diskSpaceAmpleSize: 1024 * MIB,
  deleteWhen: Array.from({ length: 24 }, (_, hour) => hour).join(';'),
};
