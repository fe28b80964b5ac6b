// A service with a health route. check-packages compiles and runs it with each combination of Terminus and Nest, as an ES module and as CommonJS. It
// is up, then degraded while its listener is too far behind, then down without its cluster.
import 'reflect-metadata';
import { Controller, Get, Injectable, Logger, Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { HealthCheck, HealthCheckService, TerminusModule } from '@nestjs/terminus';
import { RocketMQListener, RocketMQListenerRegistry, RocketMQModule, RocketMQTemplate } from 'nest-rocketmq';
import { EmbeddedRocketMQ } from 'nest-rocketmq/embedded';
import { RocketMQHealthIndicator, RocketMQHealthModule } from 'nest-rocketmq/health';

@Injectable()
class Orders {
  @RocketMQListener({ topic: 'orders', group: 'orders' })
  take(): void {
    return undefined;
  }
}

@Controller()
class HealthController {
  constructor(
    private readonly health: HealthCheckService,
    private readonly rocketmq: RocketMQHealthIndicator,
  ) {}

  @Get('health')
  @HealthCheck()
  check() {
    return this.health.check([() => this.rocketmq.check()]);
  }
}

async function main(): Promise<void> {
  Logger.overrideLogger(['error']);
  const cluster = await EmbeddedRocketMQ.start({ dataDir: process.argv[2] ?? './data', namesrvPort: 0, brokerPort: 0 });

  @Module({
    imports: [
      RocketMQModule.forRoot({ namesrvAddr: cluster.namesrvAddr, client: { mqClientApiTimeoutMs: 1000 } }),
      RocketMQHealthModule.register({ lagMax: 0, timeoutMs: 3000 }),
      TerminusModule.forRoot({ logger: false }),
    ],
    controllers: [HealthController],
    providers: [Orders],
  })
  class AppModule {}

  const app = await NestFactory.create(AppModule, { logger: ['error'], abortOnError: false });
  await app.listen(0, '127.0.0.1');
  const url = `${await app.getUrl()}/health`;
  /** Repeats the request until the indicator has the wanted status. check-packages ends the process when this takes too long. */
  const answer = async (wanted: string): Promise<string> => {
    for (;;) {
      const response = await fetch(url);
      const { details } = (await response.json()) as { details: { rocketmq?: { status: string; degraded?: true } } };
      // Terminus 11 knows only up and down.
      const said = details.rocketmq?.degraded === true ? 'degraded' : details.rocketmq?.status;
      if (said === wanted) return `${response.status} ${wanted}`;
    }
  };

  const up = await answer('up');
  await app.get(RocketMQListenerRegistry).pause('orders');
  await app.get(RocketMQTemplate).send('orders', { id: 'first' });
  const degraded = await answer('degraded');
  await cluster.onApplicationShutdown();
  const down = await answer('down');
  await app.close();
  console.log([up, degraded, down].join(', '));
}

main().catch((error: unknown) => {
  console.error(error);
  process.exitCode = 1;
});
