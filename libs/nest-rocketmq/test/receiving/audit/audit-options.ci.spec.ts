import 'reflect-metadata';
import { Logger, type INestApplicationContext } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import type { AuditOptions } from '../../../src/index.js';
import { RocketMQTesting, RocketMQTestingModule } from '../../../testing/index.js';
import { Billing } from './billing.js';

let testing: RocketMQTesting;
let app: INestApplicationContext;
let billing: Billing;

beforeAll(async () => {
  Logger.overrideLogger(false);
  testing = await RocketMQTesting.start();
  const root = RocketMQTestingModule.forRoot({ testing, standInDatabase: true });
  app = await NestFactory.createApplicationContext(root, { logger: false, abortOnError: false });
  billing = new Billing(app, 'orders');
  await billing.deploy();
});
afterAll(async () => {
  await app.close();
  await testing.stop();
});

describe('an audit with invalid options', () => {
  it('shows in its error that a time or a limit was given as a string', async () => {
    await expect(billing.audit({ since: '2026-03-01' as never })).rejects.toThrow("since is '2026-03-01', but must be a valid Date");
    await expect(billing.audit({ limit: '5' as never })).rejects.toThrow("limit is '5', but must be a whole number");
  });

  it.each([
    { since: undefined },
    { since: new Date(NaN) },
    { since: new Date(8e15) },
    { until: 'now' },
    { limit: -1 },
    { limit: 1e6 },
    { signal: new AbortController() },
    { onProgress: true },
  ])('refuses the options %j', async (options) => {
    await expect(billing.audit(options as unknown as AuditOptions)).rejects.toMatchObject({ field: Object.keys(options)[0] });
  });
});
