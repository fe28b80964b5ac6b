import { OperationFailed } from '../../base/index.js';
import { SELF_TEST_TOPIC } from '../../protocol/index.js';
import type { Clock } from '../../runtime/index.js';
import type { ConsumeFromWhere } from '../config/consumer-options.js';
import type { BrokerCalls } from '../instance/calls.js';
import type { ConsumerMembership } from '../instance/membership.js';
import type { RouteFinder } from '../instance/route-finder.js';
import type { RouteTable } from '../instance/route-table.js';
import type { GroupOffsets } from '../offsets/group-offsets.js';
import { ProblemTable } from '../problems/problem-table.js';
import { checkFilters, type FilterCheckParts } from './filter-check.js';
import type { ConsumerState, GroupConsumer } from './group-consumer.js';
import { GroupPeers } from './members/group-peers.js';
import { queuesOfNewGroup, warnOfOldMessages } from './old-messages.js';
import { outlastHeldPops } from './pop/pop-filter.js';
import { ShutdownTime } from './shutdown-time.js';
import { DEFAULT_START_AGE_MS, FirstQueues } from './start-position.js';
import type { Subscription } from './subscription-table.js';
import { storeTopicStart } from './topic-start.js';

interface LifecycleParts extends Omit<FilterCheckParts, 'group' | 'timeoutMs'> {
  readonly settings: {
    readonly group: string;
    readonly messageModel?: string;
    readonly consumeFromWhere: ConsumeFromWhere;
    readonly isStartChosen?: boolean;
    readonly consumeTimestamp?: number | undefined;
  };
  readonly calls: BrokerCalls;
  readonly table: RouteTable;
  readonly routes: Pick<RouteFinder, 'watch' | 'refresh' | 'onChange'>;
  readonly membership: ConsumerMembership;
  readonly callTimeoutMs: number;
  readonly clock: Clock;
}

type Consumer = Pick<GroupConsumer, 'group' | 'rebalance'> & { readonly subscribed: readonly Subscription[]; readonly startedAt: number };

/**
 * Lets a consumer that starts together with others wait for them. It is asked before the consumer joins its group, and again afterwards, when only a
 * shutdown can still make the start fail. False cancels the start.
 */
export type StartTurn = (step: 'prepared' | 'joined') => Promise<boolean>;

interface StartSteps {
  readonly turn?: StartTurn | undefined;
  readonly pops?: boolean;
  readonly offsets: GroupOffsets;
  /** Runs when the routes are known, before the consumer joins its group. Runs again when a failed start is repeated. */
  readonly prepare: () => Promise<unknown>;
  /** Starts the loops. It is synchronous, so that no shutdown can come between the change of state and their start. */
  readonly run: () => void;
}

export const SHUTDOWN_MS = 25_000;
const CANCELLED = 'was not started, because another consumer failed to start';

/** The state, start and shutdown that all kinds of consumers share, with the routes that they watch and their problems. */
export class ConsumerLifecycle {
  readonly problems: ProblemTable;
  readonly peers: GroupPeers;
  readonly firstQueues = new FirstQueues();
  private current: Exclude<ConsumerState, 'paused'> = 'created';
  private ended: Promise<void> | undefined;
  /** Ends the watch of each subscribed topic. */
  private readonly watches = new Map<string, () => void>();
  private offsets: GroupOffsets | undefined;
  private stopListening: (() => void) | undefined;

  /** @param peersChanged called when other members than before subscribe differently */
  constructor(
    private readonly consumer: Consumer,
    private readonly parts: LifecycleParts,
    peersChanged: () => void,
  ) {
    const { membership, clock, logger } = parts;
    const shared = () => (parts.settings.messageModel === 'BROADCASTING' ? [] : consumer.subscribed);
    this.peers = new GroupPeers({ ...parts, group: consumer.group, shared, changed: peersChanged });
    this.problems = new ProblemTable({ group: consumer.group, hasLostBroker: () => membership.hasLostBroker(), clock, logger });
  }

  get state(): Exclude<ConsumerState, 'paused'> {
    return this.current;
  }

  /** A start that fails leaves the consumer as it was created. */
  async start({ prepare, run, offsets, turn, pops = false }: StartSteps): Promise<void> {
    if (this.current !== 'created') throw this.closed(`cannot start, because its state is "${this.current}"`);
    this.current = 'starting';
    this.offsets = offsets;
    const { consumer, parts } = this;
    try {
      await Promise.all(consumer.subscribed.map(({ topic }) => this.watch(topic)));
      await checkFilters(consumer.subscribed, { ...parts, group: consumer.group, timeoutMs: parts.callTimeoutMs });
      this.assertStarting();
      if (offsets.lock !== undefined) await offsets.lock.take();
      await prepare();
      if ((await turn?.('prepared')) === false) throw this.closed(CANCELLED);
      this.assertStarting();
      await parts.membership.join();
      // This precedes the first stored offset, which decides what the group receives after a later start.
      if ((await turn?.('joined')) === false) throw this.closed(CANCELLED);
      this.assertStarting();
      this.peers.start();
      const topics = consumer.subscribed.map(({ topic }) => topic);
      await this.storeStarts(topics, offsets, consumer.startedAt);
      if (pops) await outlastHeldPops(this.peers.all, parts);
      this.assertStarting();
    } catch (error) {
      await this.undoStart();
      throw error;
    }
    this.current = 'running';
    this.stopListening = parts.routes.onChange((topic) => {
      if (this.watches.has(topic)) consumer.rebalance();
    });
    run();
  }

  private async undoStart(): Promise<void> {
    this.offsets?.lock?.release();
    // A shutdown leaves the group itself.
    if (this.ended === undefined) await this.parts.membership.leave();
    this.unwatchAll();
    if (this.ended === undefined) this.current = 'created';
  }

  /** Further calls return the same promise. @param leave ends the work and leaves the group; not called for a consumer that has not started */
  shutdown(deadlineMs: number, leave: (time: ShutdownTime) => Promise<void>): Promise<void> {
    if (this.ended !== undefined) return this.ended;
    const { clock, logger } = this.parts;
    const hasStarted = this.current !== 'created';
    this.current = 'stopped';
    this.problems.close();
    this.peers.stop();
    this.stopListening?.();
    this.unwatchAll();
    const left = hasStarted ? leave(new ShutdownTime(deadlineMs, this.consumer.group, clock, logger)) : Promise.resolve();
    this.ended = left.finally(() => this.offsets?.lock?.release());
    return this.ended;
  }

  /** Fetches the route of a topic and keeps it up to date. */
  async watch(topic: string): Promise<void> {
    const { routes, table, clock } = this.parts;
    if (!this.watches.has(topic)) this.watches.set(topic, routes.watch([topic]));
    // Without a route, no broker would get a heartbeat, and so none would keep the topic's first messages for the group. Every broker has
    // this system topic, whether or not it creates topics automatically.
    if (!(await routes.refresh(topic)) && !topic.startsWith('%')) await routes.refresh(SELF_TEST_TOPIC).catch(() => undefined);
    if (this.watches.has(topic)) this.firstQueues.note(topic, table.subscribeQueues(topic), clock.now());
  }

  /**
   * Stores where the group starts in the queues of these topics. Queues are taken in the background, or by another member, or after a restart.
   * @param nowMs the time from which the default of `consumeTimestamp` counts
   * @throws OperationFailed
   */
  async storeStarts(topics: readonly string[], offsets: GroupOffsets, nowMs: number): Promise<void> {
    const { settings, table, calls, callTimeoutMs: timeoutMs, clock, logger } = this.parts;
    const { group, consumeFromWhere, consumeTimestamp = nowMs - DEFAULT_START_AGE_MS } = settings;
    const { firstQueues } = this;
    const parts = { group, consumeFromWhere, consumeTimestamp, offsets, firstQueues, calls, table, timeoutMs, clock, logger };
    const storeInTopic = async (topic: string) => {
      const queues = table.subscribeQueues(topic);
      const replayed = await storeTopicStart(queues, { ...parts, membership: this.parts.membership });
      const startsFirstByDefault = consumeFromWhere === 'CONSUME_FROM_FIRST_OFFSET' && settings.isStartChosen === false;
      await warnOfOldMessages(topic, startsFirstByDefault ? await queuesOfNewGroup(queues, offsets) : replayed, parts);
    };
    await Promise.all(topics.map(storeInTopic));
    if (settings.messageModel === 'BROADCASTING') await offsets.commitAll();
  }

  unwatch(topic: string): void {
    this.watches.get(topic)?.();
    this.watches.delete(topic);
    this.firstQueues.forget(topic);
  }

  assertNotStopped(): void {
    if (this.current === 'stopped') throw this.closed('was shut down');
  }

  assertRunning(): void {
    this.assertNotStopped();
    if (this.current !== 'running') throw this.closed('was not started');
  }

  private assertStarting(): void {
    if (this.current !== 'starting') throw this.closed('was shut down while it was starting');
  }

  private unwatchAll(): void {
    for (const topic of this.watches.keys()) this.unwatch(topic);
  }

  private closed(what: string): OperationFailed {
    return new OperationFailed('closed', `consumer ${this.consumer.group} ${what}`);
  }
}
