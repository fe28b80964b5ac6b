import { jest } from '@jest/globals';
import { ClientInstance } from '../../src/client/index.js';
import { NameServer } from '../../src/namesrv/index.js';
import { eventually, freeListenPort, MemoryFileSystem } from '../../testing/index.js';
import { startJavaBroker, withoutTimer } from '../kit/java-cluster.js';
import { JavaTools } from '../kit/java-tools.js';

jest.setTimeout(300_000);

const version = '5.5.1';
const ends: (() => Promise<void>)[] = [];
afterEach(async () => {
  for (const end of ends.reverse()) await end();
});

async function startControllers(): Promise<NameServer[]> {
  const ports = await Promise.all([0, 1, 2].map(() => freeListenPort()));
  const controllerDLegerPeers = ports.map((port, i) => `n${i}-127.0.0.1:${port}`).join(';');
  const config = { listenPort: 0, enableControllerInNamesrv: true, controllerDLegerPeers, controllerStorePath: '/state' };
  const group = ports.map(
    (_, i) => new NameServer({ config: { ...config, controllerDLegerSelfId: `n${i}` }, files: new MemoryFileSystem() }),
  );
  ends.push(...group.map((server) => () => server.stop(0)));
  await Promise.all(group.map((server) => server.start()));
  return group;
}

it('Apache’s brokers fail over under our controllers, which mqadmin manages', async () => {
  const group = await startControllers();
  const nameServers = group.map(({ address }) => address).join(';');
  const controllerAddr = group.map(({ controllerAddress }) => controllerAddress).join(';');
  const client = new ClientInstance({ namesrvAddr: nameServers });
  ends.push(() => client.shutdown(0));
  await client.start();
  const { replication, topics } = client.admin();
  const setWith = (inSync: number, all: number) =>
    eventually(
      `${inSync} of ${all} replicas are in sync`,
      async () => (await replication.syncStateSets(controllerAddr, ['broker-a'])).get('broker-a'),
      (set) => set?.inSyncReplicas.length === inSync && inSync + set.notInSyncReplicas.filter(({ alive }) => alive).length === all,
    );
  const conf = {
    ...withoutTimer,
    enableControllerMode: true,
    controllerAddr,
    brokerIP2: '127.0.0.1',
    // The new set waits this long for more replicas, so mqadmin elects first.
    controllerHeartBeatTimeoutMills: 600_000,
    allAckInSyncStateSet: true,
    haSendHeartbeatInterval: 200,
    mappedFileSizeCommitLog: 16 * 1024 * 1024,
  };
  const startBroker = async () => {
    const broker = await startJavaBroker({ version, nameServers, conf });
    ends.push(() => broker.kill());
    return broker;
  };
  const starting = Promise.all([startBroker(), startBroker()]);
  const tools = await JavaTools.start(version, nameServers);
  ends.push(() => tools.stop());

  await setWith(0, 2);
  const { leaderId, leaderAddress, peers } = await replication.controllers(controllerAddr);
  const follower = [...peers.values()].find((address) => address !== leaderAddress) ?? '';
  const mqadmin = (command: string, ...args: string[]) => tools.run(command, '-a', follower, ...args);
  const onReplica = (command: string, id: unknown) => mqadmin(command, '-c', 'DefaultCluster', '-bn', 'broker-a', '-b', String(id));
  const metadata = await mqadmin('getControllerMetaData');
  expect(metadata).toContain(`#ControllerLeaderId\t${leaderId}\n#ControllerLeaderAddress\t${leaderAddress}`);
  expect(metadata.match(/#Peer:\tn\d:127/g)).toHaveLength(3);
  expect(await onReplica('electMaster', 2)).toContain('#MasterEpoch\t1');

  const brokers = await starting;
  const { masterAddress = '' } = (await setWith(2, 2)) ?? {};
  expect(await mqadmin('getSyncStateSet', '-c', 'DefaultCluster')).toContain(
    `#MasterBrokerId\t2\n#MasterAddr\t${masterAddress}\n#MasterEpoch\t1\n#SyncStateSetEpoch\t2\n#SyncStateSetNums\t2`,
  );
  expect(await onReplica('cleanBrokerMetadata', 2)).toContain('broker 2 is still alive');
  expect(await replication.haStatus(masterAddress)).toMatchObject({ master: true, inSyncSlaveNums: 1 });

  // Every broker has this topic: Apache's slaves copy new ones only every ten seconds.
  const message = { topic: 'broker-a', body: 'kept' };
  const producer = client.producer({ group: 'senders' });
  await producer.start();
  const send = () =>
    eventually(
      'a send succeeds',
      () => producer.send(message),
      ({ status }) => status === 'SEND_OK',
    );
  const before = await send();
  await group.find(({ controllerAddress }) => controllerAddress === leaderAddress)?.stop(0);
  await brokers.find(({ address }) => address === masterAddress)?.kill();
  expect((await send()).queueOffset).toBeGreaterThan(before.queueOffset);
  const [successor = ''] = await topics.brokersOf('broker-a');
  expect((await replication.epochs(successor)).epochList.map(({ epoch }) => epoch)).toEqual([1, 2]);

  expect(await onReplica('cleanBrokerMetadata', 2)).toContain('success');
  expect(await setWith(1, 1)).toMatchObject({ masterBrokerId: 1, masterAddress: successor, notInSyncReplicas: [] });
});
