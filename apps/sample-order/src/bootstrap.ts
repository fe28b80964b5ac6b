import type { INestApplication, LogLevel } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { AppModule } from './app.module.js';
import { ServiceLogger } from './service-logger.js';
import type { Settings } from './settings.js';

/** Starts the service and its HTTP server. When the HTTP port is taken, it stops the servers and the database that have started, and rejects. */
export async function startService(settings: Settings, logLevels: LogLevel[]): Promise<INestApplication> {
  const app = await NestFactory.create(AppModule.forRoot(settings), { logger: new ServiceLogger({ logLevels }), abortOnError: false });
  app.enableShutdownHooks(['SIGTERM', 'SIGINT']);
  try {
    await app.listen(settings.HTTP_PORT, settings.HTTP_HOST);
  } catch (error) {
    await app.close();
    throw error;
  }
  return app;
}
