/** The name of the connection when none is given. */
export const DEFAULT_CONNECTION = 'default';

/**
 * The transport id of RocketMQServer. Listener decorators carry it, so other transports of a hybrid application ignore them. From the symbol
 * registry, because several copies of the package may be loaded.
 */
export const ROCKETMQ_TRANSPORT = Symbol.for('rocketmq');

/** Token of the options of a module. Each `forRoot` has its own value. */
export const OPTIONS_TOKEN = 'nest-rocketmq:options';

/** Token of the embedded servers, for the health check. */
export const EMBEDDED_TOKEN = Symbol.for('nest-rocketmq:embedded');

const token = (kind: string, connection: string) => Symbol.for(`nest-rocketmq:${kind}:${connection}`);

export const connectionToken = (connection = DEFAULT_CONNECTION) => token('connection', connection);
export const templateToken = (connection = DEFAULT_CONNECTION) => token('template', connection);
export const serverToken = (connection = DEFAULT_CONNECTION) => token('server', connection);
export const orchestratorToken = (connection = DEFAULT_CONNECTION) => token('orchestrator', connection);
export const registryToken = (connection = DEFAULT_CONNECTION) => token('registry', connection);
export const deadLettersToken = (connection = DEFAULT_CONNECTION) => token('dead-letters', connection);
export const configuredListenersToken = (connection = DEFAULT_CONNECTION) => token('configured-listeners', connection);
export const keyTableToken = (connection = DEFAULT_CONNECTION) => token('key-table', connection);
export const BACKEND_TOKEN = 'nest-rocketmq:database-backend';
export const transactionLogToken = (connection = DEFAULT_CONNECTION) => token('transaction-log', connection);
