// Services on the database libraries that this release has added, with a listener that runs without a transaction.
import { Injectable, type DynamicModule } from '@nestjs/common';
import type { MongoClient } from 'mongodb';
import type { Connection } from 'mongoose';
import {
  Idempotent,
  mikroOrmAdapter,
  mongodbAdapter,
  mongooseAdapter,
  RocketMQDatabaseModule,
  RocketMQListener,
  sequelizeAdapter,
  type MongoAdapter,
  type TransactionState,
} from 'nest-rocketmq';

const onMongoDb = (adapter: MongoAdapter): DynamicModule => RocketMQDatabaseModule.forRoot({ adapter, createTables: true });

export const withDriver = (client: MongoClient) => onMongoDb(mongodbAdapter(client, { database: 'shop' }));

export const withMongoose = (connection: Connection) => onMongoDb(mongooseAdapter(connection));

export const withSequelize = (sequelize: { getDialect(): string; transaction(): Promise<object> }) =>
  RocketMQDatabaseModule.forRoot({ adapter: sequelizeAdapter(sequelize), isolationLevel: 'READ COMMITTED' });

export const withMikroOrm = (orm: { em: object; config: object }) =>
  RocketMQDatabaseModule.forRootAsync({ useFactory: async () => ({ adapter: await mikroOrmAdapter(orm) }) });

export const stateOf = (isSaved: boolean): TransactionState => (isSaved ? 'commit' : 'rollback');

@Injectable()
export class Mailer {
  readonly sent: string[] = [];

  @Idempotent({ transaction: false, key: (address: string) => address })
  @RocketMQListener({ topic: 'signups', group: 'mailer' })
  greet(address: string): void {
    this.sent.push(address);
  }
}
