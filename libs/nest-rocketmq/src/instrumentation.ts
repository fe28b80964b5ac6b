// The internals with which the testing entry observes an application. The package does not export this file.
export { shardingKeyOf } from 'rocketmq-core/client';
export { CAUSE_ID } from './listener/cause.js';
export type { FaultInjector, Messages } from './listener/fault-injector.js';
export type { ListenerEndpoint } from './listener/listener-endpoint.js';
export { hasMethods, ignore, overlay, override, textOf } from './sql/adapters/pools.js';
export { handleOf, statementOf, type Client as PrismaClient, type Request as PrismaRequest } from './sql/adapters/prisma.js';
export { TRANSACTION_METADATA } from './transactional-messages/transaction-listener.js';
export { otherClientsIn } from './unit-of-work/unjoined-clients.js';
export { OWN_STATEMENT } from './sql/base/interception.js';
export { ANY_TABLE, callsFunction, parseStatement, tablesOf, takesLock } from './sql/base/statement-classifier.js';
export { OUTBOX_PLACEHOLDER } from './sql/joining/postponed-sends.js';
export type { Client as MongoClient, Session as MongoSession } from './mongodb/driver.js';
export { OBSERVER, ownerOf, type Observer } from './mongodb/joined-driver.js';
export { MongoBackend } from './mongodb/mongo-backend.js';
export { CODES, hasCode } from './mongodb/mongo-errors.js';
export { isWrite, type MongoTransaction, type Operation } from './mongodb/mongo-transaction.js';
