import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { compileCore } from '../kit/compiled-core.js';
import { SEARCH_TIMEOUT_MS, sizes } from '../kit/sizes.js';
import { cutOff, freeze, kill, repeated, runFaults, together, type Fault, type Step } from '../failover/fault-run.js';
import { JavaLoad } from '../failover/java-load.js';
import { MixedLoad } from '../failover/mixed-load.js';
import { Disks, type Disk } from './disks.js';
import { NamespaceWiring } from './namespace-wiring.js';
import { PowerSwitch } from './power-switch.js';

interface Run {
  readonly flushDiskType: 'SYNC_FLUSH' | 'ASYNC_FLUSH';
  readonly steps: readonly Step[];
}

const ROUNDS = sizes.namespaceRounds;
const DISK_MIB = ROUNDS > 0 ? 192 : 96;

describe('three machines with a disk and a network namespace each', () => {
  let disks: Disks;
  let power: PowerSwitch;
  let mounted: Disk[] = [];
  const compiled = () => join(disks.folder, 'core');

  beforeAll(async () => {
    disks = await Disks.make();
    power = await PowerSwitch.build(disks.folder);
    await compileCore(compiled());
  });
  afterAll(() => disks.dispose());

  const powerCut: Fault = {
    name: 'power cut',
    // The process ends first, because a sync on a disk without power can report success.
    async begin(machine) {
      await machine.end();
      await power.cut({ path: machine.folder, watched: disks.folder, size: 0, delayUs: 0, loses: 'all' }, new AbortController().signal);
    },
    async heal(machine) {
      const disk = mounted.find(({ path }) => path === machine.folder);
      await disk?.unmount();
      await disk?.mount();
      machine.boots += 1;
      await machine.start();
    },
  };

  const fullDisk: Fault = {
    name: 'full disk',
    begin: ({ folder }) => expect(() => writeFileSync(join(folder, 'ballast'), Buffer.alloc(DISK_MIB * 1024 * 1024))).toThrow('ENOSPC'),
    // A store whose sync has failed ends its process, which a supervisor would start again.
    async heal(machine) {
      await machine.end();
      rmSync(join(machine.folder, 'ballast'));
      await machine.start();
    },
  };

  const ofOne = [cutOff, powerCut, kill, fullDisk, freeze].flatMap((fault): Step[] => [
    [fault, 'master'],
    [fault, 'slave'],
  ]);
  const longRuns: Run[] = [
    { flushDiskType: 'ASYNC_FLUSH', steps: repeated(ROUNDS, ofOne) },
    { flushDiskType: 'SYNC_FLUSH', steps: repeated(ROUNDS, [...ofOne, [powerCut, 'all']]) },
  ];
  const shortRun: Run = {
    flushDiskType: 'SYNC_FLUSH',
    steps: [
      [cutOff, 'master'],
      [powerCut, 'master'],
      [cutOff, 'slave'],
      [powerCut, 'all'],
    ],
  };

  it.each(ROUNDS > 0 ? longRuns : [shortRun])(
    'lose no acknowledged message with $flushDiskType through $steps.length faults',
    async ({ flushDiskType, steps }) => {
      mounted = await Promise.all([1, 2, 3].map(() => disks.ext4(DISK_MIB)));
      for (const disk of mounted) await disk.mount();
      const folders = mounted.map(({ path }) => path);
      const newLoad = (namesrvAddr: string) => together([new JavaLoad(namesrvAddr), new MixedLoad(namesrvAddr)]);
      const wiring = new NamespaceWiring();
      const report = await runFaults({ compiled: compiled(), folders, wiring, steps, settings: { flushDiskType }, newLoad });
      process.stdout.write(`fail-over with ${flushDiskType}: ${JSON.stringify(report)}\n`);
      expect(report.acknowledged).toBeGreaterThan(steps.length);
    },
    SEARCH_TIMEOUT_MS,
  );
});
