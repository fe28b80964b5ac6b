import { OperationFailed, type ReceivedMessage } from 'rocketmq-core/client';
import type { RocketMQConnection } from '../../../connection/rocketmq.connection.js';
import type { GroupPlan } from '../group-coordinator.js';
import { type GroupRunner, isLetterOfOtherTopic } from '../group-runner.js';
import type { Endpoint } from '../../delivery/endpoint.js';
import type { KeyAudit } from '../../idempotency/idempotent-call.js';
import { hasListener, type ListenerEndpoint } from '../../../listener/listener-endpoint.js';

/** An idempotent listener whose keys can be read. */
export interface AuditedListener extends KeyAudit {
  readonly id: string;
  readonly topics: readonly string[];
  /** False for a batch listener, which handles a request as an event. */
  readonly answersRequests: boolean;
  readonly readKeys: NonNullable<KeyAudit['readKeys']>;
}

const refusal = (subject: string, reason: string) => new OperationFailed('refused', `${subject} cannot be audited, because ${reason}`);

/** The idempotent listeners of a group whose keys can be read. */
export class AuditedListeners {
  /** Those that the audit is about. */
  readonly chosen: AuditedListener[] = [];
  /** The ids of the group's other listeners. */
  readonly leftOut: string[] = [];
  private readonly byEndpoint = new Map<ListenerEndpoint, AuditedListener>();
  /** The runner gets another plan when a listener is added or removed, and that one would hide messages from a running audit. */
  private readonly plan: GroupPlan;

  /** @param name the group, or the id of a listener @throws OperationFailed `refused` */
  constructor(
    private readonly connection: RocketMQConnection,
    runner: GroupRunner,
    name: string,
  ) {
    this.plan = runner.plan;
    for (const endpoint of runner.endpoints)
      for (const handler of endpoint.handlers ?? [endpoint]) this.add(handler, name === runner.group || hasListener(endpoint, name));
    if (this.chosen.length === 0) throw refusal(name, 'only a listener with @Idempotent records which messages have taken effect');
  }

  /** Returns the listeners that get a message, whether they are chosen or not. Only an event pattern can have several. */
  of(message: ReceivedMessage): readonly AuditedListener[] {
    const endpoint = this.plan.route(message);
    if (endpoint === undefined || isLetterOfOtherTopic(endpoint, message, this.connection)) return [];
    return (endpoint.handlersOf?.(message) ?? [endpoint]).flatMap((handler) => this.byEndpoint.get(handler) ?? []);
  }

  /** Whether a listener of the topic stores message ids as its keys. */
  storeIdsOf(topic: string): boolean {
    return [...this.byEndpoint.values()].some(({ topics, hasKeyFunction }) => !hasKeyFunction && topics.includes(topic));
  }

  private add(endpoint: ListenerEndpoint, isChosen: boolean): void {
    const { id, topics, broadcasting, batch } = endpoint.settings;
    if (broadcasting === true) throw refusal(id, 'it is a broadcasting listener, whose offsets the brokers do not know');
    const audit = (endpoint as Partial<Endpoint>).keyAudit?.();
    if (!isChosen || audit === undefined) this.leftOut.push(id);
    if (audit?.readKeys !== undefined) {
      const names = topics.map((topic) => this.connection.withoutNamespace(topic));
      const listener = { ...audit, id, readKeys: audit.readKeys, topics: names, answersRequests: batch === undefined };
      this.byEndpoint.set(endpoint, listener);
      if (isChosen) this.chosen.push(listener);
    } else if (audit !== undefined && isChosen)
      throw refusal(id, 'its idempotency keys are in memory, in Redis or in a custom store. Keep them in RocketMQDatabaseModule');
  }
}
