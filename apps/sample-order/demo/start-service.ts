import type { DynamicModule, INestApplication, NestApplicationOptions } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { settings, type Settings } from '../src/settings.js';

/** Starts the service and its HTTP server. When the HTTP port is taken, it stops the servers and the database that have started, and rejects. */
export async function startService(root: DynamicModule, options?: NestApplicationOptions): Promise<INestApplication> {
  const app = await NestFactory.create(root, { abortOnError: false, ...options });
  app.enableShutdownHooks(['SIGTERM', 'SIGINT', 'SIGHUP']);
  const { HTTP_PORT, HTTP_HOST } = app.get<Settings>(settings.KEY);
  try {
    await app.listen(HTTP_PORT, HTTP_HOST);
  } catch (error) {
    await app.close();
    throw error;
  }
  return app;
}
