import 'reflect-metadata';
import { Logger } from '@nestjs/common';
import * as tracing from '@opentelemetry/api';
import { DrizzleQueryError } from 'drizzle-orm/errors';
import { eventually } from 'rocketmq-core/internal/testing';
import { rawCodec, RocketMQConnection, RocketMQListenerRegistry } from '../../src/index.js';
import { Cluster } from '../kit/listening.js';
import { Telemetry } from '../kit/telemetry.js';

it('shows the cause of a failed query, and no parameter, in the log, the span and the dead letter', async () => {
  const [cluster, telemetry] = [await Cluster.start(), Telemetry.start()];
  await cluster.createTopic('signups', 1);
  const app = await cluster.application([], { tracing, codec: rawCodec });
  const log: unknown[] = [];
  const write = (...entry: unknown[]) => log.push(entry);
  Logger.overrideLogger({ log: write, warn: write, error: write });
  try {
    const cause = new DrizzleQueryError(
      'insert into accounts values ($1)',
      ['top-secret\n    at top-secret'],
      new Error('the disk is full'),
    );
    const handler = () => Promise.reject(new Error(`failed to sign up: ${cause.message}`, { cause }));
    const listener = { id: 'accounts', group: 'accounts', topic: 'signups', maxReconsumeTimes: 0, handler };
    await app.get(RocketMQListenerRegistry).register({ ...listener, consumeFrom: 'first' });
    await cluster.send('signups', ['one']);
    const { status, events } = await telemetry.span('process signups');
    const letters = app.get(RocketMQConnection).unwrap().deadLetters();
    const reason = await eventually('the dead letter', async () => (await letters.browse('accounts')).items[0]?.reason, Boolean);
    for (const shown of [log, status, events, reason]) {
      expect(JSON.stringify(shown)).toContain('failed to sign up: the disk is full');
      expect(JSON.stringify(shown)).not.toContain('top-secret');
    }
  } finally {
    Logger.overrideLogger(false);
    await app.close();
    await Promise.all([cluster.stop(), telemetry.stop()]);
  }
});
