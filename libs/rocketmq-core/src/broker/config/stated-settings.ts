import type { BrokerConfig } from './broker-config.js';
import { withStatedCopies } from './stated-copies.js';

type Stated = Partial<BrokerConfig>;
type IsGiven = (key: keyof Stated) => boolean;

/** The defaults of a broker that behaves like a hosted cluster. */
export const NO_AUTO_CREATION = { autoCreateTopicEnable: false, autoCreateSubscriptionGroup: false };

/** An operator who limits the messages of a pull with Apache's setting expects the limit to apply to every consumer. */
export function withStatedPullLimit<T extends Stated>(config: T, isGiven: IsGiven = (key) => config[key] !== undefined): T {
  if (!isGiven('maxTransferCountOnMessageInMemory') || isGiven('maxTransferCountOnLargePull')) return config;
  return { ...config, maxTransferCountOnLargePull: config.maxTransferCountOnMessageInMemory };
}

/** Derives the settings that follow from those that the operator has stated. */
export function withStatedSettings<T extends Stated>(config: T, isGiven?: IsGiven): T {
  return withStatedPullLimit(withStatedCopies(config, isGiven), isGiven);
}
