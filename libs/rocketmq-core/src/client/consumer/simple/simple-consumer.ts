import { isProtocolViolation, messageOf, RequestRejected } from '../../../base/index.js';
import { type ConsumerRunningInfo, DefaultReason, type MessageQueue, ResponseCode } from '../../../protocol/index.js';
import { POP_COUNT_MAX } from '../../config/pop-options.js';
import { duration, ranged } from '../../config/ranges.js';
import type { SimpleConsumerSettings } from '../../config/simple-options.js';
import { InvalidInput } from '../../errors.js';
import { subscriptionData } from '../../instance/group-table.js';
import type { ConsumerMembership } from '../../instance/membership.js';
import type { RouteFinder } from '../../instance/route-finder.js';
import type { ReceivedMessage } from '../../message-types.js';
import { RemoteOffsets } from '../../offsets/remote-offsets.js';
import type { Attempts, ReceiveProblem } from '../../problems/problem-table.js';
import { RebalanceLoop } from '../../rebalance/rebalance-loop.js';
import { messageIdOf, receivedMessage } from '../../received-message.js';
import type { TraceSource } from '../../tracer.js';
import { ConsumerLifecycle, SHUTDOWN_MS } from '../consumer-lifecycle.js';
import { clientProperties } from '../client-properties.js';
import type { ConsumerState, GroupConsumer } from '../group-consumer.js';
import { type Lease, LeaseCalls } from '../pop/lease-calls.js';
import { brokersWith, checkPopSupport, PopSource, type PopSourceParts } from '../pop/pop-source.js';
import type { Redelivery } from '../push/delivery/redelivery.js';
import { routeObstacle } from '../route-check.js';
import type { ShutdownTime } from '../shutdown-time.js';
import { type Subscription, SubscriptionTable } from '../subscription-table.js';
import { Receiver } from './receiver.js';

export interface SimpleConsumerParts extends Omit<PopSourceParts, 'firstQueues' | 'leaseCalls' | 'peers'> {
  readonly settings: SimpleConsumerSettings;
  readonly clientId: string;
  readonly routes: RouteFinder;
  readonly membership: ConsumerMembership;
  readonly redelivery: Pick<Redelivery, 'giveUp' | 'limitOf'>;
  readonly nameServers: () => readonly string[];
  readonly trace: TraceSource;
}

export interface SimpleReceiveOptions {
  /** Most messages in the result, 1 to 32; default 16. */
  readonly maxMessages?: number;
  /** How long to wait for a message, ms; default 20000. */
  readonly timeoutMs?: number;
  /** Ends the wait. No message is lost: a later call gets it, or another member. */
  readonly signal?: AbortSignal;
}

/**
 * Receives messages when the application asks for them, and leaves it to the application to acknowledge each one. The members of a group share single
 * messages, however many queues the topics have. Made by `ClientInstance.simpleConsumer`.
 */
export class SimpleConsumer implements GroupConsumer {
  /** When the consumer was created, milliseconds since the epoch. */
  readonly startedAt: number;
  private readonly lifecycle: ConsumerLifecycle;
  private readonly subscriptions: SubscriptionTable;
  private readonly leaseCalls: LeaseCalls;
  private readonly receiver: Receiver;
  private readonly leases = new WeakMap<ReceivedMessage, Lease>();
  private sources: readonly PopSource[] = [];
  private readonly routeChecks: RebalanceLoop;
  private readonly attempts = new Map<PopSource, Attempts>();

  constructor(private readonly parts: SimpleConsumerParts) {
    const { settings, clock } = parts;
    this.startedAt = clock.now();
    this.lifecycle = new ConsumerLifecycle(this, parts, () => this.receiver.serve());
    this.subscriptions = new SubscriptionTable(undefined, settings.subscriptions, this.startedAt);
    this.leaseCalls = new LeaseCalls({ ...parts, group: settings.group });
    this.routeChecks = this.createRouteChecks();
    this.receiver = new Receiver({
      sources: () => this.sources,
      pop: (source, countMax, waitMs) => this.pop(source, countMax, waitMs),
      leaseCalls: this.leaseCalls,
      invisibleTimeMs: settings.invisibleTimeMs,
      clock,
    });
  }

  get group(): string {
    return this.parts.settings.group;
  }

  get state(): ConsumerState {
    return this.lifecycle.state;
  }

  /** The subscriptions that heartbeats report. */
  get subscribed(): readonly Subscription[] {
    return this.subscriptions.all;
  }

  /** What keeps this consumer from messages now. Each problem is logged once, when it begins. */
  get problems(): readonly ReceiveProblem[] {
    return this.lifecycle.problems.all;
  }

  /**
   * Joins the group. Topics that do not exist yet are consumed as soon as they exist.
   * @throws OperationFailed when no name server answers; the start may then be tried again
   * @throws CallRefused with code 3 when a server cannot share single messages, with code 16 when the user may not use the group or a topic, and
   * when a broker cannot apply an SQL92 filter
   */
  start(): Promise<void> {
    return this.lifecycle.start({
      pops: true,
      offsets: new RemoteOffsets({ ...this.parts, group: this.group }),
      prepare: () => {
        this.followBrokers();
        return checkPopSupport(this.sources);
      },
      run: () => this.routeChecks.start(),
    });
  }

  /**
   * Waits for messages. Each is hidden from the group for `invisibleTimeMs`, and comes again unless it is acknowledged by then.
   * @returns at least one message; an empty list when the time is over or the consumer is shut down
   * @throws InvalidInput; CallRefused or OperationFailed when no broker could be asked
   */
  async receive({ maxMessages, timeoutMs, signal }: SimpleReceiveOptions = {}): Promise<readonly ReceivedMessage[]> {
    const countMax = ranged('maxMessages', maxMessages, 16, [1, POP_COUNT_MAX]);
    const waitMs = duration('timeoutMs', timeoutMs, 20_000);
    this.lifecycle.assertRunning();
    const messages = (await this.receiver.receive(countMax, waitMs, signal)).flatMap((lease) => this.read(lease));
    if (messages.length > 0) this.parts.trace?.()?.polled(this.group, messages);
    return messages;
  }

  /**
   * Tells the broker that a message is consumed. Calls of one turn of the event loop share a request. An acknowledgement after the invisible time
   * resolves too, but the message comes again.
   * @param message as `receive` of this consumer returned it
   * @throws InvalidInput, CallRefused, OperationFailed
   */
  async ack(message: ReceivedMessage): Promise<void> {
    await this.leaseCalls.ack(this.leaseOf(message));
  }

  /**
   * Hides a message for `invisibleTimeMs` from now: to get more time for it, or to choose when it comes again.
   * @param invisibleTimeMs 0 to the broker's `timerMaxDelaySec`
   * @throws CallRefused with code 208 when the message is acknowledged or its time is over; InvalidInput, OperationFailed
   */
  async changeInvisibleTime(message: ReceivedMessage, invisibleTimeMs: number): Promise<void> {
    await this.leaseCalls.change(this.leaseOf(message), duration('invisibleTimeMs', invisibleTimeMs, Number.NaN, 0));
  }

  /**
   * Ends waiting calls of `receive`, waits up to `deadlineMs` for running acknowledgements, and leaves the group. Messages that the application has not
   * acknowledged come again after their invisible time. Further calls return the same promise.
   */
  shutdown(deadlineMs = SHUTDOWN_MS): Promise<void> {
    return this.lifecycle.shutdown(deadlineMs, (time) => this.leave(time));
  }

  /** Follows the brokers of the topics. The client calls it when members or queues have changed. */
  rebalance(): void {
    this.lifecycle.peers.refresh();
    this.followBrokers();
    this.routeChecks.kick();
  }

  /** Does nothing: the brokers keep the positions of this group. */
  resetOffsets(): void {}

  /** Always empty: the brokers keep the positions of this group. */
  offsetsOf(): [MessageQueue, number][] {
    return [];
  }

  /** The report that `mqadmin consumerStatus` shows. */
  runningInfo(): ConsumerRunningInfo {
    const { settings, nameServers } = this.parts;
    const identity = clientProperties({ nameServers: nameServers(), consumeType: 'CONSUME_POP', startedAt: this.startedAt });
    return {
      jstack: '',
      properties: new Map([...identity, ['consumerGroup', this.group], ['PROP_CONSUMEORDERLY', String(settings.orderly)]]),
      subscriptionSet: this.subscribed.map(subscriptionData),
      mqTable: [],
      mqPopTable: [],
      statusTable: new Map(),
      userConsumerInfo: new Map(),
    };
  }

  /** Refuses, because there is no listener to call. */
  consumeDirectly(): never {
    throw new RequestRejected(
      ResponseCode.SYSTEM_ERROR,
      `this member of ${this.group} is a simple consumer, so it has no listener to call`,
    );
  }

  private followBrokers(): void {
    const parts = { ...this.parts, leaseCalls: this.leaseCalls, peers: this.lifecycle.peers, firstQueues: this.lifecycle.firstQueues };
    this.sources = this.subscribed.flatMap((subscription) =>
      [...brokersWith(parts.table.subscribeQueues(subscription.topic))].map(
        (brokerName) =>
          this.sources.find((known) => known.subscription === subscription && known.brokerName === brokerName) ??
          new PopSource(subscription, brokerName, parts),
      ),
    );
    for (const [source, attempts] of this.attempts) {
      if (this.sources.includes(source)) continue;
      attempts.passed();
      this.attempts.delete(source);
    }
    this.receiver.serve();
  }

  /** Every member reads all queues, so the rounds only look for missing topics and unreadable queues. */
  private createRouteChecks(): RebalanceLoop {
    const { table, routes } = this.parts;
    return new RebalanceLoop({
      ...this.parts,
      group: this.group,
      strategy: ({ queues }) => queues,
      members: undefined,
      topics: () => this.subscriptions.topics,
      queues: (topic) => table.subscribeQueues(topic),
      refreshRoute: (topic) => routes.refresh(topic),
      checkRoute: (topic) => routeObstacle(topic, this.parts),
      apply: () => {
        this.followBrokers();
        return Promise.resolve({ changed: false, complete: true });
      },
      changed: () => Promise.resolve(),
      problems: this.lifecycle.problems,
    });
  }

  private async pop(source: PopSource, countMax: number, waitMs: number): Promise<readonly Lease[]> {
    const attempts = this.attempts.get(source) ?? this.lifecycle.problems.track(source.subscription.topic);
    this.attempts.set(source, attempts);
    const leases = await source.pop(countMax, waitMs).catch((error: unknown) => {
      if (this.attempts.has(source)) attempts.failed(error);
      throw error;
    });
    if (source.obstacle === undefined) attempts.passed();
    else attempts.failed(source.obstacle);
    const areDead = await Promise.all(leases.map((lease) => this.putAway(lease)));
    return leases.filter((_, at) => areDead[at] === false);
  }

  /** Apache's brokers deliver a message for ever, and leave dead letters to the client. @returns whether the message has become one */
  private async putAway(lease: Lease): Promise<boolean> {
    const { redelivery } = this.parts;
    const { message, queue, earlierCount } = lease;
    const failures = message.reconsumeTimes + earlierCount;
    // The last failure is counted already.
    const failed = { message, queue, localFailures: earlierCount - 1 };
    if (
      failures === 0 ||
      failures <= (await redelivery.limitOf(failed)) ||
      !(await redelivery.giveUp({ ...failed, reason: DefaultReason.UNACKNOWLEDGED }))
    )
      return false;
    // Without the acknowledgement the message only becomes a dead letter twice.
    await this.leaseCalls.ack(lease).catch(() => undefined);
    return true;
  }

  /** A message whose body cannot be decompressed stays unacknowledged, and so becomes a dead letter in the end. */
  private read(lease: Lease): ReceivedMessage[] {
    const { message, queue, earlierCount } = lease;
    try {
      const received = receivedMessage({ message, bounds: undefined, localFailures: earlierCount }, queue);
      this.leases.set(received, lease);
      return [received];
    } catch (error) {
      if (!isProtocolViolation(error)) throw error;
      this.parts.logger.log('error', 'failed to decode a message', { messageId: messageIdOf(message), error: messageOf(error) });
      return [];
    }
  }

  private leaseOf(message: ReceivedMessage): Lease {
    const lease = this.leases.get(message);
    if (lease === undefined)
      throw new InvalidInput('message', "expected the message object returned by this consumer's receive(), not a copy");
    this.lifecycle.assertRunning();
    return lease;
  }

  private async leave(time: ShutdownTime): Promise<void> {
    const { membership } = this.parts;
    this.receiver.close();
    const checks = this.routeChecks.stop();
    time.beginLeaving();
    // Leaving ends the held POPs. Messages that they have taken meanwhile go back with the other calls.
    await time.waitFor('leaving the group', membership.leave());
    await time.waitFor('sending the remaining acknowledgements', Promise.all([this.leaseCalls.settled(), checks]));
  }
}
