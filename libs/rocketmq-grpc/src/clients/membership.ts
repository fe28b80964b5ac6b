import { KIB } from 'rocketmq-core/internal/base';
import {
  encodeHeartbeatData,
  FROM_GRPC_CLIENT,
  HeartBeat,
  UnregisterClient,
  type ConsumerData,
  type SubscriptionData,
} from 'rocketmq-core/internal/protocol';
import type { BrokerLink, LinkParts } from '../cluster/broker-link.js';
import type { TopicRoute } from '../cluster/topic-route.js';
import { Code } from '../wire/enums.js';
import { ENTRIES_MAX } from '../wire/names.js';
import { refuse } from '../wire/status.js';

const HEARTBEAT_MS = 10_000;
const TIMEOUT_MS = 1000;
const EXPRESSIONS_LENGTH_MAX = 256 * KIB;

/** Keeps a client in its groups at the brokers of its topics, so that tools list it, brokers can reach it, and no other member skips its messages. */
export class Membership {
  /** An SDK's consumer has one group. */
  group: string | undefined;
  readonly subscriptions: Map<string, SubscriptionData> = new Map();
  /** As in Apache's proxy, a producer joins a group with the name of each of its topics. */
  private readonly published = new Set<string>();
  private preparation: { readonly group: string; readonly done: Promise<void> } | undefined;
  private dueAtMs = 0;
  /** The addresses to which the last heartbeat was sent. */
  private announcedTo: readonly string[] = [];

  constructor(
    private readonly clientId: string,
    private readonly link: BrokerLink,
    private readonly parts: LinkParts,
  ) {
    link.remoting.onClose(() => (this.dueAtMs = 0));
  }

  /** @throws Refusal */
  publish(topic: string): void {
    if (this.published.has(topic)) return;
    if (this.published.size >= ENTRIES_MAX) refuse(Code.BAD_REQUEST, `a producer can use at most ${ENTRIES_MAX} topics for transactions`);
    this.published.add(topic);
    this.dueAtMs = 0;
  }

  /** Must precede the first lookup of the group, so that the topics of its first consumer decide whether it is ordered. Never rejects. */
  async prepareGroup(group: string, topics: readonly string[]): Promise<void> {
    if (topics.length === 0) return;
    if (this.preparation?.group !== group) this.preparation = { group, done: this.parts.cluster.prepareGroup(group, topics) };
    await this.preparation.done;
  }

  /** Also for each receive, because the SDKs report a new subscription only after minutes. @returns whether it is new @throws Refusal */
  subscribe(group: string, subscription: SubscriptionData): boolean {
    const { subscriptions } = this;
    if (group !== this.group) subscriptions.clear();
    this.group = group;
    if (subscriptions.get(subscription.topic)?.subString === subscription.subString) return false;
    subscriptions.delete(subscription.topic);
    const length = [...subscriptions.values(), subscription].reduce((sum, { subString }) => sum + subString.length, 0);
    if (subscriptions.size >= ENTRIES_MAX || length > EXPRESSIONS_LENGTH_MAX)
      refuse(
        Code.BAD_REQUEST,
        `a consumer can subscribe to at most ${ENTRIES_MAX} topics, and its filters must not exceed ${EXPRESSIONS_LENGTH_MAX} characters in total`,
      );
    subscriptions.set(subscription.topic, { ...subscription, subVersion: this.parts.clock.now() });
    this.dueAtMs = 0;
    return true;
  }

  /** Never rejects. @param canBeAsked whether checks of transactions reach the client */
  async announceIfDue(canBeAsked: boolean): Promise<void> {
    const nowMs = this.parts.clock.monotonic();
    const isDue = nowMs >= this.dueAtMs;
    if (isDue) this.dueAtMs = nowMs + HEARTBEAT_MS;
    else if (this.group === undefined) return;
    const addresses = await this.addresses();
    // A consumer does not wait for its next heartbeat when a broker has been added.
    if (this.link.isClosing || (!isDue && addresses.every((address) => this.announcedTo.includes(address)))) return;
    this.announcedTo = addresses;
    const producerDataSet = canBeAsked ? [...this.published].map((groupName) => ({ groupName })) : [];
    const heartbeat = {
      clientID: this.clientId,
      consumerDataSet: this.consumerData(),
      producerDataSet,
      heartbeatFingerprint: 0,
      withoutSub: false,
    };
    const options = { body: encodeHeartbeatData(heartbeat), ext: new Map([[FROM_GRPC_CLIENT, 'true']]), timeoutMs: TIMEOUT_MS };
    await Promise.allSettled(addresses.map((address) => this.link.remoting.invoke(address, HeartBeat, {}, options)));
  }

  /**
   * Our brokers then answer the held requests of the client. Never rejects.
   * @param mayReturn whether the brokers keep the messages that only this client subscribes to
   */
  async leave(mayReturn: boolean): Promise<void> {
    const { remoting } = this.link;
    if (this.group === undefined) return;
    const header = { clientID: this.clientId, consumerGroup: this.group, mayReturn };
    const connected = (await this.addresses()).filter((address) => remoting.isConnected(address));
    await Promise.allSettled(connected.map((address) => remoting.invoke(address, UnregisterClient, header, { timeoutMs: TIMEOUT_MS })));
  }

  private consumerData(): ConsumerData[] {
    const { group: groupName } = this;
    if (groupName === undefined) return [];
    const subscriptionDataSet = [...this.subscriptions.values()];
    return [
      {
        groupName,
        subscriptionDataSet,
        consumeType: 'CONSUME_POP',
        consumeFromWhere: 'CONSUME_FROM_LAST_OFFSET',
        messageModel: 'CLUSTERING',
        unitMode: false,
      },
    ];
  }

  /** A consumer also joins at the slaves, which must know its subscriptions as soon as they are elected. */
  private async addresses(): Promise<string[]> {
    const topics = [...this.published, ...this.subscriptions.keys()];
    const routes = await Promise.allSettled(topics.map((topic) => this.parts.cluster.route(topic)));
    const addressesIn = ({ masters, replicas }: TopicRoute) => (this.group === undefined ? [...masters.values()] : replicas);
    return [...new Set(routes.flatMap((route) => (route.status === 'fulfilled' ? addressesIn(route.value) : [])))];
  }
}
