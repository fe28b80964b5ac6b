import type { JavaConf } from '../kit/java-cluster.js';
import { Inspected } from '../inspection/inspected.js';
import { followGivenUpTransaction, givingUpConf } from '../inspection/suite.js';
import { apacheServers } from './clusters.js';

async function inspect(conf: JavaConf, check: (world: Inspected) => Promise<void>): Promise<void> {
  const cluster = await apacheServers[0]!.start({ conf });
  const world = await Inspected.start(cluster.nameServers);
  try {
    await check(world);
  } finally {
    await world.stop();
    await cluster.stop();
  }
}

describe('inspection of Apache 5.5.1', () => {
  it('lists a transaction that was given up', () => inspect(givingUpConf, followGivenUpTransaction), 240_000);

  it('masks secrets, and says that transactions in RocksDB cannot be listed', async () => {
    await inspect({ transRocksDBEnable: true, metricsGrpcExporterHeader: 'key:hidden' }, async ({ admin }) => {
      const { failures } = await admin.transactions.open();
      expect(failures.map(({ error }) => error.message)).toEqual([expect.stringContaining('RocksDB')]);
      expect((await admin.cluster.settings(failures[0]!.address)).get('metricsGrpcExporterHeader')).toBe('******');
    });
  }, 240_000);
});
