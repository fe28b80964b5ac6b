import {
  type CanActivate,
  type DynamicModule,
  type FactoryProvider,
  Inject,
  Logger,
  Module,
  type ModuleMetadata,
  type NestModule,
  type OnApplicationBootstrap,
  type OnModuleDestroy,
  type Type,
} from '@nestjs/common';
import { HttpAdapterHost, ModulesContainer } from '@nestjs/core';
import { type ClientOptions, InvalidInput } from 'rocketmq-core/client';
import { type ConsoleHandler, type ConsoleOptions, createConsole, type MountedOutbox } from '../server/index.js';
import { CONSOLE_HANDLER, consoleController, declareRoutes, type Guard } from './console.controller.js';

const CONTROLLER = Symbol('RocketMQ console controller');

/** The options that Nest needs before it creates providers. */
export interface ConsoleMountOptions {
  /** Below the global prefix; default `rocketmq`. */
  readonly path?: string;
  /** Decides who reaches the page and its API. Without a guard, only users of the cluster have access; global guards run but do not count. */
  readonly guard?: Guard | readonly Guard[];
  /** The metadata of the console's routes, as `SetMetadata` would set it. A global guard can recognize the console by it. */
  readonly metadata?: Readonly<Record<string | symbol, unknown>>;
  /** The modules that export what the guard and the factory inject. */
  readonly imports?: ModuleMetadata['imports'];
}

export interface RocketMQConsoleOptions extends ConsoleMountOptions, ConsoleOptions {}

export interface RocketMQConsoleAsyncOptions extends ConsoleMountOptions, Pick<FactoryProvider<ConsoleOptions>, 'useFactory' | 'inject'> {}

/** Mounts the console in an application on Express or Fastify. */
@Module({})
export class RocketMQConsoleModule implements NestModule, OnApplicationBootstrap, OnModuleDestroy {
  constructor(
    @Inject(CONSOLE_HANDLER) private readonly handler: ConsoleHandler,
    @Inject(CONTROLLER) private readonly controller: Type,
    @Inject(HttpAdapterHost) private readonly host: HttpAdapterHost,
  ) {}

  static forRoot({ path, guard, metadata, imports, ...options }: RocketMQConsoleOptions): DynamicModule {
    return RocketMQConsoleModule.forRootAsync({ path, guard, metadata, imports, useFactory: () => options });
  }

  static forRootAsync({
    path = 'rocketmq',
    guard = [],
    metadata = {},
    imports = [],
    inject = [],
    useFactory,
  }: RocketMQConsoleAsyncOptions): DynamicModule {
    const guards = [guard].flat();
    // Nest skips a function that is not a guard class, which would leave the console open.
    if (!guards.every(isGuard)) throw new InvalidInput('guard', 'guard must be a class or an object with a canActivate method');
    const create = async (modules: ModulesContainer, ...injected: unknown[]) => {
      const options = await useFactory(...injected);
      const misplaced = ['path', 'guard', 'metadata'].find((name) => name in options);
      if (misplaced !== undefined) throw new InvalidInput(misplaced, `${misplaced} must be set alongside useFactory, not returned from it`);
      const connection = await connectionIn(modules, options.connection);
      return createConsole({
        logger: nestLogger(),
        ...options,
        connection,
        guarded: guards.length > 0,
        outboxes: () => outboxesIn(modules),
      });
    };
    const controller = consoleController(path, guards, metadata);
    return {
      module: RocketMQConsoleModule,
      imports,
      controllers: [controller],
      providers: [
        { provide: CONSOLE_HANDLER, useFactory: create, inject: [ModulesContainer, ...inject] },
        { provide: CONTROLLER, useValue: controller },
        // Nest 10 merges dynamic modules whose definitions serialize to the same text, and would drop a second mount.
        { provide: Symbol('RocketMQ console path'), useValue: path },
      ],
    };
  }

  /** Nest calls this hook when the platform is known, before it registers routes. */
  configure(): void {
    declareRoutes(this.controller, this.host.httpAdapter);
  }

  onApplicationBootstrap(): void {
    this.handler.start();
  }

  onModuleDestroy(): Promise<void> {
    return this.handler.close();
  }
}

type Override = (modules: ModulesContainer, own: { client: ClientOptions }) => Promise<{ namesrvAddr: string; client: ClientOptions }>;

/** `RocketMQTestingModule.override()` moves the console to the test broker, together with the application. */
async function connectionIn(modules: ModulesContainer, own: ClientOptions): Promise<ClientOptions> {
  const [override] = [...modules.values()].flatMap(({ providers }) => providers.get('nest-rocketmq:options-override') ?? []);
  if (override === undefined) return own;
  const { namesrvAddr, client } = await (override.instance as Override)(modules, { client: own });
  return namesrvAddr === own.namesrvAddr ? own : { ...client, namesrvAddr };
}

/** Finds the providers by name, because this package does not depend on nest-rocketmq. */
function outboxesIn(modules: ModulesContainer): MountedOutbox[] {
  const providers = [...modules.values()].flatMap((module) => [...module.providers.values()]);
  const outboxes = providers
    .filter(({ name }) => name === 'RocketMQOutbox')
    .map(({ instance }) => instance as { readonly repairs?: MountedOutbox } | undefined);
  return [...new Set(outboxes)].flatMap((outbox) => outbox?.repairs ?? []);
}

function isGuard(guard: unknown): boolean {
  const instance = (typeof guard === 'function' ? guard.prototype : guard) as Partial<CanActivate> | undefined;
  return typeof instance?.canActivate === 'function';
}

function nestLogger(): ConsoleOptions['logger'] {
  const logger = new Logger('RocketMQConsole');
  return { log: (level, message, fields = {}) => logger[level === 'info' ? 'log' : level](`${message} ${JSON.stringify(fields)}`) };
}
