import { GetBrokerConfig } from '../../protocol/index.js';
import { readPropertiesText } from '../../runtime/index.js';
import type { BrokerConfig } from '../config/broker-config.js';
import type { Call } from './replica-calls.js';

/** A difference in these may not show until the first segment is full or the slave is promoted, possibly months later. */
const sharedKeys = [
  'brokerClusterName',
  'mappedFileSizeCommitLog',
  'messageDelayLevel',
  'timerWheelEnable',
  'timerPrecisionMs',
  'timerRollWindowSlot',
] as const;

/** @returns a sentence for each setting in which this slave must agree with its master and does not @throws OperationFailed */
export async function settingDifferences(call: Call, config: BrokerConfig): Promise<string[]> {
  const ofMaster = readPropertiesText((await call(GetBrokerConfig, {})).body?.toString() ?? '');
  return sharedKeys
    .filter((key) => ofMaster.has(key) && ofMaster.get(key)?.trim() !== String(config[key]).trim())
    .map((key) => `${key}=${String(config[key])} must be ${ofMaster.get(key)}, as at the master`);
}
