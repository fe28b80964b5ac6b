// The internals with which the testing entry observes an application. The package does not export this file.
export { shardingKeyOf } from 'rocketmq-core/client';
export { CAUSE_ID } from './listener/cause.js';
export type { FaultInjector, Messages } from './listener/fault-injector.js';
export type { ListenerEndpoint } from './listener/listener-endpoint.js';
export { hasMethods, ignore, overlay, override, textOf } from './stores/adapters/pools.js';
export { handleOf, statementOf, type Client as PrismaClient, type Request as PrismaRequest } from './stores/adapters/prisma.js';
export { otherClientsIn } from './stores/other-clients.js';
export { OWN_STATEMENT } from './stores/transaction/guard.js';
export { ANY_TABLE, callsFunction, parseStatement, tablesOf, takesLock } from './stores/transaction/statement.js';
export { OUTBOX_PLACEHOLDER } from './stores/transaction/postponed-writes.js';
