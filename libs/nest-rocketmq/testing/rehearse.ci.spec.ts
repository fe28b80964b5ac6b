import 'reflect-metadata';
import { Injectable, Logger, type Type } from '@nestjs/common';
import { Test, type TestingModule } from '@nestjs/testing';
import {
  AlreadyHandledError,
  Idempotent,
  OrderlyListener,
  RocketMQListener,
  RocketMQOutbox,
  RocketMQTemplate,
  TransactionListener,
} from '../src/index.js';
import type { RehearsalTools } from './rehearsal-stage.js';
import { rehearse, type RehearsalOptions } from './rehearse.js';
import { RocketMQTestingModule } from './rocketmq-testing.module.js';

const step = () => Promise.resolve();
const loans = { topic: 'loans', group: 'library' };

/** What a lending library knows. */
@Injectable()
class Shelf {
  copies = 3;
  status = 'none';
  readonly fines: string[] = [];
  readonly mails: string[] = [];
}

@Injectable()
class Base {
  constructor(
    protected readonly shelf: Shelf,
    protected readonly template: RocketMQTemplate,
    protected readonly outbox: RocketMQOutbox<unknown>,
  ) {}
}

class Counts extends Base {
  @RocketMQListener(loans)
  lend() {
    this.shelf.copies -= 1;
  }
}

class ChecksThenInserts extends Base {
  @RocketMQListener(loans)
  async fine(event: string) {
    if (await step().then(() => this.shelf.fines.includes(event))) return;
    await step().then(() => this.shelf.fines.push(event));
  }
}

class Overwrites extends Base {
  @RocketMQListener({ ...loans, concurrency: 2 })
  record(event: string) {
    this.shelf.status = event;
  }
}

class AddsWhatItHasRead extends Base {
  @Idempotent()
  @RocketMQListener(loans)
  async lend() {
    const { copies } = this.shelf;
    await new Promise(setImmediate);
    this.shelf.copies = copies - 1;
  }
}

class Fails extends Base {
  @RocketMQListener(loans)
  lend() {
    throw new Error('there is no table');
  }
}

class IsNeverRetried extends Base {
  @RocketMQListener({ ...loans, maxReconsumeTimes: 0 })
  lend() {
    this.shelf.copies -= 1;
  }
}

class HasBrokenAudit extends Base {
  @RocketMQListener(loans)
  record(event: string) {
    this.shelf.status = event;
  }

  @RocketMQListener({ ...loans, group: 'audit', maxReconsumeTimes: 0 })
  audit() {
    throw new Error('there is no table');
  }
}

class MarksAndThenSends extends Base {
  @RocketMQListener(loans)
  async remind(event: string) {
    if (this.shelf.status === event) return;
    this.shelf.status = event;
    await this.template.send('mails', 'first');
  }

  @Idempotent()
  @RocketMQListener({ topic: 'mails', group: 'mailer' })
  mail(text: string) {
    this.shelf.mails.push(text);
  }
}

class SendsAndThenMarks extends Base {
  @RocketMQListener(loans)
  async remind(event: string) {
    if (this.shelf.status === event) return;
    await this.template.send('mails', 'first');
    this.shelf.status = event;
  }

  @Idempotent()
  @RocketMQListener({ topic: 'mails', group: 'mailer' })
  mail(text: string) {
    this.shelf.mails.push(text);
  }
}

class AppendsInOrder extends Base {
  @OrderlyListener(loans)
  record(event: string) {
    this.shelf.fines.push(event);
  }
}

class HasUnstableKey extends Base {
  private static keys = 0;

  @Idempotent({ key: () => (HasUnstableKey.keys += 1) })
  @RocketMQListener(loans)
  lend() {
    this.shelf.copies -= 1;
  }
}

class Quotes extends Base {
  @Idempotent()
  @RocketMQListener(loans)
  lend() {
    this.shelf.copies -= 1;
    return Math.random();
  }
}

class QuotesAnew extends Base {
  @Idempotent({ key: () => Math.random() })
  @RocketMQListener(loans)
  lend() {
    return Math.random();
  }
}

class QuotesAtLength extends Base {
  @Idempotent({ replyBytesMax: 1 })
  @RocketMQListener(loans)
  lend() {
    return 'too long';
  }
}

class QuotesInSecret extends Base {
  @Idempotent({ replyBytesMax: 0 })
  @RocketMQListener(loans)
  lend() {
    return 'secret';
  }
}

class Correct extends Base {
  @Idempotent()
  @RocketMQListener(loans)
  async lend(event: string) {
    this.shelf.copies -= 1;
    await this.outbox.add({}, 'mails', event);
  }

  @OrderlyListener({ topic: 'mails', group: 'mailer' })
  record(event: string) {
    this.shelf.status = event;
  }
}

function scenario(listener: Type, events: string[], more: Partial<RehearsalOptions<TestingModule>> = {}): RehearsalOptions<TestingModule> {
  return {
    broker: { topics: ['loans', 'mails'] },
    app: async (testing) => {
      const imports = [RocketMQTestingModule.forRoot({ testing, standInDatabase: true })];
      const module = await Test.createTestingModule({ imports, providers: [Shelf, listener] }).compile();
      module.useLogger(false);
      return module.init();
    },
    act: async (app) => {
      for (const event of events) await app.get(RocketMQTemplate).send('loans', event, { shardingKey: 'book' });
    },
    observe: (app) => app.get(Shelf),
    log: () => undefined,
    ...more,
  };
}

beforeAll(() => void Logger.overrideLogger(false));

describe('the rehearsal of a request', () => {
  const act = (app: TestingModule) => app.get(RocketMQTemplate).sendAndReceive('loans', 'lent', { timeoutMs: 30_000 });

  it('passes an idempotent listener whose first reply is lost', async () => {
    const { result, runs } = await rehearse(scenario(Quotes, [], { act }));
    expect([result, runs]).toMatchObject([{ copies: 2 }, ['Quotes.lend#1:redelivered', 'Quotes.lend#1:concurrent']]);
  });

  it.each([
    ['QuotesAnew.lend#1:redelivered', QuotesAnew, /got another reply.*The key function must/s],
    ['QuotesAnew.lend#1:concurrent', QuotesAnew, /got another reply.*The key function must/s],
    ['QuotesAtLength.lend#1:redelivered', QuotesAtLength, /got AlreadyHandledError.*raise replyBytesMax/s],
    ['QuotesInSecret.lend#1:redelivered', QuotesInSecret, /its caller has to handle AlreadyHandledError/],
  ])('finds the mistake in the run %s', async (only, listener, report) => {
    await expect(rehearse(scenario(listener, [], { only, act }))).rejects.toThrow(report);
  });

  it('passes a listener that stores no replies if its caller expects that', async () => {
    const expecting = (app: TestingModule) => act(app).catch((error: unknown) => expect(error).toBeInstanceOf(AlreadyHandledError));
    expect((await rehearse(scenario(QuotesInSecret, [], { act: expecting }))).runs).toHaveLength(2);
  });
});

describe('rehearse', () => {
  it('names the listener, the message, the fault, the difference, the remedy and the run', async () => {
    await expect(rehearse(scenario(Counts, ['lent'], { skip: ({ fault }) => fault !== 'redelivered' }))).rejects.toThrow(
      [
        '1 of 1 runs with an injected fault gave a different result.\n',
        'Counts.lend: the message loans "lent" was redelivered after the listener had succeeded, and the result changed:',
        '  result.copies is 1 instead of 2',
        'Add @Idempotent(), or check the current state before applying the change.',
        `Repeat this run with only: 'Counts.lend#1:redelivered'`,
      ].join('\n'),
    );
  });

  it.each([
    ['Counts.lend#1:fails-at-end', Counts, ['lent']],
    ['ChecksThenInserts.fine#1:concurrent', ChecksThenInserts, ['late']],
    ['Overwrites.record#1:overtaken', Overwrites, ['lent', 'returned']],
    ['MarksAndThenSends.remind#1:fails-before-send', MarksAndThenSends, ['late']],
    ['SendsAndThenMarks.remind#1:fails-after-send', SendsAndThenMarks, ['late']],
    ['AppendsInOrder.record#1:redelivered', AppendsInOrder, ['lent', 'returned']],
    ['HasUnstableKey.lend#1:redelivered', HasUnstableKey, ['lent']],
  ])('finds the mistake in the run %s', async (only, listener, events) => {
    await expect(rehearse(scenario(listener, events, { only }))).rejects.toThrow(`Repeat this run with only: '${only}'`);
  });

  it('passes a correct service, with only the faults that its listeners can meet', async () => {
    const { result, runs, leftOut } = await rehearse(scenario(Correct, ['lent']));
    expect(result).toMatchObject({ copies: 2, status: 'lent' });
    expect(runs).toEqual([
      ...['redelivered', 'concurrent', 'overtaken'].map((fault) => `Correct.lend#1:${fault}`),
      ...['redelivered', 'fails-at-end', 'overtaken'].map((fault) => `Correct.record#1:${fault}`),
    ]);
    expect(leftOut).toEqual([{ run: 'Correct.lend#1:fails-at-end', reason: expect.stringContaining('stand-in') }]);
  });

  it('finds a lost update when the next message can arrive during a call, and says so when it cannot', async () => {
    const only = 'AddsWhatItHasRead.lend#1:interleaved';
    const sendTwo = (pause: (tools: RehearsalTools) => Promise<unknown>) =>
      scenario(AddsWhatItHasRead, [], {
        only,
        act: async (app, tools) => {
          await app.get(RocketMQTemplate).send('loans', 'one');
          await pause(tools);
          await app.get(RocketMQTemplate).send('loans', 'two');
        },
      });
    // Long enough for a call without a fault, and too short for the release of a held one.
    const moment = () => new Promise((resolve) => setTimeout(resolve, 50));
    await expect(rehearse(sendTwo(moment))).rejects.toThrow(`Repeat this run with only: '${only}'`);
    const { leftOut } = await rehearse(sendTwo(({ settle }) => settle()));
    expect(leftOut).toContainEqual({ run: only, reason: expect.stringContaining('only after this one has been handled') });
  });

  it('redelivers the message of a listener without retries after a crash', async () => {
    await expect(rehearse(scenario(IsNeverRetried, ['lent'], { only: 'IsNeverRetried.lend#1:fails-at-end' }))).rejects.toThrow(
      'was redelivered after a crash',
    );
  });

  it('fails for a listener that never succeeds, unless the test expects that', async () => {
    const withFailing = (...failingListeners: string[]) => rehearse(scenario(HasBrokenAudit, ['lent'], { runsMax: 1, failingListeners }));
    await expect(withFailing()).rejects.toThrow(/^HasBrokenAudit.audit never succeeded.*there is no table/);
    await expect(withFailing('HasBrokenAudit.record')).rejects.toThrow('that listener succeeded');
    expect((await withFailing('HasBrokenAudit.audit')).runs).toHaveLength(1);
  });

  it.each([
    [['lent'], true],
    [['lent', 'lent'], false],
  ])('notes that a repeated request is untested, unless act repeats it: %j', async (events, isNoted) => {
    const logged: string[] = [];
    await rehearse(scenario(AddsWhatItHasRead, events, { skip: () => true, log: (text) => logged.push(text) }));
    expect(logged.join().includes('make that request twice')).toBe(isNoted);
  });

  it('notes that the check of a transaction listener is untested', async () => {
    @TransactionListener()
    @Injectable()
    class Fines {
      executeLocalTransaction = () => 'commit' as const;
      checkLocalTransaction = () => 'commit' as const;
      @RocketMQListener(loans)
      lend(): void {}
    }
    const logged: string[] = [];
    await rehearse(scenario(Fines, ['lent'], { skip: () => true, log: (text) => logged.push(text) }));
    expect(logged.join()).toContain('- Fines: no run has tested the check');
  });

  it('logs the listeners and the faults that it has not rehearsed', async () => {
    const logged: string[] = [];
    const act = (app: TestingModule) => app.get(RocketMQTemplate).send('mails', 'due');
    const { uncalledListeners } = await rehearse(
      scenario(Correct, [], { act, skip: ({ fault }) => fault !== 'redelivered', log: (text) => logged.push(text) }),
    );
    expect(uncalledListeners).toEqual(['Correct.lend']);
    expect(logged.join().split('\n').slice(1)).toEqual([
      '- Correct.lend: the scenario never called the listener. If its message is delayed, call settle() and then testing.advance() in act().',
      '- Correct.record#1:fails-at-end, Correct.record#1:overtaken: skip() returned true.',
    ]);
  });

  it.each([
    ['HasUnstableKey.lend#1:redelivered', HasUnstableKey, 'The key function must return the same value'],
    ['AppendsInOrder.record#1:overtaken', AppendsInOrder, 'Send the messages with a shardingKey, check'],
  ])('does not recommend a decorator that is already there in the run %s', async (only, listener, advice) => {
    const act = async (app: TestingModule) => {
      for (const event of ['lent', 'returned']) await app.get(RocketMQTemplate).send('loans', event);
    };
    const report = await rehearse(scenario(listener, [], { only, act })).catch(String);
    expect(report).toContain(advice);
    expect(report).not.toContain('@');
  });

  it.each<[string, Type, Partial<RehearsalOptions<TestingModule>>]>([
    ['no listener succeeded in the run without an injected fault, so there is nothing to rehearse. Fails.lend: threw', Fails, {}],
    ['observe() returned nothing', Counts, { observe: () => undefined }],
    ['the result of observe() contains a promise', Counts, { observe: () => ({ copies: step() }) }],
    ['contains a promise. Await it', Counts, { observe: () => ({ rows: { then: step } }) }],
    ['await every send in act', Counts, { act: () => undefined }],
    [
      "the application is not connected to the rehearsal's broker",
      Counts,
      { app: async () => (await Test.createTestingModule({ imports: [RocketMQTestingModule.forRoot()] }).compile()).init() },
    ],
  ])('refuses a scenario that cannot show anything: %s', async (text, listener, more) => {
    await expect(rehearse(scenario(listener, ['lent'], more))).rejects.toThrow(text);
  });

  it('says that @Idempotent() cannot restore a flag outside the database', async () => {
    await expect(rehearse(scenario(MarksAndThenSends, ['lent'], { only: 'MarksAndThenSends.remind#1:fails-before-send' }))).rejects.toThrow(
      'That does not restore state outside the database',
    );
  });

  it('blames no listener for a result that changes only after the first runs', async () => {
    let count = 0;
    const observe = () => (count += 1) > 2;
    await expect(rehearse(scenario(Correct, ['lent'], { observe, runsMax: 1 }))).rejects.toThrow('two runs without an injected fault');
  });

  it('chooses among too many runs, and reports the others', async () => {
    const { runs, leftOut } = await rehearse(scenario(Correct, ['lent'], { runsMax: 1, seed: 7 }));
    expect([runs.length, leftOut.filter(({ reason }) => reason === 'runsMax was reached').length]).toEqual([1, 5]);
  });

  it('reports a scenario whose clean runs differ', async () => {
    let count = 0;
    await expect(rehearse(scenario(Correct, ['lent'], { observe: () => (count += 1) }))).rejects.toThrow(
      'two runs without an injected fault',
    );
  });
});
