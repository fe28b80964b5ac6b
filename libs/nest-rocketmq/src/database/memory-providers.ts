import type { Provider } from '@nestjs/common';
import { ModulesContainer } from '@nestjs/core';
import type { RocketMQConnection } from '../connection/rocketmq.connection.js';
import { addRelay } from '../outbox/connection-relay.js';
import { RocketMQOutbox } from '../outbox/rocketmq-outbox.js';
import { connectionToken, keyTableToken, templateToken, transactionLogToken } from '../rocketmq.tokens.js';
import type { RocketMQTemplate } from '../sending/rocketmq.template.js';
import { LoggedSends } from '../transactional-messages/logged-sends.js';
import { MemoryDatabase } from '../stand-in/memory-database.js';
import { MemoryLimits } from '../stand-in/foreign-transactions.js';
import { AdaptedDatabase, RocketMQDatabase } from './rocketmq-database.js';

/** What RocketMQDatabaseModule provides, on a MemoryDatabase. */
export function memoryProviders(name: string | undefined, client: unknown): Provider[] {
  const [memory, connection] = [keyTableToken(name), connectionToken(name)];
  return [
    {
      provide: memory,
      inject: [connection, ModulesContainer],
      useFactory: (connected: RocketMQConnection, modules: ModulesContainer) =>
        new MemoryDatabase(client, connected, new MemoryLimits(modules)),
    },
    {
      provide: transactionLogToken(name),
      inject: [connection, memory],
      useFactory: (connected: RocketMQConnection, log: MemoryDatabase) => new LoggedSends(connected, log),
    },
    {
      provide: RocketMQOutbox,
      inject: [connection, memory],
      useFactory: (connected: RocketMQConnection, store: MemoryDatabase) => {
        const outbox = new RocketMQOutbox(connected, store, (transaction, write) => store.keepOpen(transaction, write));
        addRelay(connected, outbox.destinations, store);
        return outbox;
      },
    },
    {
      provide: RocketMQDatabase,
      inject: [memory, templateToken(name)],
      useFactory: (database: MemoryDatabase, template: RocketMQTemplate) => new AdaptedDatabase(database, template),
    },
  ];
}
