import { Inject, Injectable, Module, type InjectionToken, type OnApplicationShutdown, type OnModuleDestroy } from '@nestjs/common';
import { ModulesContainer } from '@nestjs/core';

type ShutdownHooks = OnModuleDestroy & Partial<OnApplicationShutdown>;

// Nest starts modules by their distance from the root, farthest first. No module of an application has a negative distance.
const STARTS_FIRST = Number.MAX_VALUE;
const STARTS_LAST = -1;

/**
 * Keeps consumers from starting before the application is ready, and from draining after other modules have closed what handlers need.
 *
 * Since Nest 11 modules end in the reverse order of their start. Nest 10 ends them in the same order, so one module cannot start last and end first.
 * This provider therefore lives in a module that starts first, and forwards its shutdown hooks.
 */
@Injectable()
export class HookOrder implements OnModuleDestroy, OnApplicationShutdown {
  private readonly endingFirst: ShutdownHooks[] = [];

  constructor(@Inject(ModulesContainer) private readonly modules: ModulesContainer) {
    this.setDistance(HookOrder, STARTS_FIRST);
  }

  /** @param provider its shutdown hooks must be idempotent, because Nest calls them too */
  startLastAndEndFirst<T extends ShutdownHooks>(token: InjectionToken, provider: T): T {
    this.setDistance(token, STARTS_LAST);
    this.endingFirst.push(provider);
    return provider;
  }

  async onModuleDestroy(): Promise<void> {
    for (const provider of this.endingFirst) await provider.onModuleDestroy();
  }

  async onApplicationShutdown(): Promise<void> {
    for (const provider of this.endingFirst) await provider.onApplicationShutdown?.();
  }

  private setDistance(token: InjectionToken, distance: number): void {
    for (const module of this.modules.values()) if (module.providers.has(token)) module.distance = distance;
  }
}

@Module({ providers: [HookOrder], exports: [HookOrder] })
export class HookOrderModule {}
