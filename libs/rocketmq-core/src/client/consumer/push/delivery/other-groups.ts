import { decodeGroupList, QueryTopicConsumeByWho, ResponseCode, type SubscriptionData } from '../../../../protocol/index.js';
import type { Clock } from '../../../../runtime/index.js';
import { isCallRefused } from '../../../errors.js';
import type { BrokerCalls } from '../../../instance/calls.js';
import type { RouteTable } from '../../../instance/route-table.js';
import type { ReceivedMessage } from '../../../message-types.js';

/** A reading is reused only briefly, so that a service that has just started is noticed. */
const READING_MS = 1000;

interface OtherGroupsParts {
  readonly settings: { readonly group: string };
  readonly calls: Pick<BrokerCalls, 'ask' | 'groupSubscriptions'>;
  readonly table: Pick<RouteTable, 'masterAddress'>;
  readonly callTimeoutMs: number;
  readonly clock: Clock;
}

type Subscriptions = readonly SubscriptionData[] | undefined;

/** Finds the other groups that are connected to the broker of a message and subscribe to it. */
export class OtherGroups {
  private readonly readings = new Map<string, { expiresMs: number; readonly subscriptions: Promise<Subscriptions> }>();

  constructor(private readonly parts: OtherGroupsParts) {}

  /** An SQL92 selector counts as a match. @returns undefined if the broker does not tell this client */
  async receive({ topic, tags = '', queue: { brokerName } }: ReceivedMessage): Promise<boolean | undefined> {
    const { clock } = this.parts;
    const key = `${brokerName} ${topic}`;
    let reading = this.readings.get(key);
    if (reading === undefined || clock.monotonic() > reading.expiresMs) {
      const earlier = reading?.subscriptions;
      reading = { expiresMs: Infinity, subscriptions: this.read(brokerName, topic).catch(() => earlier) };
      this.readings.set(key, reading);
    }
    const subscriptions = await reading.subscriptions;
    // The time counts from the response, or a slow broker would be asked for every message.
    reading.expiresMs = Math.min(reading.expiresMs, clock.monotonic() + READING_MS);
    return subscriptions?.some(({ tagsSet }) => tagsSet.length === 0 || tagsSet.includes(tags));
  }

  private async read(brokerName: string, topic: string): Promise<Subscriptions> {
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
    const all = await Promise.all(groupList.filter((group) => group !== settings.group).map(subscriptionsOf));
    return all.flat().filter((subscription) => subscription.topic === topic);
  }
}
