import type { Provider } from '@nestjs/common';
import { ModulesContainer } from '@nestjs/core';
import type { RocketMQConnection } from '../../connection/rocketmq.connection.js';
import { BACKEND_TOKEN, connectionToken } from '../../rocketmq.tokens.js';
import type { TimerParts } from './timer-parts.js';
import { RocketMQTimers } from './rocketmq-timers.js';
import { Schedules } from './schedules.js';
import type { TimerStore } from './timer-store.js';

const TIMERS_CHECK = 'nest-rocketmq:timers-check';

/** Nest has recorded the dependencies of all classes and factories when it calls the first start hook. */
function isInjected(modules: ModulesContainer, store: TimerStore): boolean {
  const wrappers = [...modules.values()].flatMap((one) => [
    ...one.providers.values(),
    ...one.controllers.values(),
    ...one.injectables.values(),
  ]);
  // Nest's types omit that both lists are undefined without dependencies, and that an optional one leaves a gap.
  const dependencies = wrappers.flatMap((one) => [
    one.getCtorMetadata(),
    [one.getPropertiesMetadata()]
      .flat()
      .filter(Boolean)
      .map(({ wrapper }) => wrapper),
  ]);
  return dependencies
    .flat()
    .filter(Boolean)
    .some(({ token, instance }) => token === RocketMQTimers && (instance as Partial<RocketMQTimers>).parts?.store === store);
}

export const timerProviders = (name: string | undefined): Provider[] => [
  {
    provide: RocketMQTimers,
    inject: [BACKEND_TOKEN, connectionToken(name)],
    useFactory: ({ timers }: { timers: TimerParts }, connection: RocketMQConnection) => new RocketMQTimers(connection, timers),
  },
  {
    provide: TIMERS_CHECK,
    inject: [BACKEND_TOKEN, connectionToken(name), ModulesContainer],
    useFactory({ timers }: { timers: TimerParts }, connection: RocketMQConnection, modules: ModulesContainer) {
      connection.stores.schedules = new Schedules(connection, timers);
      return {
        onModuleInit() {
          timers.store.isRequired ||= isInjected(modules, timers.store);
        },
      };
    },
  },
];
