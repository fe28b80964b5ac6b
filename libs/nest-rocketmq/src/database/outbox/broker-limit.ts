import { isNoPermission } from 'rocketmq-core/client';
import { detached, SystemClock, within } from 'rocketmq-core/internal/runtime';
import type { RocketMQConnection } from '../../connection/rocketmq.connection.js';
import { PRODUCER_GROUP } from '../../rocketmq.options.js';
import type { OutboxMessage } from './outbox-store.js';

/** Smaller messages are not worth a request. */
const LARGE_BYTES = 16 * 1024;
const [ANSWER_MS, VALID_MS] = [1000, 10_000];

const ignore = () => undefined;

/** Learns the highest `maxMessageSize` of the brokers, so that the outbox takes no message which all of them would refuse. */
export class BrokerLimit {
  private readonly clock = new SystemClock();
  private readonly assertValid: ReturnType<ReturnType<RocketMQConnection['unwrap']>['messageCheck']>;
  /** It stays as it is while the brokers do not answer. */
  private sizeMax = Infinity;
  private firstReading: Promise<void> | undefined;
  private nextReadingMs = -Infinity;

  constructor(private readonly connection: RocketMQConnection) {
    this.assertValid = connection.unwrap().messageCheck({ ...connection.options.producer, group: PRODUCER_GROUP });
  }

  /** @returns undefined for a small message @throws InvalidInput */
  check(message: OutboxMessage): Promise<void> | undefined {
    return message.body.length > Math.min(LARGE_BYTES, this.sizeMax) ? this.checkLarge(message) : undefined;
  }

  private async checkLarge({ id, topic, body }: OutboxMessage): Promise<void> {
    const [{ clock }, size] = [this, body.length];
    if (clock.monotonic() >= this.nextReadingMs) {
      this.nextReadingMs = clock.monotonic() + VALID_MS;
      const reading = detached(() => within(this.read(), { clock, timeoutMs: ANSWER_MS })).catch(ignore);
      this.firstReading ??= reading;
      // An operator may have raised the limit.
      if (size > this.sizeMax) await reading;
    }
    await this.firstReading;
    if (size > this.sizeMax) this.assertValid({ topic, body }, undefined, id, this.sizeMax);
  }

  private async read(): Promise<void> {
    const { cluster } = (await this.connection.start()).admin();
    const limitOf = async (address: string) => Number((await cluster.settings(address)).get('maxMessageSize')) || Infinity;
    try {
      const masters = (await cluster.brokers()).filter(({ role }) => role === 'master');
      if (masters.length > 0) this.sizeMax = Math.max(...(await Promise.all(masters.map(({ address }) => limitOf(address)))));
    } catch (error) {
      // A broker logs each request that it denies.
      if (isNoPermission(error)) [this.sizeMax, this.nextReadingMs] = [Infinity, Infinity];
    }
  }
}
