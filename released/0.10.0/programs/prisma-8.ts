// An application passes its client of Prisma 8 to the adapter, together with the pool of that client.
import { Module } from '@nestjs/common';
import { prisma8Adapter, RocketMQDatabaseModule, RocketMQModule } from 'nest-rocketmq';
import { Pool } from 'pg';

declare const db: { transaction<T>(work: (transaction: object) => PromiseLike<T>): Promise<T>; runtime(): unknown };
const pool = new Pool({ connectionString: process.env.DATABASE_URL });

@Module({ imports: [RocketMQModule.forRoot({}), RocketMQDatabaseModule.forRoot({ adapter: prisma8Adapter(db, pool) })] })
export class AppModule {}
