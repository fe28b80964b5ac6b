import { isRetryTopic } from '../src/instrumentation.js';
import { ADMIN_LIMITS } from './request-limits.js';
import type { Client, StoredMessage } from './topic-reader.js';
import type { Timeline } from './work-watch.js';

type Admin = ReturnType<Client['admin']>;
type Selector = Parameters<ReturnType<Client['litePullConsumer']>['subscribe']>[1];
type Connections = NonNullable<Awaited<ReturnType<Admin['groups']['connections']>>>;
type Subscription = Connections['subscriptionTable'] extends ReadonlyMap<string, infer S> ? S : never;
/** The connections of a group, by the address of each broker that has some. */
type Members = readonly (readonly [string, Connections])[];

type Queues = Awaited<ReturnType<Admin['topics']['stats']>>;

const MASTER_ID = 0;

/** Reads from the connected consumers which messages they still have to consume. Brokers get this information only every few seconds. */
export class GroupWatch {
  constructor(
    private readonly admin: Admin,
    private readonly timeline: Timeline,
    /** Reads all messages of a topic. */
    private readonly messages: (topic: string) => Promise<readonly StoredMessage[]>,
  ) {}

  /**
   * The selector of a further member for each topic of a group, including the retry topic. It is that of the connected members, because the
   * broker reports any other as a conflict. Where they disagree, it selects all messages, because only the widest selector gets queues.
   */
  async selectors(group: string): Promise<ReadonlyMap<string, Selector>> {
    const subscriptions = subscriptionsOf(await this.members(group, await this.brokers()));
    const { conflicts } = await this.forwarded(this.admin.members.ofGroup(group, ADMIN_LIMITS));
    const selectorOf = ({ topic, expressionType, subString }: Subscription): Selector =>
      conflicts.some((conflict) => conflict.topic === topic)
        ? '*'
        : { type: expressionType === 'SQL92' ? 'SQL92' : 'TAG', expression: subString };
    return new Map([...subscriptions].map(([topic, subscription]) => [topic, selectorOf(subscription)]));
  }

  /** Whether the connected members of a group share single messages instead of queues. */
  async sharesMessages(group: string): Promise<boolean> {
    return arePopping(await this.members(group, await this.brokers()));
  }

  /** `group: topic (count)` for each topic with waiting messages. */
  async waitingMessages(): Promise<readonly string[]> {
    const brokers = await this.brokers();
    const groups = await Promise.all(
      [...(await this.groups(brokers))].map(async (name) => [name, await this.members(name, brokers)] as const),
    );
    const topics = [...new Set(groups.flatMap(([, members]) => [...subscriptionsOf(members).keys()]))];
    const before = await this.queuesOf(topics);
    const left = (await Promise.all(groups.map(([group, members]) => this.waitingFor(group, members, before)))).flat();
    if (left.length > 0) return left;
    // A listener may have sent a message, and ended, after the topic of that message was checked.
    const after = await this.queuesOf(topics);
    return topics.filter((topic) => totalOf(after.get(topic)) !== totalOf(before.get(topic))).map((topic) => `${topic} (new messages)`);
  }

  private async waitingFor(group: string, members: Members, queues: ReadonlyMap<string, Queues>): Promise<readonly string[]> {
    const left: string[] = [];
    for (const [topic, subscription] of subscriptionsOf(members)) {
      const isPopped = arePopping(members) && !isRetryTopic(topic);
      const count = await (isPopped ? this.countPopped(group, topic, members) : this.count(group, subscription, queues.get(topic) ?? []));
      if (count > 0) left.push(`${group}: ${topic} (${count})`);
    }
    return left;
  }

  private async queuesOf(topics: readonly string[]): Promise<ReadonlyMap<string, Queues>> {
    return new Map(await Promise.all(topics.map(async (topic) => [topic, await this.admin.topics.stats(topic, ADMIN_LIMITS)] as const)));
  }

  private async groups(brokers: readonly string[]): Promise<ReadonlySet<string>> {
    const groups = new Set<string>();
    for (const address of brokers) for (const group of (await this.admin.groups.configs(address, ADMIN_LIMITS)).keys()) groups.add(group);
    return groups;
  }

  private async members(group: string, brokers: readonly string[]): Promise<Members> {
    const found: [string, Connections][] = [];
    for (const address of brokers) {
      const connections = await this.admin.groups.connections(group, address, ADMIN_LIMITS);
      if (connections !== undefined) found.push([address, connections]);
    }
    return found;
  }

  // The consumer's offset passes a message that the broker filters out only with the next message that it gets, so such messages are not counted.
  private async count(group: string, subscription: Subscription, queues: Queues): Promise<number> {
    if (totalOf(queues) === 0) return 0;
    const known = [...(await this.forwarded(this.admin.clients.offsets(group, subscription.topic, ADMIN_LIMITS))).values()].flat();
    const offsetOf = ({ topic, brokerName, queueId }: StoredMessage['queue']) =>
      known.find(([one]) => one.brokerName === brokerName && one.queueId === queueId && one.topic === topic)?.[1] ?? 0;
    const lag = queues.reduce(
      (sum, [queue, { minOffset, maxOffset }]) => sum + Math.max(0, maxOffset - Math.max(minOffset, offsetOf(queue))),
      0,
    );
    // Reading the messages needs a consumer, whose start costs more than all other requests together.
    if (lag === 0 || takesAll(subscription)) return lag;
    const waits = ({ queue, queueOffset, tags }: StoredMessage) =>
      offsetOf(queue) <= queueOffset && tags !== undefined && [...subscription.tagsSet].includes(tags);
    return (await this.messages(subscription.topic)).filter(waits).length;
  }

  /**
   * The lag also counts messages that wait for their next attempt, so it is not enough. Nothing can be consumed now when no member has a message and
   * each one waits at the broker. The members are asked twice: a message may reach one, and its handler begin, between the questions.
   */
  private async countPopped(group: string, topic: string, members: Members): Promise<number> {
    const { groups } = this.admin;
    const lag = (await groups.lag(group, topic, ADMIN_LIMITS)) + (await groups.retryLag(group, topic, ADMIN_LIMITS));
    if (lag === 0 || (await this.hasMessages(group, members))) return lag;
    for (const [address, { connectionSet }] of members)
      if ((await groups.idleCount(group, topic, address, ADMIN_LIMITS)) < connectionSet.length) return lag;
    return (await this.hasMessages(group, members)) ? lag : 0;
  }

  private async hasMessages(group: string, members: Members): Promise<boolean> {
    for (const { clientId } of members.flatMap(([, { connectionSet }]) => connectionSet)) {
      const { mqPopTable } = await this.forwarded(this.admin.clients.runningInfo({ group, clientId }, ADMIN_LIMITS));
      if (mqPopTable.some(([, { waitAckCount }]) => waitAckCount > 0)) return true;
    }
    return false;
  }

  /** Blocks `advance` until the response arrives, because the broker applies its own short timeout when it forwards a request to a consumer. */
  private forwarded<T>(request: Promise<T>): Promise<T> {
    const work = this.timeline.watch(() => 'busy');
    return request.finally(() => work.cancel());
  }

  // Not the brokers of TBW102, which exists only where topics are created automatically.
  private async brokers(): Promise<readonly string[]> {
    const { brokerAddrTable } = await this.admin.cluster.info(ADMIN_LIMITS);
    return [...brokerAddrTable.values()].flatMap(({ brokerAddrs }) => brokerAddrs.get(MASTER_ID) ?? [...brokerAddrs.values()].slice(0, 1));
  }
}

const arePopping = (members: Members): boolean => members.some(([, { consumeType }]) => consumeType === 'CONSUME_POP');

const subscriptionsOf = (members: Members): ReadonlyMap<string, Subscription> =>
  new Map(members.flatMap(([, { subscriptionTable }]) => [...subscriptionTable]));

const totalOf = (queues: Queues = []): number => queues.reduce((sum, [, { maxOffset }]) => sum + maxOffset, 0);

const takesAll = ({ subString, expressionType }: Subscription): boolean =>
  expressionType === 'SQL92' || subString === '*' || subString === '';
