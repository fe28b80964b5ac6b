import type { ClientOptions, PushConsumerOptions } from '../../../src/client/index.js';
import { type JavaConf } from '../../kit/java-cluster.js';

/** With TEST_DEFAULTS=1 the scenarios run with Apache's default times. */
export const hasShortTimes = process.env.TEST_DEFAULTS !== '1';

/** Limit for a rebalance, a check or a retry. */
export const patienceMs = hasShortTimes ? 90_000 : 240_000;

/**
 * Most checks of a transaction. Apache also counts a check without a connected producer. With one check each second, its 15 would be over before a
 * client on a busy machine has reconnected after a restart.
 */
export const transactionCheckMax = hasShortTimes ? 60 : 15;

// Settings that the scenarios need and that are off by default.
const switches: JavaConf = { enablePropertyFilter: true, recallMessageEnable: true, updateBrokerConfigEnable: true };

/** Keys of broker.conf, for Apache's broker and for ours. */
export const brokerSettings: JavaConf = hasShortTimes
  ? {
      ...switches,
      transactionTimeOut: 1000,
      transactionCheckInterval: 1000,
      transactionCheckMax,
      transactionOpBatchInterval: 200,
      // Level 3 is the first level of retries.
      messageDelayLevel: '1s 2s 1s 1s 1s 1s 1s 1s 1s 1s 1s 1s 1s 1s 1s 1s 1s 4s',
      flushConsumerOffsetInterval: 1000,
      flushDelayOffsetInterval: 1000,
    }
  : { ...switches, transactionCheckMax };

/**
 * Two threads of Java's client can each open a connection (NettyRemotingClient.createChannelAsync), of which one stays open and silent. Apache's
 * broker lists the client once for each (ConsumerGroupInfo.getAllClientId), so some queues have no consumer until the silent one expires.
 */
export const apacheSettings: JavaConf = hasShortTimes ? { channelExpiredTimeout: 30_000 } : {};

/** System properties of an Apache broker. */
export const javaBrokerProperties: readonly string[] = [];

/** System properties of the Java client. Without unlockDelayTimeMills, because a shorter one would unlock queues while their listener runs. */
export const javaClientProperties: readonly string[] = hasShortTimes
  ? ['-Drocketmq.client.rebalance.waitInterval=1000', '-Drocketmq.client.rebalance.lockInterval=1000']
  : [];

/** On a busy machine an answer may take longer than the default 3 s of both clients. */
export const answerTimeoutMs = 20_000;

export const ourClientSettings: Partial<ClientOptions> = {
  mqClientApiTimeoutMs: answerTimeoutMs,
  ...(hasShortTimes && { pollNameServerIntervalMs: 1000, heartbeatBrokerIntervalMs: 1000 }),
};

export const ourConsumerSettings: Partial<PushConsumerOptions> = hasShortTimes
  ? { persistConsumerOffsetIntervalMs: 1000, rebalanceIntervalMs: 1000, lockIntervalMs: 1000 }
  : {};
