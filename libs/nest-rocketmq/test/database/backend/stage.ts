import type { INestApplicationContext } from '@nestjs/common';
import type { DatabaseBackend } from '../../../src/database/backend/database-backend.js';
import {
  RocketMQDatabase,
  RocketMQListenerRegistry,
  RocketMQTemplate,
  type RocketMQConnectionOptions,
  type RuntimeListener,
} from '../../../src/index.js';
import { keyTableToken } from '../../../src/rocketmq.tokens.js';
import type { RocketMQTesting } from '../../../testing/index.js';

/** Starts an application with an empty backend and two empty topics. */
export type OpenBackend = (options: RocketMQConnectionOptions) => Promise<{
  readonly app: INestApplicationContext;
  readonly testing: RocketMQTesting;
  readonly topic: string;
  readonly nextTopic: string;
  readonly warnings: readonly string[];
}>;

export type StartStage = (options?: RocketMQConnectionOptions) => ReturnType<typeof stageOf>;

export async function stageOf(open: OpenBackend, options: RocketMQConnectionOptions = {}) {
  const opened = await open(options);
  const { app, testing, topic, nextTopic } = opened;
  const messages = () => testing.drain({ timeoutMs: 60_000 }).then(() => testing.published<number>(topic));
  return {
    ...opened,
    messages,
    published: async () => (await messages()).map(({ payload }) => payload),
    /** Adds a listener for `nextTopic`. */
    listen: (listener: Pick<RuntimeListener<number>, 'idempotent' | 'handler' | 'orderly' | 'maxReconsumeTimes'>) =>
      app.get(RocketMQListenerRegistry).register({ id: nextTopic, topic: nextTopic, group: nextTopic, consumeFrom: 'first', ...listener }),
    /** The broker shares the log, and reports the refusals of earlier tests a minute later. */
    listenerWarnings: () => opened.warnings.filter((text) => text.includes(nextTopic)),
    keys: app.get<DatabaseBackend['keys']>(keyTableToken()),
    database: app.get<RocketMQDatabase<unknown>>(RocketMQDatabase),
    template: app.get(RocketMQTemplate),
  };
}
