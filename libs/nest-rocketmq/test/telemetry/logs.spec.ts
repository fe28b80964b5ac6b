import 'reflect-metadata';
import { once } from 'node:events';
import {
  Controller,
  Injectable,
  Logger,
  Module,
  UseGuards,
  UseInterceptors,
  type CallHandler,
  type CanActivate,
  type ExecutionContext,
  type INestApplication,
  type LoggerService,
  type NestInterceptor,
} from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { Payload } from '@nestjs/microservices';
import { MessageSignal, Reject, RocketMQListener, RocketMQServer, RocketMQTemplate } from '../../src/index.js';
import { RocketMQTesting, RocketMQTestingModule } from '../../testing/index.js';
import { signal } from '../kit/listening.js';

interface Line {
  readonly level: string;
  readonly text: string;
  readonly more: readonly unknown[];
}

class Denies implements CanActivate {
  canActivate() {
    return false;
  }
}

class Through implements NestInterceptor {
  intercept(_: ExecutionContext, next: CallHandler) {
    return next.handle();
  }
}

function listenersOf(where: string) {
  const on = (tag: string) => RocketMQListener({ topic: 'logged', group: where, selector: { tag }, consumeFrom: 'first' });
  class Listeners {
    @on('throws')
    throws(@Payload() payload: unknown) {
      throw new TypeError('no till', { cause: payload });
    }
    @on('rejects')
    rejects() {
      return Reject('closed');
    }
    @on('denied')
    @UseGuards(Denies)
    denied() {
      return undefined;
    }
    @RocketMQListener({ topic: 'logged', group: `${where}-last`, selector: { tag: 'last' }, consumeFrom: 'first', maxReconsumeTimes: 0 })
    last() {
      throw new TypeError('no till');
    }
    @on('works')
    works() {
      return undefined;
    }
  }
  return Listeners;
}

@Controller()
class OnController extends listenersOf('controller') {}

@Injectable()
class OnProvider extends listenersOf('provider') {}

@Injectable()
@UseInterceptors(Through)
class Piped extends listenersOf('piped') {}

const failures = [
  {
    tag: 'throws',
    level: 'warn',
    end: 'threw',
    fate: 'retry',
    says: 'threw: no till; the message will be redelivered in 10 s (attempt 1)',
    stack: /^TypeError: no till\n\s+at \w+\.throws /,
  },
  {
    tag: 'last',
    level: 'error',
    end: 'threw',
    fate: 'dead letter',
    says: 'threw: no till; the message becomes a dead letter (attempt 1)',
    stack: /^TypeError: no till\n\s+at \w+\.last /,
  },
  {
    tag: 'rejects',
    level: 'error',
    end: 'returned Reject',
    fate: 'dead letter',
    says: 'returned Reject: closed; the message becomes a dead letter (attempt 1)',
    stack: undefined,
  },
  {
    tag: 'denied',
    level: 'error',
    end: 'guard denied',
    fate: 'dead letter',
    says: 'guard denied: Forbidden resource; the message becomes a dead letter (attempt 1)',
    stack: /Forbidden resource\n/,
  },
];

describe('the log of an application', () => {
  let testing: RocketMQTesting;
  let app: INestApplication;
  const lines: Line[] = [];

  beforeAll(async () => {
    const level =
      (name: string) =>
      (text: unknown, ...more: unknown[]) =>
        void lines.push({ level: name, text: String(text), more });
    const logger: LoggerService = { log: () => undefined, warn: level('warn'), error: level('error') };
    Logger.overrideLogger(logger);
    testing = await RocketMQTesting.start({ topics: ['logged'] });
    @Module({ imports: [RocketMQTestingModule.forRoot({ testing })], controllers: [OnController], providers: [OnProvider, Piped] })
    class App {}
    app = await NestFactory.create(App, { logger, abortOnError: false });
    app.connectMicroservice({ strategy: app.get(RocketMQServer) });
    await app.startAllMicroservices();
    await app.init();
    const template = app.get(RocketMQTemplate);
    for (const tag of [...failures.map((failure) => failure.tag), 'works'])
      await template.send(`logged:${tag}`, 1, { keys: `order-${tag}` });
    await testing.drain();
  });
  afterAll(async () => {
    await app.close();
    await testing.stop();
  });

  describe.each(['controller', 'provider', 'piped'])('of a listener: %s', (group) => {
    const own = () => lines.filter(({ text }) => text.includes(`"group":"${group}"`) || text.includes(`"group":"${group}-last"`));

    it.each(failures)('has $tag once, with the original error', ({ tag, level, end, fate, says, stack }) => {
      const found = own().filter(({ text }) => text.includes(`"tag":"${tag}"`));
      expect(found).toHaveLength(1);
      const { text, more, ...line } = found[0] as Line;
      expect(line.level).toBe(level);
      expect(text.slice(0, says.length)).toBe(says);
      const [fields = '', stackInText] = text.slice(says.length).split(/\n(.*)/s);
      const about = JSON.parse(fields) as object;
      expect(about).toEqual({
        topic: 'logged',
        group: tag === 'last' ? `${group}-last` : group,
        tag,
        end,
        fate,
        ...(fate === 'retry' && { retryInMs: 10_000 }),
        keys: [`order-${tag}`],
        attempt: 1,
        messageId: expect.stringMatching(/^[0-9A-F]{32}$/) as string,
        listener: expect.stringMatching(new RegExp(`\\.${tag}$`)) as string,
      });
      if (stack === undefined) expect(more[0] ?? stackInText).toBeUndefined();
      else expect(level === 'error' ? more[0] : stackInText).toMatch(stack);
    });

    it('has nothing of Nest beside it', () => {
      expect(lines.filter(({ text }) => !text.includes('"messageId"'))).toEqual([]);
    });

    it('has nothing of what works', () => {
      expect(own()).toHaveLength(failures.length);
    });
  });
});

it('does not announce a dead letter for a call that the shutdown aborted', async () => {
  const running = signal();
  @Injectable()
  class Slow {
    @RocketMQListener({ topic: 'slow', group: 'slow', consumeFrom: 'first', maxReconsumeTimes: 0 })
    async take(@MessageSignal() aborting: AbortSignal) {
      running.fire();
      await once(aborting, 'abort');
      aborting.throwIfAborted();
    }
  }
  const errors: string[] = [];
  const logger: LoggerService = { log: () => undefined, warn: () => undefined, error: (text) => void errors.push(String(text)) };
  const fates: string[] = [];
  const testing = await RocketMQTesting.start({ topics: ['slow'] });
  try {
    @Module({
      imports: [
        RocketMQTestingModule.forRoot({
          testing,
          options: { drainTimeoutMs: 1, observers: [{ ended: ({ fate }) => void fates.push(fate) }] },
        }),
      ],
      providers: [Slow],
    })
    class App {}
    const app = await NestFactory.createApplicationContext(App, { logger, abortOnError: false });
    await app.get(RocketMQTemplate).send('slow', 1);
    await running.fired;
    await app.close();
    expect({ errors, fates }).toEqual({ errors: [], fates: ['retry'] });
  } finally {
    await testing.stop();
  }
});
