import { Apart, report } from '../kit/apart.js';
import { SEARCH_TIMEOUT_MS, searches, seed, sizes } from '../kit/sizes.js';
import { flushes } from './crash-runs.js';
import { steps } from './store-script.js';
import type { tasks } from './tasks.js';

const apart = new Apart<typeof tasks>('test/crash/tasks.js');
beforeAll(() => apart.prepare());
afterAll(() => apart.dispose());

describe('a power cut at every operation', () => {
  it.concurrent.each(flushes)(
    'loses nothing acknowledged and invents nothing (%s)',
    async (flush) => {
      const { scriptSteps: lengthMax, longestScriptsOneIn: oneIn } = sizes;
      const { scripts, crashes, disks } = await apart.run('cutScripts', { flush, lengthMax, oneIn, seed, longer: searches.longerScripts });
      report(`${flush}: ${scripts} scripts of up to ${lengthMax} steps, ${crashes} crashes, ${disks} different disks`);
      expect(scripts).toBeGreaterThanOrEqual(steps.length ** (lengthMax - 1) + Math.floor(steps.length ** lengthMax / oneIn));
      expect(crashes).toBeGreaterThan(scripts * 40);
    },
    SEARCH_TIMEOUT_MS,
  );
});
