// What the watchdog needs from the pools of Sequelize and Knex. Neither library documents these members.
import type { ProbeConnection, WatchedPool } from '../base/driver-pool.js';
import { called, hasMethods, ignore, overlay, wrapMethod, type Methods } from './pools.js';
import { closeDriverConnection, driverConnectionOf } from './watched-pools.js';

type Entries = readonly { readonly resource: object }[];

/** A connection that is being opened. No pool lists it yet, but it occupies a place, and `pg` waits for its login without a limit. */
interface Login {
  readonly driver: object | undefined;
  readonly done: Promise<unknown>;
}

export interface LibraryPoolState {
  /** @returns undefined once the pool is closed */
  readonly entries: () => { readonly busy: Entries; readonly idle: Entries } | undefined;
  readonly logins: { readonly pending: ReadonlySet<object>; begin(settings: unknown): Login } | undefined;
  /** Returns the argument with which the library connects to its primary. */
  readonly settings?: () => Promise<unknown>;
  /** Keeps the pool from lending a connection that has just been closed. */
  readonly evict: (driver: object) => void;
}

/** @param field holds the driver's module, with which the method `connect` creates its connection before it awaits anything */
function watchLogins<Name extends string>(holder: Methods<Name>, field: string, connect: Name): LibraryPoolState['logins'] {
  const module = Reflect.get<object, string>(holder, field) as {
    Client: new (options: object) => object;
    createConnection(options: object): object;
  };
  if (!hasMethods(holder, connect) || !(hasMethods(module, 'Client') || hasMethods(module, 'createConnection'))) return undefined;
  const pending = new Set<object>();
  const original = holder[connect].bind(holder);
  let created: object | undefined;
  const createConnection = (options: object) => {
    created = module.createConnection(options);
    return created;
  };
  function Client(options: object) {
    created = new module.Client(options);
    return created;
  }
  Reflect.set(holder, field, overlay(module, { Client, createConnection }));
  const begin = (settings: unknown): Login => {
    created = undefined;
    const done = original(settings) as Promise<unknown>;
    return { driver: created, done };
  };
  wrapMethod(holder, connect, (_, settings) => {
    const { driver = {}, done } = begin(settings);
    pending.add(driver);
    return done.finally(() => pending.delete(driver));
  });
  return { pending, begin };
}

interface SequelizePool {
  /** The pool of the primary, with the option `replication`. */
  readonly write?: SequelizePool;
  readonly _draining: boolean;
  readonly _inUseObjects: Entries;
  readonly _availableObjects: Entries;
}

export interface SequelizeManager extends Methods<'connect' | 'destroyConnection'> {
  readonly sequelize: Methods<'runHooks'>;
  readonly config: { readonly pool: { readonly max: number }; readonly replication?: { readonly write?: object } };
  readonly pool: SequelizePool;
}

export const sequelizePoolState = (manager: SequelizeManager): LibraryPoolState => ({
  entries() {
    const pool = manager.pool.write ?? manager.pool;
    return pool._draining ? undefined : { busy: pool._inUseObjects, idle: pool._availableObjects };
  },
  logins: watchLogins(manager, 'lib', 'connect'),
  async settings() {
    const config = manager.config.replication?.write ?? manager.config;
    // Applications renew their password or token in this hook.
    await manager.sequelize.runHooks('beforeConnect', config);
    return config;
  },
  evict: (driver) => void Promise.resolve(manager.destroyConnection(driver)).catch(ignore),
});

export interface KnexClient extends Methods<'acquireRawConnection'> {
  readonly pool?: { readonly max: number; readonly destroyed: boolean; readonly used: Entries; readonly free: Entries };
}

export const knexPoolState = (client: KnexClient): LibraryPoolState => ({
  entries: () => (client.pool?.destroyed === false ? { busy: client.pool.used, idle: client.pool.free } : undefined),
  logins: watchLogins(client, 'driver', 'acquireRawConnection'),
  evict: (driver) => {
    Reflect.set(driver, '__knex__disposed', 'nest-rocketmq has discarded the connection');
  },
});

function probeOf({ logins, settings }: LibraryPoolState): ProbeConnection {
  let driver: object | undefined;
  let isClosed = false;
  return {
    async connect() {
      const given = await settings?.();
      if (isClosed || logins === undefined) throw new Error('the probe has ended');
      const login = logins.begin(given);
      driver = login.driver;
      return String(driverConnectionOf((await login.done) as object, false, ignore)?.id);
    },
    query: (text, values) => called((done) => (driver as Methods<'query'>).query(text, values, done)),
    close() {
      isClosed = true;
      if (driver !== undefined) closeDriverConnection(driver);
    },
  };
}

export function watchedLibraryPool(state: LibraryPoolState): WatchedPool & { discard(driver: object): void } {
  const discard = (driver: object) => {
    closeDriverConnection(driver);
    state.evict(driver);
  };
  const describe = (driver: object, isIdle: boolean) => driverConnectionOf(driver, isIdle, () => discard(driver)) ?? [];
  return {
    get isClosed() {
      return state.entries() === undefined;
    },
    connections() {
      if (state.logins === undefined) return [];
      const { busy = [], idle = [] } = state.entries() ?? {};
      const inUse = [...state.logins.pending, ...busy.map(({ resource }) => resource)];
      return [...inUse.flatMap((driver) => describe(driver, false)), ...idle.flatMap(({ resource }) => describe(resource, true))];
    },
    createProbe: () => probeOf(state),
    discard,
  };
}
