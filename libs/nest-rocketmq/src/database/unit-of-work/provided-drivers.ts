// Inside a request, @nestjs/observe calls the methods of a provider with its proxy as the receiver, and each call of a listener is such a request.
// `pg` and `mysql2` then read a wrapper in place of their Promise constructor, and MongoDB takes the proxy for another client.
import type { ModulesContainer } from '@nestjs/core';
import { bindMethods, unproxied } from '../../common/proxies.js';
import { libraryOf } from './unjoined-clients.js';

const METHODS: Readonly<Record<string, readonly string[]>> = {
  pg: ['connect', 'query', 'end'],
  MySQL: ['connect', 'getConnection', 'query', 'execute', 'prepare', 'beginTransaction', 'commit', 'rollback', 'ping', 'end'],
  MongoDB: ['connect', 'db', 'startSession', 'bulkWrite'],
};

/** Keeps the pools and clients of these drivers working behind their proxies, whether or not an adapter uses them. */
export function bindProvidedDrivers(modules: ModulesContainer): void {
  for (const { instance } of [...modules.values()].flatMap(({ providers }) => [...providers.values()])) {
    const methods = METHODS[libraryOf(instance) ?? ''];
    if (methods === undefined) continue;
    const driver = unproxied(instance as object);
    if (driver !== instance) bindMethods(driver, methods);
  }
}
