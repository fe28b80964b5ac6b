import { chosenOr, seedsOf } from '../../../../rocketmq-core/test/kit/seeds.js';
import { SEARCH_TIMEOUT_MS, searches } from '../../../../rocketmq-core/test/kit/sizes.js';
import { FAULTS, LastingFault } from './lasting-fault.js';

const SAFE = { overtaken: 0, unsent: 0, left: 0, timers: 0 };

const search = (title: string, run: (seed: number) => Promise<void>) =>
  it(
    title,
    async () => {
      for (const seed of seedsOf(chosenOr(searches.relay))) await run(seed);
    },
    SEARCH_TIMEOUT_MS,
  );

describe.each(FAULTS)('two relays beside %s', (fault) => {
  search('send the healthy messages promptly while the fault lasts, and all others once and in order afterwards', async (seed) => {
    const result = await new LastingFault({ fault, seed }).run();
    // A message without a key is late if it discovers the fault, or takes its turn at a broker that is slow but works.
    // Reading the 1,500 waiting rows for each of 300 commits would make 450,000.
    const limits = { lateWithoutKey: fault === 'a slow broker' ? 40 : 4, warnings: 20, failedRequests: 120, rowsRead: 150_000 };
    const exceeded = Object.entries(result).filter(([name, value]) => value > ((limits as Record<string, number>)[name] ?? Infinity));
    expect({ seed, ...result, exceeded }).toMatchObject({ seed, ...SAFE, late: 0, duplicates: 0, exceeded: [] });
  });

  search('keep the order of each key through rollbacks and lost responses, also if one has a custom store', async (seed) => {
    const customStores = (seed + FAULTS.indexOf(fault)) % 2;
    expect({ seed, ...(await new LastingFault({ fault, seed, customStores, isRough: true }).run()) }).toMatchObject({ seed, ...SAFE });
  });

  search('keep the order of each key, and send nothing twice, while awaited keys leave out of turn', async (seed) => {
    const result = await new LastingFault({ fault, seed, hasWaitingSends: true }).run();
    expect({ seed, ...result }).toMatchObject({ seed, ...SAFE, duplicates: 0 });
  });
});

describe('the search', () => {
  it('finds late messages if the relays retry each row on its own', async () => {
    expect((await new LastingFault({ fault: 'a silent broker', seed: 1, customStores: 2 }).run()).late).toBeGreaterThan(0);
  });

  it('finds a wrong order if the floor passes the row of an open transaction', async () => {
    expect((await new LastingFault({ fault: 'a missing topic', seed: 1, hidesWriters: true }).run()).overtaken).toBeGreaterThan(0);
  });
});
