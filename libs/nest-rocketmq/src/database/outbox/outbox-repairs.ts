import type { RocketMQConnection } from '../../connection/rocketmq.connection.js';
import { causeText } from '../../supervision/driver-errors.js';
import { within } from 'rocketmq-core/internal/runtime';
import { type Destinations, normalized } from './destinations.js';
import type { FailedOutboxPage, WithRows } from './outbox-store.js';

const LIST_TIMEOUT_MS = 5000;

/** The error of an ORM can quote the statement and its values. */
function rethrowCause(cause: unknown): never {
  throw new Error(causeText(cause), { cause });
}

/**
 * The failed messages of an outbox, for a console that is mounted in the application. It matches the console's interface `MountedOutbox`. Topics have
 * their full names here, to which the permissions of the cluster refer.
 */
export class OutboxRepairs {
  private readonly prefix: string;

  constructor(
    private readonly connection: RocketMQConnection,
    private readonly destinations: Destinations,
    private readonly withRows: WithRows,
  ) {
    const { namespace } = connection.unwrap().settings;
    this.prefix = namespace === undefined ? '' : `${namespace.name}%`;
  }

  sendsTo(nameServers: readonly string[]): boolean {
    return this.connection.unwrap().namesrvAddresses.some((own) => nameServers.map(normalized).includes(normalized(own)));
  }

  async list(limit: number, after: number | undefined): Promise<FailedOutboxPage> {
    const page = this.withRows((rows) => rows.listFailed(this.destinations.scope, limit, after));
    const { messages, next } = await within(page, { clock: this.connection.clock, timeoutMs: LIST_TIMEOUT_MS }).catch(rethrowCause);
    return { messages: messages.map((message) => ({ ...message, topic: this.prefix + message.topic })), next };
  }

  async resolve(action: 'retry' | 'discard', topic: string, ids: readonly string[]): Promise<number> {
    const { prefix, destinations } = this;
    if (!topic.startsWith(prefix)) return 0;
    return this.withRows((rows) => rows.resolve(destinations.scope, ids, action, topic.slice(prefix.length))).catch(rethrowCause);
  }
}
