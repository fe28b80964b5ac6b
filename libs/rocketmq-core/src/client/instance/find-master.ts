import type { MessageQueue } from '../../protocol/index.js';
import { missingMaster } from '../errors.js';
import type { RouteFinder } from './route-finder.js';
import type { RouteTable } from './route-table.js';

/**
 * The address of the master of a broker. Asks the name servers when it is not known.
 * @returns undefined when the name servers do not know it either
 * @throws OperationFailed when no name server answers
 */
export async function findMaster(
  { brokerName, topic }: Pick<MessageQueue, 'brokerName' | 'topic'>,
  table: Pick<RouteTable, 'masterAddress'>,
  routes: Pick<RouteFinder, 'refresh'>,
): Promise<string | undefined> {
  const known = table.masterAddress(brokerName);
  if (known !== undefined) return known;
  await routes.refresh(topic);
  return table.masterAddress(brokerName);
}

/** As `findMaster`. @throws OperationFailed also when the name servers know no master */
export async function needMaster(
  queue: Pick<MessageQueue, 'brokerName' | 'topic'>,
  { table, routes }: { readonly table: Pick<RouteTable, 'masterAddress'>; readonly routes: Pick<RouteFinder, 'refresh'> },
): Promise<string> {
  const address = await findMaster(queue, table, routes);
  if (address === undefined) throw missingMaster(queue.brokerName);
  return address;
}
