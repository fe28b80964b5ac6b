import 'reflect-metadata';
import { Test } from '@nestjs/testing';
import { RocketMQDatabase, RocketMQOutbox, type SendInterceptor } from '../../src/index.js';
import { RocketMQTesting, RocketMQTestingModule } from '../../testing/index.js';
import { Arrivals } from '../kit/listening.js';

it('keeps the outbox row of a message that an interceptor has not sent, unless it reports a success', async () => {
  const results = new Map<unknown, unknown>([
    ['discarded', { status: 'SEND_OK' }],
    ['forgotten', undefined],
    ['skipped', 'skipped'],
  ]);
  const interceptor: SendInterceptor = ({ messages }, next) =>
    results.has(messages[0]?.tags) ? Promise.resolve(results.get(messages[0]?.tags)) : next();
  const imports = [
    RocketMQTestingModule.forRoot({ topics: ['mails'], standInDatabase: true, options: { sendInterceptors: [interceptor] } }),
  ];
  const app = await Test.createTestingModule({ imports }).compile();
  const [errors, ignore] = [new Arrivals<string>(), () => undefined];
  app.useLogger({ log: ignore, warn: ignore, error: (...parts: unknown[]) => errors.add(JSON.stringify(parts)) });
  await app.init();
  try {
    const outbox = app.get<RocketMQOutbox<unknown>>(RocketMQOutbox);
    await app.get<RocketMQDatabase>(RocketMQDatabase).transaction(async (transaction) => {
      for (const tag of ['discarded', 'sent']) await outbox.add(transaction, `mails:${tag}`, 1, { shardingKey: 'one' });
      for (const tag of ['forgotten', 'skipped']) await outbox.add(transaction, `mails:${tag}`, 1, { shardingKey: tag });
    });
    await app.get<RocketMQTesting>(RocketMQTesting).waitFor('mails:sent');
    const lines = await errors.atLeast(2);
    expect(lines.map((line) => /forgotten|skipped/.exec(line)?.[0]).sort()).toEqual(['forgotten', 'skipped']);
    for (const line of lines) expect(line).toMatch(/it stays in the table.*call next, or return/);
  } finally {
    await app.close();
    app.useLogger(false);
  }
});
