// Providers may be anything, including proxies that throw outside a request. They are examined with `in` and by descriptors, which run no getter.
import type { ModulesContainer } from '@nestjs/core';
import { hasSlots } from './transaction-slots.js';

/** An adapter notes its pool under this key on another object that stands for it. */
export const ADAPTED_POOL = Symbol.for('nest-rocketmq.adapted-pool');

interface Client {
  readonly [ADAPTED_POOL]?: object;
  readonly pool?: Client;
  readonly connections?: readonly Client[];
  readonly _originalClient?: Client;
  readonly session?: { readonly client?: Client };
  readonly client?: { readonly config?: { readonly connection?: unknown; readonly connectionPool?: Client } };
}

/** `poolOf` returns what an adapter would call the pool, or undefined if that cannot be known. Default: the client itself. */
type Library = readonly [name: string, members: readonly string[], poolOf?: (client: Client) => object | undefined];

/** The promise API of `mysql2` wraps the pool. */
const unwrapped = (driver: Client | undefined) => driver?.pool ?? driver;

export const adaptedPoolOf = (pool: Pick<Client, typeof ADAPTED_POOL>): object => pool[ADAPTED_POOL] ?? pool;

function poolOfKnex({ client }: Client): object | undefined {
  return unwrapped(client?.config?.connectionPool) ?? (client?.config?.connection === undefined ? undefined : client);
}

/** Each model also refers to Mongoose itself, whose default connection usually stays unopened. */
const poolOfMongoose = (client: Client) => (client.connections === undefined ? (client.client ?? client) : client.connections[0]?.client);

const PRISMA_8_MEMBERS = ['runtime', 'context', 'contract', 'orm'];
export const isPrisma8 = (value: unknown): boolean => PRISMA_8_MEMBERS.every((member) => member in Object(value));

/** Kysely is missing, because only a request for a connection reveals its pool. */
const LIBRARIES: readonly Library[] = [
  ['Prisma', ['_executeRequest', '$connect'], (client) => client._originalClient ?? client],
  ['Prisma 8', PRISMA_8_MEMBERS],
  ['TypeORM', ['createQueryRunner', 'createEntityManager']],
  ['drizzle', ['session', 'select', '$with'], ({ session }) => unwrapped(session?.client)],
  ['pg', ['connect', 'query', 'newClient']],
  ['pg', ['connect', 'query', 'connectionParameters']],
  ['MySQL', ['query', 'escapeId', 'end'], unwrapped],
  ['postgres.js', ['unsafe', 'begin', 'listen']],
  ['Knex', ['queryBuilder', 'raw', 'transactionProvider'], poolOfKnex],
  ['Sequelize', ['getQueryInterface', 'authenticate']],
  ['MikroORM', ['em', 'getMetadata', 'isConnected']],
  ['Mongoose', ['model', 'modelNames', 'startSession'], poolOfMongoose],
  ['MongoDB', ['db', 'startSession', 'withSession']],
];

interface Held {
  readonly name: string;
  readonly module: string;
  readonly value: unknown;
}

export function examine<T>(value: unknown, read: (value: object) => T): T | undefined {
  try {
    return Object(value) === value ? read(value as object) : undefined;
  } catch {
    return undefined;
  }
}

function clientOf(value: object) {
  const library = LIBRARIES.find(([, members]) => members.every((member) => member in value));
  if (library === undefined) return undefined;
  const [name, , poolOf] = library;
  const own = poolOf === undefined ? value : poolOf(value);
  const pool = own && adaptedPoolOf(own);
  return { library: name, otherPool: pool === undefined || hasSlots(pool) ? undefined : pool };
}

/** Returns the name of the library if the value is a database client. */
export const libraryOf = (value: unknown): string | undefined => examine(value, clientOf)?.library;

/** The fields of a client are its own parts, and those of an array are data. */
function fieldsOf({ name, module, value }: Held): Held[] {
  const read = (holder: object) =>
    Array.isArray(holder) || ArrayBuffer.isView(holder) || clientOf(holder) !== undefined
      ? []
      : Object.entries(Object.getOwnPropertyDescriptors(holder));
  return (examine(value, read) ?? []).map(([field, descriptor]) => ({
    name: `${name}.${field}`,
    module,
    value: descriptor.value as unknown,
  }));
}

/** The providers and controllers of an application, and the values of their fields. */
export function heldIn(modules: ModulesContainer): Held[] {
  const provided = [...modules.values()].flatMap(({ providers, controllers, name: module }) =>
    [...providers.values(), ...controllers.values()].map((wrapper): Held => ({
      name: String(wrapper.name),
      module,
      value: wrapper.instance,
    })),
  );
  return [...provided, ...provided.flatMap(fieldsOf)];
}

/** Finds the database clients among the providers and in their fields that neither the module nor a store uses. @returns the name of each pool */
export function otherClientsIn(modules: ModulesContainer): ReadonlyMap<object, string> {
  const names = new Map<object, string>();
  for (const { name, module, value } of heldIn(modules)) {
    const client = examine(value, clientOf);
    if (client?.otherPool !== undefined && !names.has(client.otherPool))
      names.set(client.otherPool, `${name} in ${module} (${client.library})`);
  }
  return names;
}

export const unjoinedText = (names: readonly string[]): string =>
  `these database clients do not join transactions, so a rollback does not undo their writes and a retry repeats them: ${names.join(', ')}. ` +
  'If one of them writes to the same database as the adapter, replace it with the instance that the adapter uses';

export function otherClientsWarning(modules: ModulesContainer): string | undefined {
  const names = otherClientsIn(modules);
  if (names.size === 0) return undefined;
  const hasPrisma8 = [...names.keys()].some(isPrisma8);
  return (
    unjoinedText([...names.values()]) +
    (hasPrisma8 ? '. A client of Prisma 8 needs prisma8Adapter, even if it shares the pool of another adapter' : '')
  );
}
