import { Apart, report } from '../kit/apart.js';
import { sampleOf, SEARCH_TIMEOUT_MS, sizes } from '../kit/sizes.js';
import type { PlantedFault } from './planted-faults.js';
import type { tasks } from './tasks.js';

/** CI tries each of these, and a sample of the others. */
const orderSeeds = {
  'a broker forgets its queue locks when it restarts': 161,
  'a transactional send does not wait for its commit': 9,
  'a call that returns on its signal consumes its message': 2,
  'an abandoned pull takes a reset after a rebalance': 343,
};
/** For each fault a seed that finds it. A change of the product can give a seed another course; the test then searches for a new one. */
const knownSeeds: Record<Exclude<PlantedFault, keyof typeof orderSeeds>, number> = {
  'the list of a new broker is taken for the whole group': 115,
  'the members are forgotten when a broker restarts': 3,
  'the next owner of a queue repeats its requests': 51,
  'a stopping member keeps its queues during a slow request': 51,
  'every suspect of a crash runs alone': 2083,
  'a new queue is read from its end': 73,
  'any number of messages can repeat behind a failing key': 348,
  'a forwarded message waits for all keys': 43,
  'a reported call counts for the rate limit before it begins': 27,
  'keys follow the route while a broker is away': 22,
  'a new producer does not learn of a broker that is away': 22,
  'a broker hands out a popped queue again right after a crash': 53,
  'dead letters go to any broker, and are resent broker by broker': 22,
  'a message that no broker takes back uses an attempt every five seconds': 718,
  'a broker serves a request that names another broker': 66,
  'a new group reads the end of an old queue after its start': 14,
  'a promoted slave stops copying while it waits for its name': 6,
  'a copy of a store passes for its original': 1,
};
const known = [...Object.entries(orderSeeds), ...sampleOf(Object.entries(knownSeeds), sizes.plantedFaultsOneIn)] as [
  PlantedFault,
  number,
][];
const SEEDS_MAX = 3000;

const apart = new Apart<typeof tasks>('test/listeners/tasks.js');
beforeAll(() => apart.prepare());
afterAll(() => apart.dispose());

describe('the search of listeners', () => {
  let findings: Awaited<ReturnType<typeof tasks.find>>;

  beforeAll(async () => {
    findings = await apart.run('find', { known, seedsMax: SEEDS_MAX });
  }, SEARCH_TIMEOUT_MS);

  it.each(known)('fails when %s', (fault) => {
    const found = findings[fault];
    expect(found).toBeDefined();
    report(`listeners: "${fault}" is found by seed ${found?.seed}: ${found?.violation.slice(0, 100)}`);
  });
});
