import { FakeClock } from '../../testing/fake-clock.js';
import { LiveCopy } from '../../testing/live-copy.js';
import { crashPolicies, MemoryFileSystem, type CrashPolicy } from '../../testing/memory-file-system.js';
import { SeededRandom } from '../../testing/seeded-random.js';
import type { MessageExt } from '../../src/protocol/index.js';
import { chosenOr, seedsOf } from '../kit/seeds.js';
import { isLong, sampleOf, SEARCH_TIMEOUT_MS, searches, sizes } from '../kit/sizes.js';
import { flushes } from './crash-runs.js';
import { DelayBed, delayScript, type Delayed } from './delay-script.js';

/** The message that is sent after the crash. */
const AFTER = 'after';
const LIVES = 5;

function newDisk(): MemoryFileSystem {
  const disk = new MemoryFileSystem();
  disk.makeFolderSync('/store/config');
  disk.syncFolderSync('/');
  disk.syncFolderSync('/store');
  return disk;
}

/** @returns the number of operations in the script without a stop */
async function operationsOf(): Promise<number> {
  const files = newDisk();
  await new DelayBed(files, new FakeClock(), []).run(delayScript);
  return files.operationCount;
}

async function cutAt(operation: number, policy: CrashPolicy): Promise<void> {
  const files = newDisk();
  const clock = new FakeClock();
  const sent: Delayed[] = [];
  files.fault = ({ index }) => void (index === operation && files.halt());
  await new DelayBed(files, clock, sent).run(delayScript);
  files.fault = undefined;
  const after = files.crash(policy, new SeededRandom(operation + 1));
  let counts = new Map<string, number>();
  const next = new DelayBed(after, clock, sent);
  await next.run(async () => {
    // It may get the physical offset of a message that the disk has lost.
    await next.send(AFTER, { TIMER_DELAY_SEC: '3' }, 3000);
    await next.pass(20_000);
    const messages = await next.delivered();
    counts = new Map(sent.map(({ body }) => [body, messages.filter((message) => message.body.toString() === body).length]));
    for (const { body, storeTimestamp } of messages) {
      const dueMs = sent.find((one) => one.body === body.toString())?.dueMs ?? NaN;
      if (!(storeTimestamp >= dueMs)) throw new Error(`${body.toString()} was delivered ${dueMs - storeTimestamp} ms early`);
    }
  });
  for (const { body, acknowledged } of sent) {
    const count = counts.get(body) ?? 0;
    // Messages delivered after the last flush are delivered twice.
    if (count > (body === AFTER ? 1 : 2) || (acknowledged && count === 0)) {
      throw new Error(`cut before operation ${operation}, ${policy}: ${body} (acknowledged: ${acknowledged}) was delivered ${count} times`);
    }
  }
}

const countsOf = (messages: readonly MessageExt[]): ReadonlyMap<string, number> => {
  const counts = new Map<string, number>();
  for (const { body } of messages) counts.set(body.toString(), (counts.get(body.toString()) ?? 0) + 1);
  return counts;
};

/** Runs the timer through several crashes at random operations. All its messages have the same size. */
async function liveThrough(seed: number): Promise<void> {
  const random = new SeededRandom(seed);
  const clock = new FakeClock();
  const sent: Delayed[] = [];
  const flush = flushes[random.below(2)] ?? 'SYNC_FLUSH';
  const sendSome = async (bed: DelayBed) => {
    for (let left = 1 + random.below(4); left > 0; left -= 1) {
      const delayMs = 1000 + random.below(2500);
      await bed.send(`message ${1000 + sent.length}`, { TIMER_DELAY_MS: String(delayMs) }, delayMs);
    }
  };
  let disk = newDisk();
  for (let life = 1; life < LIVES; life += 1) {
    const files = disk;
    const cut = random.below(150);
    files.fault = ({ index }) => void (index === cut && files.halt());
    await new DelayBed(files, clock, sent, flush).run(async (bed) => {
      for (let round = 0; round < 2; round += 1) {
        await sendSome(bed);
        await bed.pass(random.below(1500));
      }
    });
    files.fault = undefined;
    const policy = crashPolicies[random.below(crashPolicies.length)] ?? 'nothing';
    disk = policy === 'everything' ? files.restart() : files.crash(policy, random);
  }
  await new DelayBed(disk, clock, sent, flush).run(async (bed) => {
    const before = countsOf(await bed.delivered());
    await sendSome(bed);
    const expected = new Set((await bed.inTimer()).map(({ body }) => body.toString()));
    if (flush === 'SYNC_FLUSH') for (const { body, acknowledged } of sent) if (acknowledged) expected.add(body);
    await bed.pass(5000);
    const messages = await bed.delivered();
    const after = countsOf(messages);
    const countOf = (body: string) => (after.get(body) ?? 0) - (before.get(body) ?? 0);
    const fail = (what: string, bodies: readonly string[]) => {
      if (bodies.length > 0) throw new Error(`seed ${seed}, ${flush}: ${what}: ${bodies.join()}`);
    };
    fail(
      'lost',
      [...expected].filter((body) => !after.has(body)),
    );
    // A message that was delivered shortly before a crash is delivered again, and one that was rolled then gets a further copy.
    const records = countsOf(await bed.inTimer());
    const copiesOf = (body: string) => Math.max(1, (records.get(body) ?? 0) - 1);
    fail(
      'delivered twice',
      [...after.keys()].filter((body) => countOf(body) > copiesOf(body)),
    );
    fail(
      'early',
      messages.flatMap(({ body, storeTimestamp }) => {
        const dueMs = sent.find((one) => one.body === body.toString())?.dueMs ?? Infinity;
        return storeTimestamp < dueMs ? [body.toString()] : [];
      }),
    );
  });
}

/** One revolution of the bed's wheel. After a step of this size, new messages need the slots of waiting ones. */
const TURN_MS = 1_024_000;
const STEPS_MS = [3000, 120_000, TURN_MS, TURN_MS + 1000];

/** A broker whose clock steps in both directions, and whose lives end in a stop, a crash, or a copy of its running store. */
class UnsteadyBroker {
  private readonly random: SeededRandom;
  private readonly clock = new FakeClock();
  private readonly sent: Delayed[] = [];
  private disk = newDisk();

  constructor(private readonly seed: number) {
    this.random = new SeededRandom(seed);
  }

  async run(): Promise<void> {
    const { clock, sent, random, seed } = this;
    for (let life = 1; life < LIVES; life += 1) {
      if (random.below(4) === 0) this.stepClock();
      await (random.below(3) === 0 ? this.liveUntilCopied() : this.liveUntilCrash());
    }
    await new DelayBed(this.disk, clock, sent).run(async (bed) => {
      await bed.pass(1000);
      clock.jump(Math.max(0, ...sent.map(({ dueMs }) => dueMs - clock.now())));
      await bed.pass(4000);
      const counts = countsOf(await bed.delivered());
      const lost = sent.filter(({ body, acknowledged }) => acknowledged && !counts.has(body)).map(({ body }) => body);
      expect({ seed, lost }).toEqual({ seed, lost: [] });
    });
  }

  private stepClock(): void {
    const { clock, random } = this;
    clock.jump((STEPS_MS[random.below(STEPS_MS.length)] ?? 0) * (random.below(3) === 0 ? 1 : -1));
  }

  private async work(bed: DelayBed): Promise<void> {
    const { random, sent } = this;
    const body = `message ${1000 + sent.length}`;
    const delayMs = 1000 + random.below(5000);
    await (random.below(4) === 0 ? bed.send(body, { DELAY: '2' }, 3000) : bed.send(body, { TIMER_DELAY_MS: String(delayMs) }, delayMs));
    await bed.pass(random.below(1500));
  }

  private async liveUntilCrash(): Promise<void> {
    const { disk, random } = this;
    const cut = random.below(300);
    disk.fault = ({ index }) => void (index === cut && disk.halt());
    await new DelayBed(disk, this.clock, this.sent).run(async (bed) => {
      for (let round = 0; round < 3 && !disk.isHalted; round += 1) {
        if (random.below(2) === 0) this.stepClock();
        await bed.pass(random.below(2) * 1100);
        if (!this.disk.isHalted) await this.work(bed);
      }
      if (random.below(4) > 0) disk.halt();
    });
    this.disk = disk.crash(crashPolicies[random.below(crashPolicies.length)] ?? 'nothing', random);
  }

  /** The copy owes every message that its commit log has. */
  private async liveUntilCopied(): Promise<void> {
    const { random, sent } = this;
    await new DelayBed(this.disk, this.clock, sent).run(async (bed) => {
      await this.work(bed);
      const earlier = sent.length;
      const copy = await new LiveCopy(this.disk, random, async () => (random.below(3) === 0 ? this.work(bed) : undefined)).of('/store');
      const segments = copy.listSync('/store/commitlog').map((name) => copy.readFileSync(`/store/commitlog/${name}`));
      for (const one of sent.slice(earlier)) one.acknowledged &&= segments.some((bytes) => bytes?.includes(one.body));
      this.disk = copy;
    });
  }
}

describe('messages that wait when the machine stops', () => {
  it(
    'are delivered, not before their time, wherever it stops and whatever the disk keeps',
    async () => {
      const operations = await operationsOf();
      expect(operations).toBeGreaterThan(100);
      const cuts = sampleOf([...Array(operations).keys()].slice(3), sizes.delayCutsOneIn);
      for (const [number, operation] of cuts.entries()) {
        const policies = crashPolicies.filter((_, at) => isLong || at === number % crashPolicies.length);
        for (const policy of policies) await cutAt(operation, policy);
      }
    },
    SEARCH_TIMEOUT_MS,
  );

  it(
    'are delivered, each once, after several crashes at random operations',
    async () => {
      for (const seed of seedsOf(searches.delayCrashes)) await liveThrough(seed);
    },
    SEARCH_TIMEOUT_MS,
  );

  it(
    'are delivered although the clock steps and the running store is copied',
    async () => {
      for (const seed of seedsOf(chosenOr(searches.delayMishaps))) await new UnsteadyBroker(seed).run();
    },
    SEARCH_TIMEOUT_MS,
  );
});
