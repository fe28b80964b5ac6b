import type { RocketMQConnectionOptions } from '../../../src/index.js';
import type { ServiceOptions } from '../database/service.js';

/** The option with which an application makes its ordinary code join. */
export type Mode = 'defaults' | 'joinTransactions' | 'no option';

export const optionsOf = (mode: Mode, rocketmq: RocketMQConnectionOptions = {}): ServiceOptions =>
  mode === 'defaults' ? { rocketmq: { ...rocketmq, defaults: '0.6' } } : { rocketmq, joinTransactions: mode === 'joinTransactions' };
