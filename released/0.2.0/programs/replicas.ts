// A replica set inside an application, its administration, and a test of a fail-over.
import { RocketMQTesting } from 'nest-rocketmq/testing';
import { createBroker, Replica, type ReplicaConfig, replicaSettings, type ReplicationStatus } from 'rocketmq-core/broker';
import type { AdminClient, ReplicaSetName } from 'rocketmq-core/client';
import { controllerMetrics, type ControllerStatus, NameServer } from 'rocketmq-core/namesrv';

const set: ReplicaSetName = { clusterName: 'DefaultCluster', brokerName: 'broker-a' };
const slave: Partial<ReplicaConfig> = { brokerRole: 'SLAVE', brokerId: 1, haListenPort: replicaSettings.haListenPort.fallback };

export async function serve(): Promise<ReplicationStatus | undefined> {
  const controller = { enableControllerInNamesrv: true, controllerDLegerPeers: 'n0-127.0.0.1:9878', controllerStorePath: 'controller' };
  const nameServer = new NameServer({ config: controller });
  await nameServer.start();
  const replica = new Replica({ config: { controllerAddr: nameServer.controllerAddress, minInSyncReplicas: 1 }, bootId: 'first' });
  await Promise.all([replica.start(), createBroker({ config: slave }).start()]);
  const status: ControllerStatus | undefined = nameServer.controllerStatus();
  if (status !== undefined && replica.role === 'master') console.log(controllerMetrics(status), await replica.metrics());
  const health = replica.readiness();
  await replica.stop(1000);
  return health.status === 'up' ? health.replication : undefined;
}

export async function replaceMaster({ replication }: AdminClient, controllerAddr: string): Promise<number> {
  const { leaderAddress } = await replication.controllers(controllerAddr);
  const state = (await replication.syncStateSets(leaderAddress, [set.brokerName])).get(set.brokerName);
  const brokerId = state?.inSyncReplicas[1]?.brokerId ?? 2;
  const { masterAddress } = await replication.electMaster(controllerAddr, { ...set, brokerId });
  await replication.removeReplicas(controllerAddr, { ...set, brokerIds: [1], force: true });
  return (await replication.epochs(masterAddress)).maxOffset + (await replication.haStatus(masterAddress)).inSyncSlaveNums;
}

export async function failOver(): Promise<void> {
  const testing = await RocketMQTesting.start({ replicas: 3, topics: ['orders'] });
  await testing.stopMaster();
  await testing.waitForMaster();
  await testing.restartReplicas();
  await testing.stop();
}
