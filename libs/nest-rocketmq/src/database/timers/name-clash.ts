import type { ReceivedMessage } from 'rocketmq-core/client';
import type { RocketMQConnection } from '../../connection/rocketmq.connection.js';
import type { ListenerSettings } from '../../listener/listener-options.js';
import { propertiesOf, type TickMark } from './tick-mark.js';

/** Successive sends go to successive queues, so a tick reaches a queue of its own service within this many. */
const HOPS_MAX = 16;
const SHOWN_MS = 25 * 3_600_000;

/** Two services with their own tables use one name in `@Scheduled`. They then share a topic and a group, so each gets ticks of the other. */
export class NameClash {
  private readonly startedAt: number;
  private seenAt = -Infinity;

  constructor(
    private readonly listener: ListenerSettings,
    private readonly connection: RocketMQConnection,
  ) {
    this.startedAt = connection.clock.now();
  }

  get problem(): string | undefined {
    if (this.connection.clock.now() - this.seenAt > SHOWN_MS) return undefined;
    const { name, scheduleName } = this.listener;
    return `a service with another table also has a schedule named ${scheduleName}, so ${name} can miss ticks. Rename one of the two, or give each service its own namespace`;
  }

  /** Passes a tick of the other service on. @throws the error of the send */
  async examine(message: ReceivedMessage, mark: TickMark, isForeign: boolean): Promise<void> {
    const { connection, listener } = this;
    // An older tick may come from a database that has since been replaced.
    if (isForeign ? mark.hops === 0 && message.bornTimestamp >= this.startedAt : mark.hops > 0) this.report();
    if (!isForeign || mark.hops >= HOPS_MAX) return;
    const producer = await connection.producer();
    const properties = propertiesOf({ ...mark, hops: mark.hops + 1 });
    await producer.send({ topic: String(listener.topics[0]), body: message.body, properties });
  }

  private report(): void {
    const { clock, repeatedLog } = this.connection;
    this.seenAt = clock.now();
    const text = String(this.problem);
    repeatedLog.write({ context: this.listener.name, level: 'error', kind: text, text, fields: {} });
  }
}
