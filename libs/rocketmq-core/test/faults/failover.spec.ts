import { mkdir, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { cutOff, freeze, kill, repeated, runFaults, stop } from '../failover/fault-run.js';
import { MixedLoad } from '../failover/mixed-load.js';
import { testFolder } from '../kit/test-folder.js';
import { SEARCH_TIMEOUT_MS, sizes } from '../kit/sizes.js';

/** `tools/checks/failover-times.mjs` judges these times. */
const timesFile = join(import.meta.dirname, '../../../../.cache/failover-times.json');
const steps = repeated(sizes.failoverRounds, [
  [kill, 'master'],
  [freeze, 'master'],
  [kill, 'slave'],
  [cutOff, 'master'],
  [stop, 'master'],
  [freeze, 'slave'],
  [kill, 'master'],
  [kill, 'all'],
  [cutOff, 'slave'],
  [kill, 'master'],
]);

describe('three processes with name server, controller and replica', () => {
  const folder = testFolder('failover');

  it(
    `lose no acknowledged message and go on through ${steps.length} faults`,
    async () => {
      await rm(timesFile, { force: true });
      const folders = await Promise.all(['a', 'b', 'c'].map((name) => folder.of(name)));
      const report = await runFaults({ compiled: folder.compiled, folders, steps, newLoad: (namesrvAddr) => new MixedLoad(namesrvAddr) });
      process.stdout.write(`fail-over: ${JSON.stringify(report)}\n`);
      await mkdir(dirname(timesFile), { recursive: true });
      await writeFile(timesFile, JSON.stringify(report.outagesMs));
      expect(report.acknowledged).toBeGreaterThan(steps.length * 10);
    },
    SEARCH_TIMEOUT_MS,
  );
});
