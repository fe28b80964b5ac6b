import {
  type CanActivate,
  type DynamicModule,
  type FactoryProvider,
  Inject,
  Logger,
  Module,
  type ModuleMetadata,
  type OnApplicationBootstrap,
  type OnModuleDestroy,
} from '@nestjs/common';
import { InvalidInput } from 'rocketmq-core/client';
import { type ConsoleHandler, type ConsoleOptions, createConsole } from '../server/index.js';
import { CONSOLE_HANDLER, consoleController, type Guard } from './console.controller.js';

/** The options that Nest needs before it creates providers. */
export interface ConsoleMountOptions {
  /** Below the global prefix; default `rocketmq`. */
  readonly path?: string;
  /** Decides who reaches the page and its API. Without a guard, only users of the cluster have access; global guards run but do not count. */
  readonly guard?: Guard | readonly Guard[];
  /** The modules that export what the guard and the factory inject. */
  readonly imports?: ModuleMetadata['imports'];
}

export interface RocketMQConsoleOptions extends ConsoleMountOptions, ConsoleOptions {}

export interface RocketMQConsoleAsyncOptions extends ConsoleMountOptions, Pick<FactoryProvider<ConsoleOptions>, 'useFactory' | 'inject'> {}

/** Mounts the console in an application on Express or Fastify. */
@Module({})
export class RocketMQConsoleModule implements OnApplicationBootstrap, OnModuleDestroy {
  constructor(@Inject(CONSOLE_HANDLER) private readonly handler: ConsoleHandler) {}

  static forRoot({ path, guard, imports, ...options }: RocketMQConsoleOptions): DynamicModule {
    return RocketMQConsoleModule.forRootAsync({ path, guard, imports, useFactory: () => options });
  }

  static forRootAsync({ path = 'rocketmq', guard = [], imports = [], inject, useFactory }: RocketMQConsoleAsyncOptions): DynamicModule {
    const guards = [guard].flat();
    // Nest skips a function that is not a guard class, which would leave the console open.
    if (!guards.every(isGuard)) throw new InvalidInput('guard', 'guard must be a class or an object with the method canActivate');
    const create = async (...injected: unknown[]) => {
      const options = await useFactory(...injected);
      const misplaced = ['path', 'guard'].find((name) => name in options);
      if (misplaced !== undefined) throw new InvalidInput(misplaced, `${misplaced} belongs beside useFactory, not into its result`);
      return createConsole({ logger: nestLogger(), ...options, guarded: guards.length > 0 });
    };
    return {
      module: RocketMQConsoleModule,
      imports,
      controllers: [consoleController(path, guards)],
      providers: [{ provide: CONSOLE_HANDLER, useFactory: create, inject }],
    };
  }

  onApplicationBootstrap(): void {
    this.handler.start();
  }

  onModuleDestroy(): Promise<void> {
    return this.handler.close();
  }
}

function isGuard(guard: unknown): boolean {
  const instance = (typeof guard === 'function' ? guard.prototype : guard) as Partial<CanActivate> | undefined;
  return typeof instance?.canActivate === 'function';
}

function nestLogger(): ConsoleOptions['logger'] {
  const logger = new Logger('RocketMQConsole');
  return { log: (level, message, fields = {}) => logger[level === 'info' ? 'log' : level](`${message} ${JSON.stringify(fields)}`) };
}
