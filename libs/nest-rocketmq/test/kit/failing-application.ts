import 'reflect-metadata';
import { Injectable, Logger, Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import type { Credentials } from 'rocketmq-core/client';
import { type DeliveryReport, RocketMQListener, RocketMQModule } from '../../src/index.js';
import { Arrivals } from './listening.js';

/** Starts an application whose listener always fails, and collects what its log and an observer announce. */
export async function startFailing(namesrvAddr: string, credentials: Credentials, { topic, group }: { topic: string; group: string }) {
  const lines: string[] = [];
  const reports = new Arrivals<Pick<DeliveryReport, 'fate' | 'isFateAssumed'>>();

  @Injectable()
  class Failing {
    @RocketMQListener({ topic, group, consumeFrom: 'first' })
    take(): void {
      throw new Error('declined');
    }
  }
  const observers = [{ ended: ({ fate, isFateAssumed }: DeliveryReport) => reports.add({ fate, isFateAssumed }) }];
  @Module({ imports: [RocketMQModule.forRoot({ namesrvAddr, client: { credentials }, observers })], providers: [Failing] })
  class App {}

  const write = (line: unknown) => void lines.push(String(line));
  const logger = { log: () => undefined, warn: write, error: write };
  const app = await NestFactory.createApplicationContext(App, { logger, abortOnError: false });
  return {
    lines,
    reports,
    close: async () => {
      await app.close();
      Logger.overrideLogger(false);
    },
  };
}
