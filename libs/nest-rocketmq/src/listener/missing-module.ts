import { Logger } from '@nestjs/common';
import { MetadataScanner, type ModulesContainer } from '@nestjs/core';
import { OPTIONS_TOKEN } from '../rocketmq.tokens.js';
import { isListener, isServed } from './listener.metadata.js';

/** The methods of a class that have a listener decorator. Any other value has none. */
export function listenerMethods(type: unknown): { readonly name: string; readonly method: object }[] {
  if (typeof type !== 'function') return [];
  const prototype = (type.prototype ?? {}) as Record<string, object>;
  const methodNames = new MetadataScanner().getAllMethodNames(prototype);
  return methodNames
    .map((name) => ({ name: `${type.name}.${name}`, method: prototype[name] as object }))
    .filter(({ method }) => isListener(method));
}

const listenerNames = (type: unknown): string[] => listenerMethods(type).flatMap(({ name, method }) => (isServed(method) ? [] : name));

/**
 * Names the listeners of an application that has no connection. This is only a warning, because a unit test or a script may provide a
 * listener's class in order to call it.
 */
export function warnAboutMissingModule(container: ModulesContainer): void {
  const modules = [...container.values()];
  if (modules.some(({ providers }) => providers.has(OPTIONS_TOKEN))) return;
  const types = new Set<unknown>(modules.flatMap(({ providers }) => [...providers.values()].map(({ metatype }) => metatype)));
  const controllerTypes = modules.flatMap(({ controllers }) => [...controllers.keys()]);
  const onControllers = controllerTypes.flatMap(listenerNames);
  const names = [...new Set([...[...types].flatMap(listenerNames), ...onControllers])];
  if (names.length === 0) return;
  const transport =
    onControllers.length === 0
      ? ''
      : '. A controller also needs app.connectMicroservice({ strategy: app.get(RocketMQServer) }), or a standalone server';
  new Logger('RocketMQModule').warn(
    `${names.join(', ')} will not consume messages: add RocketMQModule.forRoot(…) to the imports of the root module${transport}`,
  );
}
