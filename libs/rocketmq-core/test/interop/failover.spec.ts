import { freeze, kill, repeated, runFaults, stop } from '../failover/fault-run.js';
import { JavaLoad } from '../failover/java-load.js';
import { testFolder } from '../kit/test-folder.js';
import { isLong } from '../kit/sizes.js';

describe('a fail-over', () => {
  const folder = testFolder('failover-java');

  it('keeps the acknowledged messages of Java clients, which go on at the new master', async () => {
    const folders = await Promise.all(['a', 'b', 'c'].map((name) => folder.of(name)));
    const steps = isLong
      ? repeated(5, [
          [kill, 'master'],
          [freeze, 'master'],
          [stop, 'master'],
          [kill, 'all'],
        ])
      : repeated(1, [[kill, 'master']]);
    const report = await runFaults({ compiled: folder.compiled, folders, steps, newLoad: (namesrvAddr) => new JavaLoad(namesrvAddr) });
    process.stdout.write(`fail-over with Java clients: ${JSON.stringify(report)}\n`);
    expect(report.acknowledged).toBeGreaterThan(steps.length);
  }, 900_000);
});
