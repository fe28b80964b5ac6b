import type { BrokerConfig } from './broker-config.js';
import { replicationSettings } from './replication-settings.js';

type CopySettings = Partial<Pick<BrokerConfig, 'enableControllerMode' | 'brokerRole' | 'inSyncReplicas' | 'minInSyncReplicas'>>;
type CopyKey = 'inSyncReplicas' | 'minInSyncReplicas';

/**
 * Fixed roles read `inSyncReplicas` and controller mode reads `minInSyncReplicas`, but an operator who states either expects that many copies.
 * Both get the number in effect, so that the result keeps its meaning when it is printed or passed on with all its keys.
 */
export function withStatedCopies<T extends CopySettings>(config: T, isGiven = (key: CopyKey) => config[key] !== undefined): T {
  const isElected = config.enableControllerMode === true;
  if (!isElected && config.brokerRole !== 'SYNC_MASTER') return config;
  const [read, other]: [CopyKey, CopyKey] = isElected ? ['minInSyncReplicas', 'inSyncReplicas'] : ['inSyncReplicas', 'minInSyncReplicas'];
  const copies = Math.max(config[read] ?? replicationSettings[read].fallback, isGiven(other) ? (config[other] ?? 0) : 0);
  return { ...config, inSyncReplicas: copies, minInSyncReplicas: copies };
}
