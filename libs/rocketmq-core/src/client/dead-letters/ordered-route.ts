// Finds out whether a group consumes in order, and how such a group can take its dead letters back.
import { isOperationFailed } from '../../base/index.js';
import {
  type ConsumerRunningInfo,
  dlqTopic,
  GetTopicStatsInfo,
  isRetryTopic,
  ORDERS_RESENT_LETTERS,
  retryTopic,
} from '../../protocol/index.js';
import { type Clock, sleep } from '../../runtime/index.js';
import type { AdminCall } from '../admin/admin-call.js';
import type { AdminClient } from '../admin/admin-client.js';
import { mapConcurrently } from '../admin/cluster-result.js';
import { InvalidInput } from '../errors.js';
import { compareText } from '../message-queues.js';
import { type LetterBroker, placeAt, type RetryRoute } from './retry-route.js';

interface OrderedRouteParts {
  readonly admin: Pick<AdminClient, 'clients'>;
  readonly call: AdminCall;
  readonly clock: Clock;
}

/** Members that have just started need a moment to take the queue of the retry topic. */
const OWNER_CHECKS_MAX = 6;
const OWNER_PAUSE_MS = 500;

const isOrderly = (report: ConsumerRunningInfo | undefined) => report?.properties.get('PROP_CONSUMEORDERLY') === 'true';

const refusal = (group: string, cause: string) =>
  new InvalidInput(
    'to',
    `group ${group} consumes in order, and ${cause}, so its dead letters stay pending. To resend them to all groups of their topic, ` +
      "set the `to` option to 'topic' (--to topic on the command line)",
  );

/**
 * All letters go to one queue of the retry topic, one after the other, because its members keep the order only within a queue.
 * @param brokers those with dead letters of the group
 * @returns undefined unless a connected member consumes in order
 * @throws InvalidInput if a member or the brokers cannot take such a resend; CallRefused, OperationFailed
 */
export async function orderedRoute(
  parts: OrderedRouteParts,
  group: string,
  { brokers, clientIds }: { readonly brokers: readonly LetterBroker[]; readonly clientIds: readonly string[] },
): Promise<RetryRoute | undefined> {
  const ask = (clientId: string) => reportOf(parts, group, clientId);
  const first = clientIds[0] === undefined ? undefined : await ask(clientIds[0]);
  if (first !== undefined && !isOrderly(first)) return undefined;
  let reports = [first, ...(await mapConcurrently(clientIds.slice(1), ask))];
  if (!reports.some(isOrderly)) return undefined;
  if (reports.includes(undefined)) throw refusal(group, 'one of its members does not respond');
  if (!reports.every((report) => report?.properties.has(ORDERS_RESENT_LETTERS)))
    throw refusal(group, 'not all of its members are orderly push consumers of this project in 0.14.0 or later');
  const names = await ableBrokers(parts, group, brokers);
  if (names.length === 0) throw refusal(group, 'its brokers are not those of this project in 0.14.0 or later');
  for (let checks = 1; ; checks += 1) {
    const brokerName = names.find((name) => reports.some((report) => ownsRetries(report, name)));
    if (brokerName !== undefined) return () => ({ ...placeAt(brokerName, retryTopic(group)), orderKey: group });
    if (checks === OWNER_CHECKS_MAX) throw refusal(group, `none of its members reads ${retryTopic(group)} at present`);
    await sleep(parts.clock, OWNER_PAUSE_MS);
    reports = await mapConcurrently(clientIds, ask);
  }
}

const ownsRetries = (report: ConsumerRunningInfo | undefined, brokerName: string): boolean =>
  report?.mqTable.some(([queue]) => isRetryTopic(queue.topic) && queue.brokerName === brokerName && queue.queueId === 0) === true;

/** Sorted, so that a resend that is continued uses the same queue. Other brokers would make dead letters of the copies again. */
async function ableBrokers({ call }: OrderedRouteParts, group: string, brokers: readonly LetterBroker[]): Promise<string[]> {
  const names = await mapConcurrently(brokers, async ({ brokerName, address }) => {
    const { ext } = await call.broker(address, GetTopicStatsInfo, { topic: dlqTopic(group) });
    return ext.has(ORDERS_RESENT_LETTERS) ? [brokerName] : [];
  });
  return names.flat().sort(compareText);
}

/** @returns undefined if the consumer has left, or does not answer this request */
function reportOf({ admin }: OrderedRouteParts, group: string, clientId: string): Promise<ConsumerRunningInfo | undefined> {
  return admin.clients.runningInfo({ group, clientId }).catch((error: unknown) => {
    if (!isOperationFailed(error)) throw error;
    return undefined;
  });
}
