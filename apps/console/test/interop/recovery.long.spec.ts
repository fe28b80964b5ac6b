import { startJavaBroker, startJavaNameServer } from '../../../../libs/rocketmq-core/test/kit/java-cluster.js';
import { recoveryProcedures, type RecoveryCluster } from '../services/recovery.suite.js';

/** The broker knows both name servers from the start, which saves its restart. */
async function startApache(): Promise<RecoveryCluster> {
  const version = '5.5.1';
  const [former, next] = await Promise.all([startJavaNameServer({ version }), startJavaNameServer({ version })]);
  const broker = await startJavaBroker({ version, nameServers: `${former.address};${next.address}` });
  let { address } = former;
  return {
    get namesrvAddr() {
      return address;
    },
    async moveNameServer() {
      address = next.address;
      await former.kill();
    },
    stop: () => Promise.all([former, next, broker].map((server) => server.kill())),
  };
}

describe('the recovery procedures on Apache 5.5.1', () => recoveryProcedures('postgres', startApache, false));
