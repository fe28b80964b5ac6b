import { Module, type INestApplicationContext } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { TypeOrmModule } from '@nestjs/typeorm';
import { DataSource } from 'typeorm';
import { RocketMQDatabaseModule, RocketMQModule, typeOrmAdapter, type DatabaseDialect } from '../../../src/index.js';
import { Timer, Timers } from '../../recipes/timers.js';

export interface Servers {
  readonly dialect: DatabaseDialect;
  readonly url: string;
  readonly namesrvAddr: string;
}

/** @param note receives each warning and error */
export function startApplication({ dialect, url, namesrvAddr }: Servers, note: (text: string) => void): Promise<INestApplicationContext> {
  @Module({
    imports: [
      TypeOrmModule.forRoot({ type: dialect, url, entities: [Timer] }),
      TypeOrmModule.forFeature([Timer]),
      RocketMQModule.forRoot({ defaults: '0.6', namesrvAddr }),
      RocketMQDatabaseModule.forRootAsync({
        inject: [DataSource],
        useFactory: (source: DataSource) => ({ adapter: typeOrmAdapter(source), createTables: true, isolationLevel: 'READ COMMITTED' }),
      }),
    ],
    providers: [Timers],
  })
  class AppModule {}
  const problem = (text: unknown) => note(String(text));
  const logger = { log: () => undefined, warn: problem, error: problem };
  return NestFactory.createApplicationContext(AppModule, { logger, abortOnError: false });
}
