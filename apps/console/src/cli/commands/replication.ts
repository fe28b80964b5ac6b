import type { HARuntimeInfo } from 'rocketmq-core/internal/protocol';
import { defineCommand, flag, optional, repeatable, required } from '../definition/command.js';
import { NotFound } from '../definition/errors.js';
import { address, integer, listOf, name } from '../definition/values.js';
import { warnOfStopped } from './absent-brokers.js';
import { askBrokers, clusterOption, findBrokers, findListedScope, targetOptions } from './lookups.js';
import { dateOf, sortedByName } from './rows.js';

const controllerOption = required('a', address, 'one or more controller addresses, separated by semicolons');
const setOptions = { brokerName: optional('b', name, 'show only this replica set'), clusterName: clusterOption, ...repeatable };

const oneSetOptions = {
  controllerAddress: controllerOption,
  clusterName: required('c', name, 'the cluster name'),
  brokerName: required('', name, 'the broker name of the replica set; -bn is also accepted'),
};

const masterStatus = ({ masterCommitLogMaxOffset, inSyncSlaveNums, haConnectionInfo }: HARuntimeInfo) => ({
  role: 'master',
  maxOffset: masterCommitLogMaxOffset,
  inSyncSlaves: inSyncSlaveNums,
  slaves: haConnectionInfo.map((slave) => ({
    address: slave.addr,
    ackOffset: slave.slaveAckOffset,
    behindBytes: slave.diff,
    bytesPerSecond: slave.transferredByteInSecond,
    inSync: slave.inSync,
    transferFrom: slave.transferFromWhere,
  })),
});

const slaveStatus = ({ haClientRuntimeInfo: link }: HARuntimeInfo) => ({
  role: 'slave',
  maxOffset: link.maxOffset,
  master: {
    address: link.masterAddr,
    flushOffset: link.masterFlushOffset,
    bytesPerSecond: link.transferredByteInSecond,
    lastRead: dateOf(link.lastReadTimestamp),
    lastWrite: dateOf(link.lastWriteTimestamp),
  },
});

const haStatus = defineCommand({
  name: 'haStatus',
  summary: 'Show how far slaves are behind their masters',
  options: { ...targetOptions, ...repeatable },
  run: (target, session) =>
    askBrokers(session, target, 'masters', async (address) => {
      const status = await session.admin.replication.haStatus(address);
      return { address, ...(status.master ? masterStatus(status) : slaveStatus(status)) };
    }),
});

const getSyncStateSet = defineCommand({
  name: 'getSyncStateSet',
  summary: 'Show the masters and their in-sync replicas',
  options: { controllerAddress: controllerOption, ...setOptions },
  async run({ controllerAddress, brokerName: wanted, clusterName }, session) {
    if (wanted === undefined) warnOfStopped(session, await findListedScope(session, { clusterName }));
    // The controllers also know a set of which no broker is registered.
    const names = wanted === undefined ? (await findBrokers(session, { clusterName })).map(({ brokerName }) => brokerName) : [wanted];
    const sets = await session.admin.replication.syncStateSets(controllerAddress, [...new Set(names)]);
    if (sets.size === 0) throw new NotFound(`the controllers do not manage a replica set named ${names.join(', ')}`);
    return [...sortedByName(sets)].map(([brokerName, { inSyncReplicas, notInSyncReplicas, ...master }]) => ({
      brokerName,
      ...master,
      replicas: [...inSyncReplicas, ...notInSyncReplicas].map((replica) => ({
        id: replica.brokerId,
        address: replica.brokerAddress,
        alive: replica.alive,
        inSync: inSyncReplicas.includes(replica),
      })),
    }));
  },
});

const getBrokerEpoch = defineCommand({
  name: 'getBrokerEpoch',
  summary: 'Show the epoch history of each replica',
  options: setOptions,
  async run(choice, session) {
    warnOfStopped(session, await findListedScope(session, choice));
    const rows = await session.each('brokers', await findBrokers(session, choice), async ({ brokerName, address }) => {
      const { brokerId, epochList, maxOffset } = await session.admin.replication.epochs(address);
      return epochList.map(({ epoch, startOffset, endOffset }, index) => ({
        brokerName,
        id: brokerId,
        address,
        epoch,
        startOffset,
        endOffset: index === epochList.length - 1 ? maxOffset : endOffset,
      }));
    });
    return rows.flat();
  },
});

const getControllerMetaData = defineCommand({
  name: 'getControllerMetaData',
  summary: 'Show the controllers and their leader',
  options: { controllerAddress: controllerOption },
  run: ({ controllerAddress }, { admin }) => admin.replication.controllers(controllerAddress),
});

const electMaster = defineCommand({
  name: 'electMaster',
  summary: 'Promote an in-sync replica to master',
  options: { ...oneSetOptions, brokerId: required('b', integer(), 'the id of the replica to promote, as shown by getSyncStateSet') },
  run: ({ controllerAddress, clusterName, brokerName, brokerId }, { admin }) =>
    admin.replication.electMaster(controllerAddress, { clusterName, brokerName, brokerId }),
});

const cleanBrokerMetadata = defineCommand({
  name: 'cleanBrokerMetadata',
  summary: 'Remove decommissioned replicas from the controller metadata',
  options: {
    ...oneSetOptions,
    brokerControllerIdsToClean: required(
      'b',
      listOf(integer(), ';'),
      'the ids of the replicas to remove, as shown by getSyncStateSet, separated by semicolons',
    ),
    cleanLivingBroker: flag('l', 'remove the replicas even if they are still running'),
  },
  async run({ controllerAddress, clusterName, brokerName, brokerControllerIdsToClean: brokerIds, cleanLivingBroker }, { admin }) {
    await admin.replication.removeReplicas(controllerAddress, { clusterName, brokerName, brokerIds, force: cleanLivingBroker === true });
    return { brokerName, removed: brokerIds };
  },
});

export const replicationCommands = [haStatus, getSyncStateSet, getBrokerEpoch, getControllerMetaData, electMaster, cleanBrokerMetadata];
