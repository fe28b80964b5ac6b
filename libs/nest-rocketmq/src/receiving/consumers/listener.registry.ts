import { isNoPermission, type RateLimit, type ResetOptions } from 'rocketmq-core/client';
import { retryTopic } from 'rocketmq-core/internal/protocol';
import type { AuditOptions, AuditReport } from './audit/audit-report.js';
import { auditGroup } from './audit/group-audit.js';
import type { RocketMQConnection } from '../../connection/rocketmq.connection.js';
import { hasListener, type ListenerEndpoint } from '../../listener/listener-endpoint.js';
import type { SettingSources } from '../../listener/resolve-listener.js';
import type { ConsumerOrchestrator } from './consumer.orchestrator.js';
import type { GroupRunner, GroupState, ListenerOutage, ListenerProblem } from './group-runner.js';
import { type RuntimeListener, runtimeEndpoint } from './runtime-listener.js';
import { warnIfUnconnected } from '../../connection/unconnected.js';

/** The current state of a listener. */
export interface ListenerInfo {
  /** `id` of the decorator, or `Class.method`. */
  readonly id: string;
  /** `Class.method`. */
  readonly name: string;
  /** Name of the connection. */
  readonly connection: string;
  readonly group: string;
  readonly topics: readonly string[];
  readonly selector: { readonly tag: string } | { readonly sql: string };
  /** Whether messages of a queue are handled one after the other. */
  readonly orderly: boolean;
  /** The state of its group. `excluded`: `role` excludes the listener from this process. */
  readonly state: GroupState | 'excluded';
  /** How many calls may run at the same time. Undefined for a stopped listener without this option. */
  readonly concurrency: number | undefined;
  /** Undefined without a limit. */
  readonly rateLimit?: RateLimit | undefined;
  /** How many calls run now. */
  readonly running: number;
  /** The ids of the other listeners of its group. They share a consumer, so they start, stop and pause together. */
  readonly sharedWith: readonly string[];
  /** The client id of a process whose listeners in this group subscribe to other messages, as during a deployment. */
  readonly conflictingMember?: string | undefined;
  /** What keeps the listener from its messages now. */
  readonly problem?: ListenerProblem | undefined;
  /** Set while an outage has paused the listener: see `pauseOn` of the retry policy. The listener resumes by itself. */
  readonly outage?: ListenerOutage | undefined;
}

/** Where a group continues: at the first stored message, after the last one, or at a time. */
export type ResetPosition = 'first' | 'last' | Date;

interface Found {
  readonly endpoint: ListenerEndpoint;
  readonly runner: GroupRunner;
}

/** Consuming does not include the permission to count the retries of shared messages. The lag of the topics is of use without them. */
function zeroWhenDenied(error: unknown): number {
  if (isNoPermission(error)) return 0;
  throw error;
}

/**
 * The listeners of one connection at run time. Methods take the id of a listener or the name of a group. Listeners of one group share a consumer, so
 * they start, stop and pause together.
 */
export class RocketMQListenerRegistry {
  constructor(
    private readonly connection: RocketMQConnection,
    private readonly orchestrator: ConsumerOrchestrator,
    private readonly sources: SettingSources,
  ) {
    if (new.target === RocketMQListenerRegistry) warnIfUnconnected(connection, 'RocketMQListenerRegistry');
  }

  list(): readonly ListenerInfo[] {
    const { groups, excluded } = this.orchestrator;
    const own = groups.flatMap((runner) => runner.endpoints.map((endpoint) => this.infoOf(endpoint, runner)));
    return [...own, ...excluded.map((endpoint) => this.infoOf(endpoint, undefined))];
  }

  /** @param name id of a listener */
  get(name: string): ListenerInfo | undefined {
    return this.list().find(({ id }) => id === name);
  }

  /**
   * Adds a listener at run time. It consumes when the promise resolves; or, with `autoStart: false`, after `start`. An application that is not ready
   * yet starts it when it is. Running listeners of the same group pause for a moment, because their consumer subscribes again. Add it to each process of the
   * group: the others pass its messages on, which is slower. `ensureTopics` applies to its topics. A group that is already consuming one
   * of them has skipped the listener's earlier messages, so it accepts the listener only with `consumeFrom: 'last'`.
   * @throws ListenerConfigurationError, ListenerConflictError, InvalidInput, MissingTopicsError, OperationFailed; then the listener is not added
   */
  async register<T = unknown>(listener: RuntimeListener<T>): Promise<ListenerInfo> {
    await this.orchestrator.register(runtimeEndpoint(listener, this.connection, this.sources));
    return this.get(listener.id) as ListenerInfo;
  }

  /**
   * Removes a listener, also one with a decorator, after its running handlers have ended. The other listeners of its group pause for a moment; after
   * the last one the process leaves the group.
   * @throws OperationFailed when the other listeners do not start again
   */
  async unregister(id: string): Promise<void> {
    const endpoint = this.orchestrator.endpoints.find(({ settings }) => settings.id === id);
    if (endpoint === undefined) throw this.notFound(id);
    await this.orchestrator.unregister(endpoint);
  }

  /**
   * Starts a group that has `autoStart: false` or was stopped. A group that still lacks its listeners on controllers starts when they join.
   * @throws OperationFailed
   */
  start(name: string): Promise<void> {
    const { runner } = this.find(name);
    return this.orchestrator.startGroup(runner);
  }

  /** Stops a group: waits for running handlers and leaves the group, so its other members get the queues. */
  stop(name: string): Promise<void> {
    const { runner } = this.find(name);
    return this.orchestrator.runExclusively(() => runner.stop());
  }

  /**
   * Pauses a group: no handler is called until `resume`, while running handlers continue. The process keeps its queues, so their messages wait; with
   * `loadBalancing: 'message'` the other processes get them.
   */
  pause(name: string): Promise<void> {
    const { runner } = this.find(name);
    return this.orchestrator.runExclusively(() => runner.pause());
  }

  resume(name: string): Promise<void> {
    const { runner } = this.find(name);
    return this.orchestrator.runExclusively(() => runner.resume());
  }

  /**
   * Sets how many calls may run at the same time, for one listener or for each listener of a group.
   * @param concurrency 1 to 1000
   * @throws InvalidInput
   */
  setConcurrency(name: string, concurrency: number): Promise<void> {
    const { endpoint, runner } = this.find(name);
    const endpoints = name === runner.group ? runner.endpoints : [endpoint];
    return this.orchestrator.runExclusively(() => runner.setConcurrency(concurrency, endpoints));
  }

  /**
   * Sets the rate limit in this process, for one listener or for each listener of a group.
   * @param rateLimit undefined removes the limit
   * @throws InvalidInput
   */
  setRateLimit(name: string, rateLimit: RateLimit | undefined): Promise<void> {
    const { endpoint, runner } = this.find(name);
    const endpoints = name === runner.group ? runner.endpoints : [endpoint];
    return this.orchestrator.runExclusively(() => runner.setRateLimit(rateLimit, endpoints));
  }

  /**
   * How many messages wait for the group, over all of its members, as the brokers count them: in the topics of a listener, or in all topics and
   * retries of a group. For a broadcasting listener, the messages that wait for this process.
   * @throws OperationFailed or CallRefused when the lag is not known
   */
  async lag(name: string): Promise<number> {
    const { runner, endpoint } = this.find(name);
    const { group } = runner;
    const { settings } = endpoint;
    const { groups } = (await this.connection.start()).admin();
    const topics = name === group ? runner.topics : settings.topics;
    const retries = name === group ? [retryTopic(group)] : [];
    const poppedRetries = name === group && runner.sharesMessages ? topics : [];
    const lags = await Promise.all(
      settings.broadcasting
        ? topics.map((topic) => runner.ownLag(topic))
        : [
            ...[...topics, ...retries].map((topic) => groups.lagInTopic(group, topic)),
            ...poppedRetries.map((topic) => groups.retryLag(group, topic).catch(zeroWhenDenied)),
          ],
    );
    return lags.reduce((sum, lag) => sum + lag, 0);
  }

  /**
   * Moves the offsets of a group, in the topics of a listener or in all topics of the group. This affects every process of the group, whether it runs
   * or not; of a broadcasting group only those that run.
   * @param options `direction` is required if the reset would both repeat and skip messages. `brokerNames` limits the reset to some brokers,
   * for example to those that an earlier reset has missed
   * @throws InvalidInput if `direction` is required; OperationFailed or CallRefused, after it has reset all the queues that it can
   */
  async reset(name: string, to: ResetPosition, options?: Pick<ResetOptions, 'direction' | 'brokerNames'>): Promise<void> {
    const { runner, endpoint } = this.find(name);
    const { group } = runner;
    const { offsets } = (await this.connection.start()).admin();
    const position = to === 'last' ? to : to === 'first' ? 0 : to.getTime();
    const topics = name === group ? runner.topics : endpoint.settings.topics;
    await offsets.resetTopics(group, topics, { ...options, to: position });
  }

  /**
   * Finds the messages that a group has passed without effect, by comparing its topics with the idempotency keys of one listener, or of all its
   * idempotent listeners. It only reads. Such messages become a problem of the group until a complete audit of their period finds none.
   * @throws InvalidInput; OperationFailed with reason `refused` for a listener or a cluster that cannot be audited
   */
  async audit(name: string, options: AuditOptions): Promise<AuditReport> {
    const { runner } = this.find(name);
    const report = await auditGroup(this.connection, runner, name, options);
    const excluded = this.orchestrator.excluded.flatMap(({ settings }) => (settings.group === runner.group ? settings.id : []));
    return { ...report, unaudited: [...report.unaudited, ...excluded] };
  }

  private find(name: string): Found {
    for (const runner of this.orchestrator.groups) {
      const endpoint = runner.endpoints.find((one) => one.settings.group === name || hasListener(one, name));
      if (endpoint !== undefined) return { endpoint, runner };
    }
    throw this.notFound(name);
  }

  private notFound(name: string): Error {
    return new Error(`connection ${this.connection.name} has no listener or group ${name} in this process`);
  }

  private infoOf(endpoint: ListenerEndpoint, runner: GroupRunner | undefined): ListenerInfo {
    const { settings } = endpoint;
    const { concurrency, running } = runner?.callsOf(endpoint) ?? { concurrency: settings.concurrency, running: 0 };
    const { id, name, group, topics, selector, orderly } = settings;
    return {
      id,
      name,
      connection: this.connection.name,
      group,
      topics,
      selector,
      orderly,
      state: runner?.state ?? 'excluded',
      concurrency,
      rateLimit: runner === undefined ? settings.rateLimit : runner.rateLimitOf(endpoint),
      running,
      sharedWith: runner?.endpoints.map((other) => other.settings.id).filter((other) => other !== id) ?? [],
      conflictingMember: runner?.conflictingMember,
      problem: runner?.problemOf(endpoint),
      outage: runner?.outageOf(endpoint),
    };
  }
}
