import 'reflect-metadata';
import { readFile, symlink, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import {
  cutOff,
  freeze,
  kill,
  repeated,
  runFaults,
  stallDisk,
  type Step,
  stop,
  together,
} from '../../../../rocketmq-core/test/failover/fault-run.js';
import { ifLong, SEARCH_TIMEOUT_MS, sizes } from '../../../../rocketmq-core/test/kit/sizes.js';
import { testFolder } from '../../../../rocketmq-core/test/kit/test-folder.js';
import { type CheckoutClasses, CheckoutLoad } from './checkout-load.js';

const repository = resolve(import.meta.dirname, '../../../../..');
const ENTITIES = `
import { Column, Entity, PrimaryColumn, PrimaryGeneratedColumn } from 'typeorm';
@Entity() export class Order { @PrimaryColumn() id!: string; @Column() total!: number; }
@Entity() export class Charge { @PrimaryGeneratedColumn() id!: number; @Column() orderId!: string; @Column() amount!: number; }
`;
/** The short timeout ends before the broker's `slaveTimeout` and `syncFlushTimeout`, and the long one outlasts them. The long set adds the default. */
const SEND_TIMEOUTS_MS = [2000, 10_000, ...ifLong(3000)];
const steps = repeated(Math.ceil(sizes.failoverRounds / 5), [
  [cutOff, 'master'],
  [stallDisk, 'master'],
  ...ifLong<Step>([kill, 'master'], [cutOff, 'slave'], [freeze, 'master'], [stop, 'master']),
]);

async function loadCheckout(folder: string): Promise<CheckoutClasses> {
  const readme = await readFile(join(repository, 'README.md'), 'utf8');
  await symlink(join(repository, 'node_modules'), join(folder, 'node_modules'));
  await writeFile(join(folder, 'checkout.ts'), `${ENTITIES}${/^\/\/ src\/checkout\.ts$([\s\S]*?)^```$/m.exec(readme)?.[1]}`);
  return (await import(join(folder, 'checkout.ts'))) as CheckoutClasses;
}

describe('the checkout of the README on a replica set', () => {
  const folder = testFolder('checkout');

  it(
    `charges every committed order once through ${steps.length} faults, with short and long send timeouts`,
    async () => {
      const classes = await loadCheckout(await folder.of('shop'));
      const report = await runFaults({
        compiled: folder.compiled,
        folders: await Promise.all(['a', 'b', 'c'].map((name) => folder.of(name))),
        settings: { flushDiskType: 'SYNC_FLUSH' },
        steps,
        newLoad: (namesrvAddr) => together(SEND_TIMEOUTS_MS.map((timeoutMs) => new CheckoutLoad(classes, namesrvAddr, timeoutMs))),
      });
      process.stdout.write(`checkout: ${JSON.stringify(report)}\n`);
      expect(report.acknowledged).toBeGreaterThan(steps.length * SEND_TIMEOUTS_MS.length);
    },
    SEARCH_TIMEOUT_MS,
  );
});
