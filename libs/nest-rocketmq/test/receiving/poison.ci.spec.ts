import 'reflect-metadata';
import { Injectable, Logger, Module, type Type } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { Payload } from '@nestjs/microservices';
import {
  DeadLetterListener,
  jsonCodec,
  Message,
  MessageAttempt,
  RejectException,
  Retry,
  RocketMQDeadLetters,
  RocketMQListener,
  RocketMQTemplate,
  type Codec,
  type FailedDelivery,
} from '../../src/index.js';
import { RocketMQTesting, RocketMQTestingModule } from '../../testing/index.js';
import type { ReceivedMessage } from 'rocketmq-core/client';

const first = { consumeFrom: 'first' } as const;
const TEN_MINUTES_MS = 600_000;

class Busy extends Error {}
class StillBusy extends Busy {}

/** The payload says how its handler ends. */
const acts: Readonly<Record<string, (attempt: number) => unknown>> = {
  'always fails': () => {
    throw new Error('poison');
  },
  'cannot be mended': () => {
    throw new TypeError('no such field');
  },
  'is as good as done': () => {
    throw new RangeError('done before');
  },
  'is rejected': () => {
    throw new RejectException('never');
  },
  'is busy once': (attempt) => {
    if (attempt === 1) throw new StillBusy('locked');
  },
};

describe('messages that cannot be handled', () => {
  let testing: RocketMQTesting;

  beforeEach(async () => {
    Logger.overrideLogger(false);
    testing = await RocketMQTesting.start({ topics: ['work'] });
  });
  afterEach(() => testing.stop());

  async function running(...providers: Type[]) {
    @Module({ imports: [RocketMQTestingModule.forRoot({ testing })], providers })
    class App {}
    const app = await NestFactory.createApplicationContext(App, { logger: false, abortOnError: false });
    return { app, template: app.get(RocketMQTemplate) };
  }

  /** Moves the clock forward and waits until due messages are handled. */
  async function pass(ms: number, stepMs: number): Promise<void> {
    await testing.drain();
    for (let passedMs = 0; passedMs < ms; passedMs += stepMs) {
      await testing.advance(stepMs);
      await testing.drain();
    }
  }

  it('get as many attempts as they may, at the times of their backoff, unless the class of their error says otherwise; then the hook', async () => {
    const attempts: { readonly what: string; readonly attempt: number; readonly atMs: number }[] = [];
    const hooked: string[] = [];
    const decide = ({ error }: FailedDelivery) => (error instanceof Busy ? Retry({ delayMs: 60_000 }) : undefined);
    const retry = { decide, backoff: [5000, 20_000], rejectOn: [TypeError], ackOn: ['RangeError'] };
    @Injectable()
    class Listener {
      @RocketMQListener({ ...first, topic: 'work', group: 'work', maxReconsumeTimes: 3, retry })
      take(@Payload() what: string, @MessageAttempt() attempt: number) {
        attempts.push({ what, attempt, atMs: testing.now() });
        return acts[what]?.(attempt);
      }
      @DeadLetterListener({ of: 'work' })
      exhausted(@Payload() what: string, @Message() { reconsumeTimes }: ReceivedMessage) {
        hooked.push(`${what}: ${reconsumeTimes}`);
      }
    }
    const { app, template } = await running(Listener);
    for (const what of Object.keys(acts)) await template.send('work', what);
    await pass(200_000, 5000);
    const of = (what: string) => attempts.filter((one) => one.what === what);
    const waits = (what: string) => {
      const [firstTime = 0, ...times] = of(what).map(({ atMs }) => atMs);
      return times.map((atMs, at) => atMs - (times[at - 1] ?? firstTime));
    };
    expect(Object.keys(acts).map((what) => of(what).map(({ attempt }) => attempt))).toEqual([[1, 2, 3, 4], [1], [1], [1], [1, 2]]);
    for (const [at, ms] of [5000, 20_000, 20_000].entries()) expect(waits('always fails')[at]).toBeGreaterThanOrEqual(ms);
    expect(waits('is busy once')[0]).toBeGreaterThanOrEqual(60_000);
    expect(hooked.sort()).toEqual(['always fails: 4', 'cannot be mended: 1', 'is rejected: 1']);
    const { letters } = await app.get(RocketMQDeadLetters).peek<string>('work');
    // When the broker made the dead letter after too many attempts, it has no reason.
    expect(letters.map(({ payload, reason }) => `${payload} (${reason})`).sort()).toEqual([
      'always fails (threw: poison)',
      'cannot be mended (threw: no such field)',
      'is rejected (threw RejectException: never)',
    ]);
    await app.close();
  });

  it('come at most six times in ten minutes, by the table of the broker, where nothing else is said', async () => {
    const attempts: number[] = [];
    @Injectable()
    class Listener {
      @RocketMQListener({ ...first, topic: 'work', group: 'hot' })
      take(@MessageAttempt() attempt: number) {
        attempts.push(attempt);
        throw new Error('again and again');
      }
    }
    const { app, template } = await running(Listener);
    await template.send('work', 1);
    await pass(TEN_MINUTES_MS, 30_000);
    // After at least 10 s, 30 s, 1, 2 and 3 min. The clock moves in steps, which may delay the last one or two.
    expect(attempts.length).toBeLessThanOrEqual(6);
    expect(attempts.length).toBeGreaterThanOrEqual(4);
    expect(attempts).toEqual(attempts.map((_, at) => at + 1));
    await app.close();
  });

  it('never reach the handler when they cannot be read: one look, and one dead letter with the same bytes', async () => {
    const body = Buffer.from([0x7b, 0x22, 0xff, 0x00, 0xfe]);
    let looks = 0;
    const called: unknown[] = [];
    const asked: unknown[] = [];
    const codec: Codec = {
      encode: jsonCodec.encode,
      decode: (bytes) => {
        looks += 1;
        return jsonCodec.decode(bytes);
      },
    };
    const decide = ({ end, message, attempt }: FailedDelivery) => void asked.push([end, message.body, attempt]);
    @Injectable()
    class Listener {
      @RocketMQListener({ ...first, topic: 'work', group: 'unreadable', codec, retry: { decide } })
      take(payload: unknown) {
        called.push(payload);
      }
    }
    const { app, template } = await running(Listener);
    const { messageId } = await template.send('work:odd', body, { keys: 'k', properties: { source: 'elsewhere' } });
    await testing.waitFor('%DLQ%unreadable');
    await pass(TEN_MINUTES_MS, TEN_MINUTES_MS);
    expect(looks).toBe(1);
    expect(called).toEqual([]);
    expect(asked).toEqual([['decode failed', body, 1]]);
    const dead = await testing.published('%DLQ%unreadable');
    expect(dead).toHaveLength(1);
    expect(dead[0]).toMatchObject({ messageId, body, tag: 'odd', keys: ['k'], payload: undefined });
    expect(dead[0]?.properties.get('source')).toBe('elsewhere');
    expect(await testing.published('%RETRY%unreadable')).toEqual([]);
    await app.close();
  });
});
