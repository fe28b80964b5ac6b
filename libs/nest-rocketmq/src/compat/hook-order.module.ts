import {
  Global,
  Inject,
  Injectable,
  Module,
  type InjectionToken,
  type OnApplicationShutdown,
  type OnModuleDestroy,
  type OnModuleInit,
} from '@nestjs/common';
import { ModulesContainer } from '@nestjs/core';
import { ListenerConfigurationError } from '../common/errors.js';

type ShutdownHooks = OnModuleDestroy & Partial<OnApplicationShutdown>;

// Nest starts the module with the greatest rank first, and ranks the modules of an application from 0 to `Number.MAX_VALUE`.
const RANKS = { beforeFirst: Infinity, first: Number.MAX_VALUE, last: -1, afterLast: -Infinity };

/**
 * Decides when the modules that provide `token` start. Nest has no public way to order hooks across modules. It sorts them by their `distance`,
 * and since 12.8 by `hooksPriority` before that. It assigns the priorities just before it sorts, so that assignment has to be ignored.
 */
export function setStartPosition(modules: ModulesContainer, token: InjectionToken, position: keyof typeof RANKS): void {
  for (const module of modules.values()) {
    if (!module.providers.has(token)) continue;
    module.distance = RANKS[position];
    Object.defineProperty(module, 'hooksPriority', { get: () => RANKS[position], set: () => undefined, configurable: true });
  }
}

/** This provider is global and a dependency of `HookOrder`, so Nest starts it later than `HookOrder` only if `setStartPosition` has an effect. */
@Injectable()
class HookOrderProbe implements OnModuleInit {
  isDue = false;

  onModuleInit(): void {
    if (this.isDue) return;
    throw new ListenerConfigurationError(
      'this version of Nest does not let nest-rocketmq start after your modules and stop before them, so listeners could lose work. ' +
        'Upgrade nest-rocketmq, or install an earlier version of the @nestjs packages',
    );
  }
}

@Global()
@Module({ providers: [HookOrderProbe], exports: [HookOrderProbe] })
class HookOrderProbeModule {}

/**
 * Keeps consumers from starting before the application is ready, and from draining after other modules have closed what handlers need.
 *
 * Since Nest 11 modules end in the reverse order of their start. Nest 10 ends them in the same order, so one module cannot start last and end first.
 * This provider therefore lives in a module that starts first, and forwards its shutdown hooks.
 */
@Injectable()
export class HookOrder implements OnModuleInit, OnModuleDestroy, OnApplicationShutdown {
  private readonly endingFirst: ShutdownHooks[] = [];

  constructor(
    @Inject(ModulesContainer) private readonly modules: ModulesContainer,
    @Inject(HookOrderProbe) private readonly probe: HookOrderProbe,
  ) {
    setStartPosition(modules, HookOrder, 'first');
    setStartPosition(modules, HookOrderProbe, 'last');
  }

  /** Whether Nest has begun to run the start hooks. */
  get hasBegun(): boolean {
    return this.probe.isDue;
  }

  /** @param provider its shutdown hooks must be idempotent, because Nest calls them too */
  startLastAndEndFirst<T extends ShutdownHooks>(token: InjectionToken, provider: T): T {
    setStartPosition(this.modules, token, 'last');
    this.endingFirst.push(provider);
    return provider;
  }

  onModuleInit(): void {
    this.probe.isDue = true;
  }

  async onModuleDestroy(): Promise<void> {
    for (const provider of this.endingFirst) await provider.onModuleDestroy();
  }

  async onApplicationShutdown(): Promise<void> {
    for (const provider of this.endingFirst) await provider.onApplicationShutdown?.();
  }
}

@Module({ imports: [HookOrderProbeModule], providers: [HookOrder], exports: [HookOrder] })
export class HookOrderModule {}
