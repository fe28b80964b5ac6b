import type { InjectionToken, Type } from '@nestjs/common';
import type { ModulesContainer } from '@nestjs/core';

/** All instances of a provider in the application, one for each connection. */
export const instancesOf = <T>(modules: ModulesContainer, type: Type<T> | string): readonly T[] =>
  [...modules.values()].flatMap(({ providers }) => (providers.get(type)?.instance as T | undefined) ?? []);

/**
 * Each connection finds its listeners in the whole application, so two connections with one name would both consume for all of them.
 * @param token of the connection
 * @throws Error when several modules provide it
 */
export function assertSingle(modules: ModulesContainer, token: InjectionToken, name: string): void {
  const count = [...modules.values()].filter(({ providers }) => providers.has(token)).length;
  if (count > 1)
    throw new Error(
      `${count} modules provide the RocketMQ connection ${name}: import RocketMQModule only once, or give each connection a different name (connection: '…'). ` +
        'RocketMQTestingModule.forRoot also provides the connection, so import it with your feature modules instead of your root module. ' +
        'To test the root module, use RocketMQTestingModule.override()',
    );
}
