// A send inside a transaction that the application opens with its database library alone. Every real backend has to pass these tests.
import type { RocketMQDatabase, RocketMQTemplate } from '../../src/index.js';
import { signal } from '../listening.js';

/** One way to open a transaction with the library. */
export interface OwnTransaction {
  readonly begin: (work: () => Promise<void>) => Promise<unknown>;
  readonly isManual: boolean;
  /** Whether `database.transaction` becomes a part of it. */
  readonly isAmbient?: boolean;
}

export interface OwnTransactionStage {
  readonly database: RocketMQDatabase<unknown>;
  readonly template: RocketMQTemplate;
  readonly warnings: string[];
  readonly topic: string;
  readonly ways: readonly OwnTransaction[];
  /** Waits for the relay, and returns the payloads of the topic. */
  readonly published: () => Promise<number[]>;
}

const declined = new Error('declined');
const decline = () => Promise.reject(declined);

/** Counts the stack traces that are formatted for the warning while the work runs. */
async function stacksOfWarning(work: () => Promise<unknown>): Promise<number> {
  const original = Object.getOwnPropertyDescriptor(Error, 'prepareStackTrace') ?? { value: undefined };
  let count = 0;
  Error.prepareStackTrace = (error, frames) => {
    if (frames[0]?.getFunctionName() === 'currentStack') count += 1;
    return String(error);
  };
  await work().finally(() => Object.defineProperty(Error, 'prepareStackTrace', original));
  return count;
}

export function unjoinedSends(start: () => Promise<OwnTransactionStage>): void {
  describe('a send in a transaction of the library alone', () => {
    /** Rolls back twice in a new application, which has not reported the place yet. @returns the number of ways */
    async function expectWarning(at: number): Promise<number> {
      const { template, warnings, topic, ways, published } = await start();
      const { begin, isManual } = ways[at]!;
      const before = await published();
      for (let round = 0; round < 2; round += 1) await expect(begin(() => template.send(topic, 1).then(decline))).rejects.toBe(declined);
      const remedy = isManual ? 'await outbox.add' : 'wrap the whole transaction in database.transaction';
      expect(warnings).toEqual([expect.stringMatching(`the send at [^,]*unjoined-sends.suite.ts:\\d+.* ${remedy}\\(`)]);
      expect(await published()).toEqual([...before, 1, 1]);
      return ways.length;
    }

    it('leaves at once, and logs one warning with its place and a remedy', async () => {
      const count = await expectWarning(0);
      for (let at = 1; at < count; at += 1) await expectWarning(at);
    });

    it('takes no further stack trace for a place that it has reported, but reports a send to another topic', async () => {
      const { template, warnings, topic, ways } = await start();
      const place = () => ways[0]!.begin(async () => void (await template.send(topic, 1)));
      const stacks = [await stacksOfWarning(place), await stacksOfWarning(place)];
      await ways[0]!.begin(async () => void (await template.send(`${topic}-other`, 1)));
      expect([stacks, warnings.length]).toEqual([[1, 0], 2]);
    });

    it('logs no warning for code that starts together with the transaction, or in the commit hook of a transaction inside it', async () => {
      const { database, template, warnings, topic, ways } = await start();
      const send = () => template.send(topic, 1);
      for (const { begin, isAmbient } of ways) {
        const opened = signal();
        let beside: Promise<unknown> | undefined;
        await Promise.all([begin(async () => void (opened.fire(), await beside)), send(), (beside = opened.fired.then(send))]);
        if (isAmbient !== true) await begin(() => database.transaction(() => database.afterCommit(send)));
      }
      expect(warnings).toEqual([]);
    });

    it('follows the transaction, without a warning, once database.transaction is wrapped around it', async () => {
      const { database, template, warnings, topic, ways, published } = await start();
      for (const { begin } of ways) {
        await expect(database.transaction(() => begin(() => template.send(topic, 1).then(decline)))).rejects.toBe(declined);
        await database.transaction(() => begin(async () => void (await template.send(topic, 2))));
      }
      expect([await published(), warnings]).toEqual([ways.map(() => 2), []]);
    });

    it('logs no warning in database.outside, after the end, or in code that runs beside the transaction', async () => {
      const { database, template, warnings, topic, ways, published } = await start();
      const send = () => template.send(topic, 1);
      for (const { begin } of ways) {
        const [opened, sent, ended] = [signal(), signal(), signal()];
        let late: Promise<unknown> | undefined;
        const transaction = begin(async () => {
          late = ended.fired.then(send);
          await database.outside(send);
          opened.fire();
          await sent.fired;
        });
        await opened.fired;
        await send();
        sent.fire();
        await transaction;
        await send();
        // The next transaction may get the same connection.
        await begin(async () => void (await (ended.fire(), late)));
      }
      expect([(await published()).length, warnings]).toEqual([ways.length * 4, []]);
    });
  });
}
