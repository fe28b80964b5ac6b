import { Inject, Injectable, Module, type OnModuleInit } from '@nestjs/common';
import { ModulesContainer } from '@nestjs/core';
import { setStartPosition } from '../src/instrumentation.js';

const START_HOOKS = ['onModuleInit', 'onApplicationBootstrap'] as const;

type StartHook = (typeof START_HOOKS)[number];

/**
 * Releases what the testing module has started when the application fails to start. Nest calls no hook in that case, a failed `compile` returns nothing
 * that could be closed, and `close` of Nest 11 rejects after a failed `init`. The broker would therefore keep the test process alive.
 */
@Injectable()
export class FailedStart implements OnModuleInit {
  private readonly cleanups: (() => Promise<void>)[] = [];
  private cleaned: Promise<void> | undefined;
  private areCreated = false;

  constructor(@Inject(ModulesContainer) private readonly modules: ModulesContainer) {
    setStartPosition(modules, FailedStart, 'beforeFirst');
    void this.watchCreation();
  }

  /** Nest goes on creating other providers after one has failed, so a cleanup that comes after the failure runs at once. */
  add(cleanup: () => Promise<void>): void {
    this.cleanups.push(cleanup);
    if (this.cleaned !== undefined) void this.cleanUp();
  }

  /** Runs the cleanups in reverse order. It never rejects, because the test has to get the error of the start. */
  cleanUp(): Promise<void> {
    const run = async () => {
      for (const cleanup of this.cleanups.splice(0).reverse()) await cleanup().catch(() => undefined);
    };
    this.cleaned = (this.cleaned ?? Promise.resolve()).then(run);
    return this.cleaned;
  }

  onModuleInit(): void {
    this.areCreated = true;
    const instances = this.wrappers().flatMap((wrapper): unknown[] =>
      wrapper.isTransient ? wrapper.getStaticTransientInstances().map((host): unknown => host?.instance) : [wrapper.instance],
    );
    for (const instance of new Set(instances))
      if (Object(instance) === instance && instance !== this) for (const hook of START_HOOKS) this.watchHook(instance as object, hook);
  }

  private wrappers() {
    return [...this.modules.values()].flatMap(({ providers, injectables, controllers }) =>
      [providers, injectables, controllers].flatMap((wrappers) => [...wrappers.values()]),
    );
  }

  /** Nest gives each class a signal when it begins to create it: first providers, then enhancers, then controllers. It resolves with the error. */
  private async watchCreation(): Promise<void> {
    const seen = new Set<unknown>([undefined]);
    const check = (error: unknown) => (error === undefined || this.areCreated ? undefined : this.cleanUp());
    while (!this.areCreated) {
      const signals = this.wrappers().flatMap(({ settlementSignal }) => (seen.has(settlementSignal) ? [] : (settlementSignal ?? [])));
      if (signals.length === 0) return;
      for (const signal of signals) seen.add(signal);
      await Promise.all(signals.map((signal) => signal.asPromise().then(check)));
      await new Promise(setImmediate);
    }
  }

  /** Replaces the hook for one call, so that the instance is unchanged after the start. */
  private watchHook(instance: object, name: StartHook): void {
    const hook: unknown = Reflect.get(instance, name);
    if (typeof hook !== 'function') return;
    const own = Reflect.getOwnPropertyDescriptor(instance, name);
    const value = async () => {
      if (own === undefined) Reflect.deleteProperty(instance, name);
      else Reflect.defineProperty(instance, name, own);
      try {
        await Reflect.apply(hook, instance, []);
      } catch (error) {
        await this.cleanUp();
        throw error;
      }
    };
    Reflect.defineProperty(instance, name, { value, configurable: true, writable: true });
  }
}

@Module({ providers: [FailedStart], exports: [FailedStart] })
export class FailedStartModule {}
