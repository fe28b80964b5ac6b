// Joined transactions with isolation levels, an idempotent batch listener that pauses during an outage, and the care of failed outbox messages.
import { Injectable } from '@nestjs/common';
import {
  Idempotent,
  pgAdapter,
  RocketMQDatabase,
  RocketMQDatabaseModule,
  RocketMQListener,
  RocketMQListenerRegistry,
  RocketMQOutbox,
  TransactionEndedError,
  type DatabaseTransactionOptions,
  type FailedOutboxMessage,
  type FailedOutboxPage,
  type IsolationLevel,
  type ListenerOutage,
} from 'nest-rocketmq';
import { SqlIdempotencyStore } from 'nest-rocketmq/idempotency-sql';
import pg from 'pg';

class CarrierDown extends Error {}

const pool = new pg.Pool();
const isolationLevel: IsolationLevel = 'REPEATABLE READ';

export const databaseModule = RocketMQDatabaseModule.forRoot({
  adapter: pgAdapter(pool),
  joinTransactions: true,
  isolationLevel,
  transactionTimeoutMs: 60_000,
  relay: { namesrvAliases: 'old-1:9876;old-2:9876' },
});

export const secondStore = new SqlIdempotencyStore({ adapter: pgAdapter(new pg.Pool()), table: 'mq.keys' });

@Injectable()
export class Parcels {
  constructor(
    private readonly database: RocketMQDatabase<pg.PoolClient>,
    private readonly outbox: RocketMQOutbox<pg.PoolClient>,
    private readonly registry: RocketMQListenerRegistry,
  ) {}

  @Idempotent({ key: (id: string) => id, isolationLevel: 'SERIALIZABLE' })
  @RocketMQListener({
    topic: 'parcels',
    group: 'tracking',
    batch: { size: 100 },
    rateLimit: { messages: 500, perMs: 1000, scope: 'group' },
    retry: { pauseOn: [CarrierDown, 'ECONNREFUSED'] },
  })
  async track(ids: string[]): Promise<void> {
    await pool.query('UPDATE parcels SET tracked = true WHERE id = ANY($1)', [ids]);
    await this.database.outside(() => pool.query('INSERT INTO audit VALUES ($1)', [ids.length]));
  }

  async remind(id: string): Promise<string | undefined> {
    const options: DatabaseTransactionOptions = { isolationLevel, timeoutMs: 5000 };
    try {
      return await this.database.transaction((client) => this.outbox.add(client, 'reminders', id, { delayMs: 30 * 86_400_000 }), options);
    } catch (error) {
      if (error instanceof TransactionEndedError) return undefined;
      throw error;
    }
  }

  async resolveFailed(after?: string): Promise<number> {
    const page: FailedOutboxPage = await this.outbox.listFailed({ limit: 100, after });
    const isObsolete = ({ topic, shardingKey, attributes, error, failedAt }: FailedOutboxMessage) =>
      topic === 'reminders' && shardingKey === undefined && attributes.tags === undefined && error !== '' && failedAt.getFullYear() < 2026;
    const discarded = await this.outbox.discardFailed(page.messages.filter(isObsolete).map(({ id }) => id));
    const retried = await this.outbox.retryFailed(page.messages.map(({ id }) => id));
    return discarded + retried + (page.next === undefined ? 0 : await this.resolveFailed(page.next));
  }

  describeOutage(): string | undefined {
    const outage: ListenerOutage | undefined = this.registry.get('Parcels.track')?.outage;
    return outage && `${outage.cause} since ${outage.since.toISOString()}`;
  }
}
