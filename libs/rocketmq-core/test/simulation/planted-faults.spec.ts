import { Apart, APART_TIMEOUT_MS, report } from '../kit/apart.js';
import { plantedFaults, type PlantedFault } from './planted-faults.js';
import type { Findings, tasks } from './tasks.js';

const apart = new Apart<typeof tasks>('test/simulation/tasks.js');
beforeAll(() => apart.prepare(), APART_TIMEOUT_MS);
afterAll(() => apart.dispose());

describe('the simulation', () => {
  const planted = Object.keys(plantedFaults) as PlantedFault[];
  let findings: Findings;

  beforeAll(async () => {
    const findHalf = (half: number) => apart.run('find', { faults: planted.filter((_, i) => i % 2 === half), seedsMax: 2000 });
    const [even, odd] = await Promise.all([findHalf(0), findHalf(1)]);
    findings = { ...even, ...odd };
  }, APART_TIMEOUT_MS);

  it.each(planted)('fails when %s', (fault) => {
    const found = findings[fault];
    expect(found).toMatchObject({ isSoundWithout: true });
    report(`simulation: "${fault}" is found by seed ${found?.seed}: ${found?.violation.slice(0, 100)}`);
  });
});
