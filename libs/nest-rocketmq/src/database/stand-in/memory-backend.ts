import type { ModulesContainer } from '@nestjs/core';
import type { DatabaseBackend } from '../backend/database-backend.js';
import type { RocketMQConnection } from '../../connection/rocketmq.connection.js';
import { addRelay, expectRelay } from '../outbox/connection-relay.js';
import { RocketMQOutbox } from '../outbox/rocketmq-outbox.js';
import { MemoryLimits } from './foreign-transactions.js';
import { MemoryDatabase } from './memory-database.js';

/** The backend of RocketMQTestingModule. @param client what the application receives as its transaction object */
export function memoryBackend(client: unknown, connection: RocketMQConnection, modules: ModulesContainer): DatabaseBackend {
  const database = new MemoryDatabase(client, connection, new MemoryLimits(modules));
  const outbox = new RocketMQOutbox(connection, database, (transaction, write) => database.keepOpen(transaction, write));
  expectRelay(connection);
  const { timers } = database;
  // Nothing sends the messages of an application that has not been started.
  const waiting = () => Promise.resolve(connection.stores.hasStarted ? database.earlyCount : 0);
  const relay = addRelay(connection, timers.destinations, database, { timers: timers.due, waiting });
  // A commit waits only for a relay that has its lease, and the first commit of a test can come before the relay's first timer.
  connection.stores.addTask({ start: () => relay?.wake(), stop: () => Promise.resolve() });
  return { transactions: database, keys: database, outbox, decisions: database, timers };
}
