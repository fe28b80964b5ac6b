import { decodeGroupList, QueryTopicConsumeByWho, ResponseCode, type SubscriptionData } from '../../../../protocol/index.js';
import type { Clock } from '../../../../runtime/index.js';
import { isCallRefused } from '../../../errors.js';
import type { BrokerCalls } from '../../../instance/calls.js';
import type { RouteTable } from '../../../instance/route-table.js';
import type { ReceivedMessage } from '../../../message-types.js';
import { ReadingCache } from './reading-cache.js';

/** A reading is reused only briefly, so that a service that has just started is noticed. */
const READING_MS = 1000;

interface OtherGroupsParts {
  readonly settings: { readonly group: string };
  readonly calls: Pick<BrokerCalls, 'ask' | 'groupSubscriptions'>;
  readonly table: Pick<RouteTable, 'masterAddress'>;
  readonly callTimeoutMs: number;
  readonly clock: Clock;
}

interface Subscriber {
  readonly group: string;
  readonly tagsSet: readonly string[];
}

/** Finds the other groups that are connected to the broker of a message and subscribe to it. */
export class OtherGroups {
  private readonly subscribers: ReadingCache<readonly Subscriber[]>;

  constructor(private readonly parts: OtherGroupsParts) {
    this.subscribers = new ReadingCache(parts.clock, READING_MS);
  }

  /** An SQL92 selector counts as a match. @returns undefined if the broker does not tell this client */
  async of({ topic, tags = '', queue: { brokerName } }: ReceivedMessage): Promise<readonly string[] | undefined> {
    const subscribers = await this.subscribers.get(`${brokerName} ${topic}`, () => this.read(brokerName, topic));
    return subscribers?.filter(({ tagsSet }) => tagsSet.length === 0 || tagsSet.includes(tags)).map(({ group }) => group);
  }

  private async read(brokerName: string, topic: string): Promise<readonly Subscriber[] | undefined> {
    const { settings, calls, table, callTimeoutMs: timeoutMs } = this.parts;
    const address = table.masterAddress(brokerName);
    if (address === undefined) return undefined;
    // The list also has the groups that have only left their offsets behind.
    const { groupList } = decodeGroupList((await calls.ask(address, QueryTopicConsumeByWho, { topic }, { timeoutMs })).body);
    const subscriptionsOf = (group: string) =>
      calls.groupSubscriptions(address, group, { timeoutMs }).catch((error: unknown): readonly SubscriptionData[] => {
        if (isCallRefused(error) && error.responseCode === ResponseCode.CONSUMER_NOT_ONLINE) return [];
        throw error;
      });
    const subscribersOf = async (group: string) =>
      (await subscriptionsOf(group)).filter((subscription) => subscription.topic === topic).map(({ tagsSet }) => ({ group, tagsSet }));
    return (await Promise.all(groupList.filter((group) => group !== settings.group).map(subscribersOf))).flat();
  }
}
