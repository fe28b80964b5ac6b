import {
  type ConsumerConnection,
  decodeConsumerConnection,
  decodeGroupList,
  GetConsumerConnectionList,
  NO_REPLIES_PROPERTY,
  QueryTopicConsumeByWho,
  ResponseCode,
} from '../../../../protocol/index.js';
import type { Clock } from '../../../../runtime/index.js';
import { isCallRefused } from '../../../errors.js';
import type { BrokerCalls } from '../../../instance/calls.js';
import type { RouteTable } from '../../../instance/route-table.js';
import type { ReceivedMessage } from '../../../message-types.js';
import { ReadingCache } from './reading-cache.js';

/** A reading is reused only briefly, so that a service that has just started is noticed. */
const READING_MS = 1000;
/** A frozen member must not use up the time of the caller. */
const REPORT_TIMEOUT_MS = 1000;

interface OtherGroupsParts {
  readonly settings: { readonly group: string };
  readonly calls: Pick<BrokerCalls, 'ask' | 'runningInfo'>;
  readonly table: Pick<RouteTable, 'masterAddress'>;
  readonly callTimeoutMs: number;
  readonly clock: Clock;
}

interface Subscriber {
  readonly group: string;
  readonly tagsSet: readonly string[];
  readonly noReplies: readonly string[];
}

/** Finds the other groups that are connected to the broker of a request, subscribe to it, and may reply to it. */
export class OtherGroups {
  private readonly subscribers: ReadingCache<readonly Subscriber[]>;

  constructor(private readonly parts: OtherGroupsParts) {
    this.subscribers = new ReadingCache(parts.clock, READING_MS);
  }

  /** An SQL92 selector counts as a match. @returns undefined if the broker does not tell this client */
  async of({ topic, tags = '', queue: { brokerName } }: ReceivedMessage): Promise<readonly string[] | undefined> {
    const subscribers = await this.subscribers.get(`${brokerName} ${topic}`, () => this.read(brokerName, topic));
    return subscribers
      ?.filter(({ tagsSet }) => tagsSet.length === 0 || tagsSet.includes(tags))
      .filter(({ noReplies }) => !noReplies.includes(`${topic}:*`) && !noReplies.includes(`${topic}:${tags}`))
      .map(({ group }) => group);
  }

  private async read(brokerName: string, topic: string): Promise<readonly Subscriber[] | undefined> {
    const { settings, calls, table, callTimeoutMs: timeoutMs } = this.parts;
    const address = table.masterAddress(brokerName);
    if (address === undefined) return undefined;
    // The list also has the groups that have only left their offsets behind.
    const { groupList } = decodeGroupList((await calls.ask(address, QueryTopicConsumeByWho, { topic }, { timeoutMs })).body);
    const others = groupList.filter((group) => group !== settings.group);
    return (await Promise.all(others.map((group) => this.subscribersOf(address, group, topic)))).flat();
  }

  private async subscribersOf(address: string, group: string, topic: string): Promise<Subscriber[]> {
    const { calls, callTimeoutMs: timeoutMs } = this.parts;
    try {
      const { body } = await calls.ask(address, GetConsumerConnectionList, { consumerGroup: group }, { timeoutMs });
      const { subscriptionTable, connectionSet } = decodeConsumerConnection(body);
      const subscription = [...subscriptionTable.values()].find((one) => one.topic === topic);
      if (subscription === undefined) return [];
      return [{ group, tagsSet: subscription.tagsSet, noReplies: await this.noRepliesOf(address, group, connectionSet) }];
    } catch (error) {
      if (isCallRefused(error) && error.responseCode === ResponseCode.CONSUMER_NOT_ONLINE) return [];
      throw error;
    }
  }

  /** All members must agree, because they can differ during a deployment. A member that does not tell may reply to anything. */
  private async noRepliesOf(address: string, group: string, members: ConsumerConnection['connectionSet']): Promise<readonly string[]> {
    const ask = async ({ clientId, language = 'NODE_JS' }: (typeof members)[number]) => {
      // Apache 4.9 lists our clients without a language.
      if (language !== 'NODE_JS') return [];
      const info = await this.parts.calls.runningInfo(address, group, clientId, { timeoutMs: REPORT_TIMEOUT_MS }).catch(() => undefined);
      return info?.properties.get(NO_REPLIES_PROPERTY)?.split('\n') ?? [];
    };
    const [first, ...others] = members;
    const candidates = first === undefined ? [] : await ask(first);
    const lists = candidates.length === 0 ? [] : await Promise.all(others.map(ask));
    return candidates.filter((destination) => lists.every((list) => list.includes(destination)));
  }
}
