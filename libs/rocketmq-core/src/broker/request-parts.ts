import { PropertyName, UniqueIdGenerator } from '../protocol/index.js';
import { runtimeInfoOf } from './statistics.js';
import type { BrokerConfig } from './config/broker-config.js';
import type { Parts, Runtime } from './parts.js';
import { ResetFences } from './pulling/reset-fences.js';
import { TopicRoutes } from './registration/topic-routes.js';
import type { RequestParts } from './requests/serve.js';
import { propertyStamper } from './sending/property-text.js';
import { RetrySends } from './sending/retry-sends.js';
import { sendTargetFinder } from './sending/send-target.js';
import { savedOrRefused } from './tables/table-saver.js';
import { withFloorsWithin } from './offsets/offset-table.js';

/** The properties that the broker adds to every message, and the fields that it adds to the answer to a send. */
function sendMarks(config: BrokerConfig, { clock, random }: Runtime): Pick<RequestParts, 'stamp' | 'sendExt'> {
  const uniqueIds = new UniqueIdGenerator({ ip: Buffer.from([127, 0, 0, 1]), pid: process.pid, salt: random.bytes(4).readInt32BE() }, () =>
    clock.now(),
  );
  const marksOf = (traceOn: boolean) => {
    const ext = new Map([
      [PropertyName.MSG_REGION, config.regionId],
      [PropertyName.TRACE_ON, String(traceOn)],
    ]);
    const fixed = new Map([...ext, [PropertyName.CLUSTER, config.brokerClusterName]]);
    return { ext, stamp: propertyStamper(fixed, () => uniqueIds.next()) };
  };
  const [traced, untraced] = [marksOf(true), marksOf(false)];
  const current = () => (config.traceOn ? traced : untraced);
  return { stamp: (bytes, from, to, isEscaped) => current().stamp(bytes, from, to, isEscaped), sendExt: () => current().ext };
}

function sendingParts(parts: Parts): Pick<RequestParts, 'redeliveryTopics' | 'retrySends' | 'targetOf'> {
  const { config, locks, stats, redeliveryTopics } = parts;
  const { topics, groups } = parts.tables;
  const { clock, random } = parts.runtime;
  const retrySends = new RetrySends({
    groups,
    redeliveryTopics,
    locks,
    monotonic: () => clock.monotonic(),
    onDeadLetter: (group, topic) => stats.countDeadLetter(group, topic),
  });
  const targetOf = sendTargetFinder({
    topics,
    clock,
    random,
    settings: config,
    retryTopicOf: (topic, unitMode) => retrySends.topicOf(topic, unitMode),
  });
  return { redeliveryTopics, retrySends, targetOf };
}

const resetFencesOf = ({ openCalls, config, store, tables, consumers, held }: Parts) =>
  new ResetFences({ openCalls, brokerName: config.brokerName, store, offsets: tables.offsets, consumers, held });

/** The parts of a broker that the answers in `requests/` use. */
export function requestPartsOf(parts: Parts): RequestParts {
  const { config, tables, runtime, unsaved } = parts;
  const { clock, random, logger } = runtime;
  const { topics, groups, offsets, groupSaver, offsetSaver } = tables;
  return {
    config,
    clock,
    logger,
    random,
    topics,
    groups,
    offsets,
    modes: tables.modes,
    routes: new TopicRoutes(parts.nameServers),
    unsaved,
    filters: parts.filtering.filters,
    expressions: parts.filtering.expressions,
    role: parts.role,
    assignment: parts.assignment,
    live: parts.live,
    store: parts.store,
    writer: parts.writer,
    delays: parts.delays,
    transactions: parts.transactions,
    producers: parts.producers,
    consumers: parts.consumers,
    notifier: parts.notifier,
    watch: parts.watch,
    openCalls: parts.openCalls,
    held: parts.held,
    pop: parts.pop,
    positions: parts.positions,
    resets: resetFencesOf(parts),
    locks: parts.locks,
    savedLocks: parts.savedLocks,
    stats: parts.stats,
    isSystem: parts.isSystem,
    users: parts.access.users,
    backups: parts.backups,
    permits: (request, question) => parts.access.check?.permits(request, question, parts.access.users.table) ?? true,
    recheckOf: (request) => parts.access.check?.recheckOf(request, parts.access.users.table),
    checkTopic: (request, topic) => parts.access.check?.checkTopic(request, topic),
    identity: () => parts.address.identity,
    registerAllTopics: () => parts.registration.announceAll(),
    topicsPublished: () => unsaved.publish(),
    ...sendingParts(parts),
    ...sendMarks(config, runtime),
    runtimeInfo: () => runtimeInfoOf(parts),
    firstMessageInMemory: (topic, queueId) => parts.firstMessageInMemory(topic, queueId),
    groupsSaved: () => savedOrRefused(groupSaver),
    offsetSnapshot: () => withFloorsWithin(tables.offsetSnapshot(), parts.role.slaveLogEnd?.()),
    modesSaved: () => savedOrRefused(tables.modeSaver),
    offsetsSaved: () => {
      offsetSaver.saveSoon();
      return savedOrRefused(offsetSaver);
    },
  };
}
