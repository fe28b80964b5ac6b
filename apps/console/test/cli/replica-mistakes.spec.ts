import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { ReplicaBed } from '../../../../libs/rocketmq-core/test/failover/replica-bed.js';
import { until } from '../../../../libs/rocketmq-core/test/failover/set-watch.js';
import { jsonRows, runLine } from './terminal.js';

describe("an operator's mistake in a replica set", () => {
  let bed: ReplicaBed;
  let warnings: string[];
  const logger = { log: (level: string, message: string) => void (level === 'warn' && warnings.push(message)) };

  beforeEach(async () => {
    bed = await ReplicaBed.start();
    warnings = [];
  });
  afterEach(() => bed.stop());

  /** Starts a master whose log has two segments. */
  async function startMaster(fileReservedTime = 72) {
    const master = await bed.replica('a', { minInSyncReplicas: 1, fileReservedTime });
    await bed.watch.inSync(1);
    await bed.watch.createTopic('orders');
    for (const letter of 'abc') await bed.watch.send('orders', letter.repeat(3000));
    return master;
  }

  async function addLateSlave(fileReservedTime: number) {
    await startMaster(fileReservedTime);
    const slave = await bed.replica('b', { syncFromLastFile: true, fileReservedTime }, undefined, { logger });
    await until(
      'the slave is ready',
      () => slave.readiness().status,
      (status) => status === 'up',
    );
    const { namesrvAddr, controllerAddr } = bed.addresses;
    return {
      problems: await jsonRows(`problems -n ${namesrvAddr}`, {}),
      election: await runLine(`electMaster -n ${namesrvAddr} -a ${controllerAddr} -c DefaultCluster -bn broker-a -b 2`),
    };
  }

  it('is reported when a slave lacks the start of the log, and electMaster refuses that slave', async () => {
    expect(await addLateSlave(72)).toMatchObject({
      problems: [{ kind: 'incomplete-replica', text: expect.stringContaining('before commit log offset 8192') }],
      election: { code: 1, stderr: expect.stringContaining('without syncFromLastFile') },
    });
    await until(
      'the slave warns',
      () => warnings.join(),
      (text) => text.includes('lacks messages that have not expired'),
    );
  });

  it('is not assumed when a slave lacks only expired messages', async () => {
    expect(await addLateSlave(0)).toMatchObject({ problems: [], election: { code: 0 } });
  });

  it('is not assumed when a single broker that has deleted its first segment joins an empty set', async () => {
    const single = await bed.single('old', {});
    await bed.watch.createTopic('orders');
    for (const letter of 'abc') await bed.watch.send('orders', letter.repeat(3000));
    await single.stop(0);
    rmSync(join(bed.store('old'), 'commitlog', '0'.repeat(20)));
    await bed.replica('a');
    await bed.watch.inSync(1);
    const old = await bed.replica('old');
    await until(
      'the former single broker is the master',
      () => bed.watch.state(),
      ({ masterAddress }) => masterAddress === old.address,
    );
    expect(await bed.watch.inSync(2)).toMatchObject({ masterAddress: old.address });
  });

  it('is refused when a member starts as a single broker', async () => {
    await (await startMaster()).stop(0);
    await expect(bed.single('a', {})).rejects.toThrow('Set enableControllerMode=true');
  });

  it('acknowledges nothing with one copy when only inSyncReplicas asks for two', async () => {
    const master = await bed.replica('a', { minInSyncReplicas: 1, inSyncReplicas: 2 });
    const reason = () => JSON.stringify(master.readiness());
    await until('the master awaits a slave', reason, (text) => text.includes('fewer than minInSyncReplicas=2'));
    await bed.replica('b', {});
    await bed.watch.inSync(2);
    await until('the master is ready', reason, (text) => text.includes('"up"'));
  });
});
