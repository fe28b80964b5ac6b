// The code of the README. Apart from those of the batch listeners, all options have their defaults.
import 'reflect-metadata';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { decorate } from '../load.mjs';
import { BATCH_SIZE, listenersAfter } from './workload.mjs';

/** A batch fills while the previous one runs, as it does for the one worker of pg-boss. Concurrent calls would each take a few messages. */
const BATCHES = { batch: { size: BATCH_SIZE }, concurrency: 1 };

export async function start({ clone, namesrvAddr, firstTopic, isBatch }, { adapterOf, write }, ended) {
  // The package loads the Nest of its clone, so the application must use that copy too.
  const { NestFactory } = await import(createRequire(join(clone, 'package.json')).resolve('@nestjs/core'));
  const nest = await import(join(clone, 'libs/nest-rocketmq/dist/src/index.js'));
  const send = (topic, payload) => template.send(topic, payload, payload.key === undefined ? undefined : { shardingKey: payload.key });
  const providers = listenersAfter(firstTopic).map(({ group, topic, next }) => {
    const { [group]: Listener } = {
      [group]: class {
        async handle(received) {
          const payloads = isBatch ? received : [received];
          await write(group, payloads);
          if (next === undefined) await database.afterCompletion((isCommitted) => isCommitted && ended(payloads));
          else await (isBatch ? template.sendBatch(next, received) : send(next, received));
        }
      },
    };
    decorate(Listener, 'handle', nest.RocketMQListener({ topic, group, ...(isBatch && BATCHES) }));
    decorate(Listener, 'handle', nest.Idempotent());
    return Listener;
  });
  const imports = [
    nest.RocketMQModule.forRoot({ namesrvAddr }),
    nest.RocketMQDatabaseModule.forRoot({ adapter: adapterOf(nest), createTables: true }),
  ];
  const app = await NestFactory.createApplicationContext({ module: class App {}, imports, providers }, { logger: ['error', 'warn'] });
  const [database, template] = [app.get(nest.RocketMQDatabase), app.get(nest.RocketMQTemplate)];
  return {
    request: (payload) =>
      database.transaction(async () => {
        await write(firstTopic, [payload]);
        await send(firstTopic, payload);
      }),
    close: () => app.close(),
  };
}
