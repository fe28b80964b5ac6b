import type { Command } from 'commander';
import { nearestName } from 'rocketmq-core/client';
import { UsageError } from './definition/errors.js';

/** The other commands in MQAdminStartup.initCommand of Apache 5.5.0. */
const onlyInMqadmin = `
  addBroker allocateMQ brokerConsumeStats checkMsgSendRT checkRocksdbCqWriteProgress cleanExpiredCQ cleanUnusedTopic
  clusterRT copyAcl copyUser deleteExpiredCommitLog deleteKvConfig dumpCompactionLog exportConfigs exportMetadata exportMetadataInRocksDB
  exportMetrics exportPopRecord getBrokerLiteInfo getColdDataFlowCtrInfo getControllerConfig getLiteClientInfo getLiteGroupInfo
  getLiteTopicInfo getParentTopicInfo queryCq remappingStaticTopic removeBroker removeColdDataFlowCtrGroupConfig resetMasterFlushOffset
  rocksDBConfigToJson sendMsgStatus setCommitLogReadAheadMode startMonitoring switchTimerEngine triggerLiteDispatch
  updateColdDataFlowCtrGroupConfig updateControllerConfig updateKvConfig updateNamesrvConfig updateStaticTopic updateSubGroupList
  updateTopicList`
  .trim()
  .split(/\s+/);

const LOCAL_CLUSTER = 'To start a whole local RocketMQ, run: rocketmq dev';

/**
 * Rewrites what mqadmin accepts and Commander does not: command names in any case, and the two-letter option `-bn`.
 * @throws UsageError for an unknown command
 */
export function withCanonicalNames(args: readonly string[], program: Command): string[] {
  const takesValue = (word = '') => program.options.some(({ required, short, long }) => required && (word === short || word === long));
  const index = args.findIndex((word, at) => !word.startsWith('-') && !takesValue(args[at - 1]));
  const word = args[index];
  if (word === undefined) return [...args];
  const name = canonicalName(word, ['help', ...program.commands.map((command) => command.name())]);
  let rest = args.slice(index + 1);
  if (name === 'help') rest = withCanonicalNames(rest, program);
  if (name === 'electMaster' || name === 'cleanBrokerMetadata') rest = rest.map((option) => (option === '-bn' ? '--brokerName' : option));
  return [...args.slice(0, index), name, ...rest];
}

function canonicalName(word: string, names: readonly string[]): string {
  const isMeant = (name: string) => name.toLowerCase() === word.toLowerCase();
  const name = names.find(isMeant);
  if (name !== undefined) return name;
  if (onlyInMqadmin.some(isMeant)) throw new UsageError(`${word} is not supported: use Apache's mqadmin for it`);
  if (word === 'broker' || word === 'namesrv')
    throw new UsageError(`this server is a separate package and command: rocketmq-${word}. ${LOCAL_CLUSTER}`);
  if (['start', 'up', 'run', 'serve', 'server'].some(isMeant)) throw new UsageError(`unknown command ${word}. ${LOCAL_CLUSTER}`);
  const nearest = nearestName(word, names);
  throw new UsageError(`unknown command ${word}: ${nearest === undefined ? 'rocketmq help lists all' : `did you mean ${nearest}?`}`);
}
