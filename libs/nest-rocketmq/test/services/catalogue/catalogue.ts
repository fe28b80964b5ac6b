// The catalogue has one short program for each way in which a send has been reported to go wrong, and for the correct programs next to it. Each has one
// expected result. A change of `send-rules.ts` must pass all of them.
import type { INestApplicationContext } from '@nestjs/common';
import {
  RocketMQTimers,
  type RocketMQDatabase,
  type RocketMQOutbox,
  type RocketMQTemplate,
  type MessageOptions,
} from '../../../src/index.js';

const declined = new Error('declined');
export const decline = (): Promise<never> => Promise.reject(declined);

/** Waits for work that is meant to fail. */
export async function failing(work: Promise<unknown>): Promise<void> {
  await expect(work).rejects.toBe(declined);
}

interface Application {
  readonly app: INestApplicationContext;
  readonly database: RocketMQDatabase<unknown>;
  readonly outbox: Pick<RocketMQOutbox<unknown>, 'add' | 'listFailed' | 'retryFailed' | 'discardFailed'>;
  readonly template: RocketMQTemplate;
  readonly warnings: string[];
}

export interface Stage extends Application {
  readonly topic: string;
  readonly timers: RocketMQTimers;
  /** The name is the payload, and identifies a message that is held back. */
  readonly send: (name: string, options?: MessageOptions) => ReturnType<RocketMQTemplate['send']>;
  /** Waits for the relay. */
  readonly published: () => Promise<string[]>;
}

/** A message that is in neither list has been withdrawn. */
export interface Result {
  /** In the order of their arrival. */
  readonly delivered?: readonly string[];
  readonly held?: readonly string[];
}

export type Case<Extra> = readonly [title: string, result: Result, program: (stage: Stage & Extra) => Promise<unknown>];

export const WITHDRAWN: Result = {};
export const KEY = { shardingKey: 'order-1', timeoutMs: 60_000 };

export function stageOf(application: Application, topic: string, published: Stage['published']): Stage {
  const { app, database, outbox, template, warnings } = application;
  const send: Stage['send'] = (name, options) => template.send(topic, name, { ...options, properties: { name } });
  return { app, database, outbox, template, warnings, topic, timers: app.get(RocketMQTimers), send, published };
}

export function itGives<Extra>(cases: readonly Case<Extra>[], start: () => Promise<Stage & Extra>): void {
  it.each(cases)('%s: %j', async (_, { delivered = [], held = [] }, program) => {
    const stage = await start();
    await program(stage);
    const { messages } = await stage.outbox.listFailed();
    expect({
      delivered: await stage.published(),
      held: messages.map(({ attributes }) => attributes.properties?.name),
      warnings: stage.warnings,
    }).toEqual({ delivered, held, warnings: held.length === 0 ? [] : [expect.stringContaining('held back')] });
  });
}
