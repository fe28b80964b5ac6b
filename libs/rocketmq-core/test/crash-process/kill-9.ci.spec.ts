import { jest } from '@jest/globals';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { SeededRandom } from '../../testing/index.js';
import { testFolder } from '../kit/test-folder.js';
import { sampleOf, SEARCH_TIMEOUT_MS, seed, sizes } from '../kit/sizes.js';
import { Audit } from './audit.js';
import { BrokerProcess } from './broker-process.js';
import { Ledger } from './ledger.js';
import { Load } from './load.js';

const CYCLES = sizes.killsUnderLoad;
const QUEUES = 4;
const PRODUCERS = 3;
/** A new topic is created after this many cycles, so that kills also hit its creation. */
const CYCLES_PER_TOPIC = 4;
/** After this many cycles, the newest topic is deleted and used again just before a kill. */
const CYCLES_PER_DELETION = 3;
/** Every n-th start is killed during recovery. */
const CYCLES_PER_BROKEN_START = 5;
/** One cycle has at least this many, so that the shortest run fills several files too. */
const FILLING_MESSAGES = 1200;

jest.setTimeout(SEARCH_TIMEOUT_MS);

describe('kill -9 of a broker under load', () => {
  const folder = testFolder('kill');
  let running: BrokerProcess | undefined;
  const start = (settings: Readonly<Record<string, unknown>>): BrokerProcess => (running = new BrokerProcess(folder.compiled, settings));
  afterEach(async () => {
    running?.kill();
    await running?.end();
  });

  it.each(sampleOf(['SYNC_FLUSH', 'ASYNC_FLUSH'], sizes.killedFlushModesOneIn))(
    'with %s keeps every acknowledged message, invents none and keeps their order',
    async (flushDiskType) => {
      const random = new SeededRandom(seed);
      const ledger = new Ledger(random);
      const audit = new Audit(ledger);
      const storePathRootDir = await folder.of(flushDiskType);
      const settings = {
        listenPort: 0,
        storePathRootDir,
        flushDiskType,
        // Small, so that every few hundred messages create a new file.
        mappedFileSizeCommitLog: 1024 * 1024,
        mappedFileSizeConsumeQueue: 20 * 100,
      };
      const topics: string[] = [];
      for (let cycle = 0; cycle < CYCLES; cycle += 1) {
        if (cycle % CYCLES_PER_BROKEN_START === 2) await killWhileStarting(settings);
        const broker = start(settings);
        const address = await broker.ready();
        await audit.readNew(address);
        expect({ seed, cycle, faults: ledger.faults }).toEqual({ seed, cycle, faults: [] });
        if (cycle % CYCLES_PER_TOPIC === 0) {
          topics.push(`crash-${cycle}`);
          audit.addTopic(`crash-${cycle}`, QUEUES);
        }
        if (cycle % CYCLES_PER_DELETION === 2) await audit.deleteTopic(address, topics.at(-1) ?? '');
        const target = (cycle === 1 ? FILLING_MESSAGES : 1) + random.below(cycle % 2 === 0 ? 50 : 1000);
        const acknowledged = (count: number) => count === target && broker.kill();
        await new Load({ address, topics: topics.slice(-2), queueCount: QUEUES, producerCount: PRODUCERS, ledger, acknowledged }).run();
        broker.kill();
        await broker.end();
      }
      const last = start(settings);
      const address = await last.ready();
      await audit.readNew(address);
      await audit.readAgain(address);
      expect({ seed, faults: ledger.faults }).toEqual({ seed, faults: [] });
      expect(audit.messageCount).toBeGreaterThanOrEqual(ledger.acknowledged);
      expect(ledger.acknowledged).toBeGreaterThan(CYCLES);
      expect((await readdir(join(storePathRootDir, 'commitlog'))).length).toBeGreaterThan(2);
    },
  );

  async function killWhileStarting(settings: Readonly<Record<string, unknown>>): Promise<void> {
    const broker = start(settings);
    await broker.starting();
    broker.kill();
    await broker.end();
  }
});
