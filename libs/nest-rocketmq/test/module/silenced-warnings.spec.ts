import 'reflect-metadata';
import { Controller, Logger } from '@nestjs/common';
import { EventPattern, MessagePattern, Transport } from '@nestjs/microservices';
import { Test } from '@nestjs/testing';
import { z } from 'zod';
import {
  defineTopics,
  jsonCodec,
  OrderlyListener,
  RocketMQConnection,
  RocketMQDatabase,
  RocketMQListener,
  RocketMQServer,
  RocketMQTemplate,
  TransactionListener,
  type RocketMQConnectionOptions,
} from '../../src/index.js';
import { RocketMQTesting, RocketMQTestingModule } from '../../testing/index.js';

type Names = NonNullable<RocketMQConnectionOptions['silencedWarnings']>;

const sealed = { ...jsonCodec, decode: () => Promise.reject(new Error('only the receiver has the key')) };
const { secrets } = defineTopics({ secrets: { topic: 'secrets', payload: z.string(), codec: sealed } });

@Controller()
class Handlers {
  @MessagePattern('settings')
  setting() {
    return { key: 'colour', value: 'green' };
  }

  @EventPattern<string>('stars.*')
  rate() {
    return undefined;
  }

  @EventPattern<string>('local', Transport.TCP)
  local() {
    return undefined;
  }
}

@TransactionListener({ topic: 'refunds' })
class Listeners {
  executeLocalTransaction() {
    return 'commit' as const;
  }

  checkLocalTransaction() {
    return 'commit' as const;
  }

  @OrderlyListener({ topic: 'parcels', group: 'tracking', orderBy: 'key' })
  track() {
    return undefined;
  }

  @RocketMQListener({ topic: 'later', selector: { tag: 'a,b' }, group: 'waiting' })
  wait() {
    return undefined;
  }
}

async function warningsWith(silencedWarnings: Names): Promise<string[]> {
  const warnings: string[] = [];
  const logger = { log: () => undefined, error: () => undefined, warn: (text: unknown) => void warnings.push(String(text)) };
  const options = { defaultGroup: 'shop', producer: { group: 'shop' }, silencedWarnings } as const;
  const imports = [
    RocketMQTestingModule.forRoot({ topics: ['parcels', 'refunds', 'settings', 'secrets'], standInDatabase: true, options }),
  ];
  const module = await Test.createTestingModule({ imports, controllers: [Handlers], providers: [Listeners] })
    .setLogger(logger)
    .compile();
  const app = module.createNestMicroservice({ strategy: module.get(RocketMQServer) });
  try {
    await app.listen();
    const template = app.get(RocketMQTemplate);
    await template.send('refunds', '{"id":1}');
    await template.send('parcels', { id: 2 });
    await template.send(secrets, 'hello');
    const sendInOrder = () => template.send('parcels', 1, { shardingKey: 'a' });
    await app.get(RocketMQDatabase).transaction(sendInOrder);
    await sendInOrder();
    await template.sendAndReceive('settings', 'colour', { timeoutMs: 60_000 });
    await app.get(RocketMQTesting).advance(60_000);
    await app.get(RocketMQTesting).drain({ timeoutMs: 60_000 });
  } finally {
    await app.close();
    Logger.overrideLogger(false);
  }
  return warnings;
}

describe('the option silencedWarnings', () => {
  it('silences each warning by the name that the warning states', async () => {
    const names = new Set((await warningsWith([])).map((text) => /add '([\w-]+)' to the connection's option/.exec(text)?.[1] ?? text));
    const expected: Names = [
      'foreign-reply',
      'json-payload',
      'literal-pattern',
      'missing-sharding-key',
      'missing-topic',
      'mixed-sharding-keys',
      'ordinary-send',
      'other-transports',
      'unchecked-payload',
    ];
    expect([...names].sort()).toEqual(expected);
    expect(await warningsWith(expected)).toEqual([]);
  });

  it.each([[['missing-topics']], ['missing-topic'], [true]])('refuses the value %j', (value) => {
    expect(() => new RocketMQConnection('default', { silencedWarnings: value as Names })).toThrow('silencedWarnings must be an array');
  });
});
