import type { BrokerFigures } from 'rocketmq-core/client';
import { defaulted, defineCommand, flag, repeatable, required } from '../definition/command.js';
import { boolean, name, text } from '../definition/values.js';
import { warnOfStopped } from './absent-brokers.js';
import { askBrokers, changeBrokers, clusterOption, findBrokers, findListedScope, targetOptions } from './lookups.js';
import { sortedByName } from './rows.js';

const loadOf = ({ version, putPerSecond, getPerSecond, diskUsedRatio }: BrokerFigures, withUnits: boolean) => ({
  version,
  inTps: Number(putPerSecond.toFixed(2)),
  outTps: Number(getPerSecond.toFixed(2)),
  diskUsed: withUnits && diskUsedRatio !== undefined ? `${Math.round(diskUsedRatio * 100)}%` : diskUsedRatio,
});

function totalsOf({ all, putToday, getToday }: BrokerFigures) {
  const yesterday = (counter: string) => Number(all.get(`${counter}TodayMorning`)) - Number(all.get(`${counter}YesterdayMorning`));
  return { inYesterday: yesterday('msgPutTotal'), outYesterday: yesterday('msgGetTotal'), inToday: putToday, outToday: getToday };
}

const clusterList = defineCommand({
  name: 'clusterList',
  summary: 'List the brokers with their throughput and disk usage',
  options: {
    clusterName: clusterOption,
    moreStats: flag('m', 'show message counts for yesterday and today instead of the throughput'),
    ...repeatable,
  },
  async run({ clusterName, moreStats }, session) {
    warnOfStopped(session, await findListedScope(session, { clusterName }));
    return session.each('brokers', await findBrokers(session, { clusterName }), async ({ cluster, brokerName, brokerId, address }) => {
      // A broker that does not answer keeps its row.
      const figures = await session.admin.cluster.figures(address).catch((error: unknown) => void session.fail(error, brokerName));
      return {
        cluster,
        brokerName,
        id: brokerId,
        address,
        ...(figures && (moreStats ? totalsOf(figures) : loadOf(figures, session.output.isInteractive))),
      };
    });
  },
});

const brokerStatus = defineCommand({
  name: 'brokerStatus',
  summary: 'Show broker runtime statistics',
  options: targetOptions,
  run: (target, session) =>
    askBrokers(session, target, 'masters and slaves', async (address) => ({
      address,
      status: sortedByName(await session.admin.cluster.runtimeInfo(address)),
    })),
});

const getBrokerConfig = defineCommand({
  name: 'getBrokerConfig',
  summary: 'Show broker settings',
  options: targetOptions,
  run: (target, session) =>
    askBrokers(session, target, 'masters and slaves', async (address) => ({
      address,
      settings: sortedByName(await session.admin.cluster.settings(address)),
    })),
});

const updateBrokerConfig = defineCommand({
  name: 'updateBrokerConfig',
  summary: 'Change a broker setting at runtime',
  options: {
    ...targetOptions,
    key: required('k', name, 'the name of the setting'),
    value: required('v', text, 'the new value of the setting'),
    updateAllBroker: defaulted('a', boolean, 'apply the change to slaves as well as masters', false),
  },
  run: ({ key, value, updateAllBroker, ...target }, session) =>
    changeBrokers(session, target, updateAllBroker ? 'masters and slaves' : 'masters', async (address) => {
      await session.admin.cluster.updateBrokerConfig(address, { [key]: value });
      return { updated: key };
    }),
});

const getNamesrvConfig = defineCommand({
  name: 'getNamesrvConfig',
  summary: 'Show name server settings',
  options: {},
  run: (_, session) =>
    session.each('name servers', session.client.namesrvAddresses, async (address) => ({
      address,
      settings: sortedByName(await session.admin.cluster.nameServerSettings(address)),
    })),
});

/** These commands are used in emergencies, so they do not ask the brokers which topics are ordered. */
const MOVES_KEYS =
  'in topics that are also on other brokers, sharding keys now move to other queues, so new messages can overtake waiting ones';

const wipeWritePerm = defineCommand({
  name: 'wipeWritePerm',
  summary: "Revoke a broker's write permission, so that producers stop using it",
  options: { brokerName: required('b', name, 'the broker name') },
  async run({ brokerName }, session) {
    await findBrokers(session, { brokerName });
    session.output.note(MOVES_KEYS);
    return { brokerName, writable: false, topics: await session.admin.cluster.wipeWritePermission(brokerName) };
  },
});

const addWritePerm = defineCommand({
  name: 'addWritePerm',
  summary: "Restore a broker's write permission",
  options: { brokerName: required('b', name, 'the broker name') },
  async run({ brokerName }, session) {
    await findBrokers(session, { brokerName });
    session.output.note(MOVES_KEYS);
    await session.admin.cluster.addWritePermission(brokerName);
    return { brokerName, writable: true };
  },
});

export const clusterCommands = [
  clusterList,
  brokerStatus,
  getBrokerConfig,
  updateBrokerConfig,
  getNamesrvConfig,
  wipeWritePerm,
  addWritePerm,
];
