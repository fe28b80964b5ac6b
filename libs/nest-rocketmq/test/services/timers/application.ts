import { Module, type INestApplicationContext } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { TypeOrmModule } from '@nestjs/typeorm';
import { DataSource, DefaultNamingStrategy } from 'typeorm';
import {
  RocketMQDatabaseModule,
  RocketMQModule,
  typeOrmAdapter,
  type DatabaseDialect,
  type RocketMQModuleOptions,
} from '../../../src/index.js';
import { Timer, Timers } from '../../recipes/timers.js';

export interface Servers {
  readonly dialect: DatabaseDialect;
  readonly url: string;
  readonly namesrvAddr: string;
}

/** Many applications rename their columns like this, and the recipe must not depend on the default names. */
export class SnakeCase extends DefaultNamingStrategy {
  override columnName(property: string, customName: string | undefined): string {
    return customName ?? property.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);
  }
}

/** @param note receives each warning and error */
export function startApplication(
  { dialect, url, namesrvAddr }: Servers,
  note: (text: string) => void,
  options: RocketMQModuleOptions = {},
): Promise<INestApplicationContext> {
  @Module({
    imports: [
      TypeOrmModule.forRoot({ type: dialect, url, entities: [Timer], namingStrategy: new SnakeCase() }),
      TypeOrmModule.forFeature([Timer]),
      RocketMQModule.forRoot({ namesrvAddr, ...options }),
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
