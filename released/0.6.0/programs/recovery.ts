// A service with the recommended defaults that is prepared for a replay, and the tools of its operator.
import { Injectable, Logger, type DynamicModule } from '@nestjs/common';
import {
  databaseSchema,
  Idempotent,
  JoinRefusedError,
  pgAdapter,
  RocketMQDatabase,
  RocketMQDatabaseModule,
  RocketMQListener,
  RocketMQModule,
  RocketMQTemplate,
  type DeliveryObserver,
  type DuplicateReport,
} from 'nest-rocketmq';
import type { Pool, PoolClient } from 'pg';
import { withoutPasswords, type ApplicationProblem, type ClientInstance } from 'rocketmq-core/client';

const logger = new Logger('billing');

const duplicates: DeliveryObserver = {
  duplicateSkipped({ context, differs }: DuplicateReport) {
    if (differs) logger.warn(`a repeat of ${context.getMessage().messageId} has different content`);
  },
};

export const migration: string[] = databaseSchema('postgres', {}, { keepSent: true });

export const importsFor = (pool: Pool): DynamicModule[] => [
  RocketMQModule.forRoot({ namesrvAddr: '127.0.0.1:9876', defaults: '0.6', observers: [duplicates] }),
  RocketMQDatabaseModule.forRoot({ adapter: pgAdapter(pool), keepSentMs: 2 * 86_400_000 }),
];

@Injectable()
export class Invoicing {
  constructor(
    private readonly database: RocketMQDatabase<PoolClient>,
    private readonly template: RocketMQTemplate,
  ) {}

  @Idempotent({ revision: 1, keyGroup: 'billing' })
  @RocketMQListener({ topic: 'orders', group: 'invoicing' })
  async charge(order: { readonly skus: readonly string[] }): Promise<void> {
    for (const sku of order.skus) await this.template.send('parcels', { sku }, { part: sku, cause: order });
    await this.template.send('statistics', order.skus.length, { cause: null });
    await this.database.afterCommit(() => logger.log('the order was charged'));
    await this.database.afterCompletion((isCommitted: boolean) => logger.debug({ isCommitted }));
  }
}

export const reasonOf = (error: Error): string => withoutPasswords((error.cause instanceof JoinRefusedError ? error.cause : error).message);

export async function problemsOf(client: ClientInstance, group: string): Promise<ApplicationProblem[]> {
  const { items } = await client.admin().members.ofGroup(group);
  return items.flatMap(({ report }) => report?.problems ?? []);
}

export async function parcelsOf(client: ClientInstance, orderId: string, placedAt: number): Promise<string[] | undefined> {
  const { items, completeSince } = await client.admin().messages.byRoot('parcels', orderId);
  return completeSince <= placedAt ? items.map(({ messageId }) => messageId) : undefined;
}

export const giveUpBroker = (client: ClientInstance): Promise<void> => client.admin().procedures.forgetBroker('broker-b');
