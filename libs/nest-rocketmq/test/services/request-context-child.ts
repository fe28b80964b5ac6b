import 'reflect-metadata';
import { NestFactory } from '@nestjs/core';
import { TenantModule } from '../recipes/request-context.js';

async function main(): Promise<void> {
  const app = await NestFactory.create(TenantModule, { logger: ['error'] });
  process.on('disconnect', () => void app.close());
  await app.listen(0, '127.0.0.1');
  process.send?.(await app.getUrl());
}

void main();
