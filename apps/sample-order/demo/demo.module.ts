import { Module, type BeforeApplicationShutdown } from '@nestjs/common';
import { HttpAdapterHost } from '@nestjs/core';
import { RocketMQConnection } from 'nest-rocketmq';
import type { Server } from 'node:http';
import { RocketMQConsoleModule } from 'rocketmq-console/nest';
import { AuditModule } from '../src/audit/audit.module.js';
import { AuditController } from './audit.controller.js';
import { DeliveryFeed } from './delivery-feed.js';
import { readDemoSettings } from './demo-settings.js';
import { DemoController } from './demo.controller.js';
import { isLoopback, LocalGuard } from './local.guard.js';
import { LostRefundsController } from './lost-refunds.controller.js';
import { PageController } from './page.controller.js';

const CLOSE_GRACE_MS = 2000;

/** The page and the console ask for no password, so a service that other machines can reach has neither. */
export function hasDemo(env: NodeJS.ProcessEnv): boolean {
  const { DEMO_PAGES: pages = '' } = env;
  if (!['', 'on', 'off'].includes(pages)) throw new Error('invalid settings\nDEMO_PAGES must be on or off');
  return pages !== 'off' && isLoopback(readDemoSettings(env).HTTP_HOST);
}

/** Lines for the start message. */
export function demoAddresses(env: NodeJS.ProcessEnv, url: string): string[] {
  if (hasDemo(env)) return [`page         ${url}/`, `console      ${url}/console/`];
  const reason = env.DEMO_PAGES === 'off' ? 'DEMO_PAGES is off' : 'HTTP_HOST is not a loopback address';
  return [`console      off, because ${reason}; start one with: npm run console -- -n <name server>`];
}

const consoleModule = RocketMQConsoleModule.forRootAsync({
  path: 'console',
  guard: LocalGuard,
  inject: [RocketMQConnection],
  // Without the keys of the service: on a cluster with access control each person logs in.
  useFactory: ({ options }: RocketMQConnection) => ({
    connection: { namesrvAddr: options.namesrvAddr, tls: options.client?.tls },
  }),
});

/** A page that shows the deliveries, and the console. */
@Module({
  imports: [consoleModule, AuditModule],
  controllers: [PageController, AuditController, DemoController, LostRefundsController],
  providers: [DeliveryFeed],
})
export class DemoModule implements BeforeApplicationShutdown {
  constructor(private readonly http: HttpAdapterHost) {}

  /** Browsers open spare connections and keep using others, and the HTTP server would wait for both. */
  beforeApplicationShutdown(): void {
    const server = this.http.httpAdapter.getHttpServer() as Server;
    const timer = setTimeout(() => server.closeAllConnections(), CLOSE_GRACE_MS).unref();
    server.once('close', () => clearTimeout(timer));
  }
}
