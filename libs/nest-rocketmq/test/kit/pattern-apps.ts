import 'reflect-metadata';
import { Logger, Module, type ModuleMetadata } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { EventPattern, MessagePattern } from '@nestjs/microservices';
import type { Observable } from 'rxjs';
import {
  RocketMQClient,
  RocketMQConnection,
  RocketMQModule,
  RocketMQServer,
  RocketMQTemplate,
  type RocketMQModuleOptions,
} from '../../src/index.js';
import { RocketMQTesting } from '../../testing/index.js';

// The typed overloads of Nest 12 expect an event map.
export const onEvent = EventPattern as (pattern: unknown, ...more: unknown[]) => MethodDecorator;
export const onRequest = MessagePattern as (pattern: unknown, ...more: unknown[]) => MethodDecorator;
export const SOON = { delayMs: 1000 };
export const failure = (message: unknown) => ({ status: 'error', message });

export function seen(stream: Observable<unknown>): Promise<{ values: unknown[]; error?: unknown }> {
  const values: unknown[] = [];
  return new Promise((resolve) => {
    stream.subscribe({
      next: (value) => values.push(value),
      error: (error: unknown) => resolve({ values, error }),
      complete: () => resolve({ values }),
    });
  });
}

/** Applications with handlers of Nest's decorators, on one broker. Each has a default group of its own. */
export class PatternApps {
  readonly warnings: string[] = [];
  testing!: RocketMQTesting;
  private groupCount = 0;
  private readonly closers: (() => Promise<void>)[] = [];

  /** Registers the hooks of the test file. */
  constructor() {
    beforeAll(async () => {
      const ignore = () => undefined;
      Logger.overrideLogger({ log: ignore, error: ignore, warn: (text: unknown) => this.warnings.push(String(text)) });
      this.testing = await RocketMQTesting.start();
    });
    afterEach(async () => {
      for (const close of this.closers.splice(0)) await close();
      this.warnings.length = 0;
    });
    afterAll(() => this.testing.stop());
  }

  async created(classes: ModuleMetadata, options: RocketMQModuleOptions = {}) {
    const defaultGroup = `group-${(this.groupCount += 1)}`;
    const module = RocketMQModule.forRoot({ namesrvAddr: this.testing.namesrvAddr, ensureTopics: 'create', defaultGroup, ...options });
    @Module({ imports: [module], ...classes })
    class App {}
    const app = await NestFactory.create(App, { abortOnError: false });
    this.closers.push(() => app.close());
    return app;
  }

  async started(classes: ModuleMetadata, options: RocketMQModuleOptions = {}) {
    const app = await this.created(classes, options);
    app.connectMicroservice({ strategy: app.get(RocketMQServer) });
    await app.startAllMicroservices();
    await app.init();
    const connection = app.get(RocketMQConnection);
    return { app, connection, client: new RocketMQClient({ connection }), template: app.get(RocketMQTemplate) };
  }
}
