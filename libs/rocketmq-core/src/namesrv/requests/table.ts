import { ChangeLog } from '../../auth/index.js';
import type { NamesrvConfig } from '../config.js';
import { brokerRequests } from './brokers.js';
import type { NamesrvParts, NamesrvRoute, Row } from './serve.js';
import { settingRequests } from './settings.js';
import { topicRequests } from './topics.js';

/** Route requests have their own lane, as in Java: registrations and tools never keep clients from finding brokers. */
export const namesrvLanes = (config: NamesrvConfig) => ({
  route: config.clientRequestThreadPoolQueueCapacity,
  default: config.defaultThreadPoolQueueCapacity,
});

/** Every request that a name server answers. */
const requests: Readonly<Record<string, Row<NamesrvParts>>> = { ...topicRequests, ...brokerRequests, ...settingRequests };

/** The requests as one name server serves them. */
export function namesrvRoutes(parts: NamesrvParts): NamesrvRoute[] {
  const changes = new ChangeLog(parts.clock, parts.logger);
  return Object.values(requests).map((row) => changes.watch(row(parts)));
}
