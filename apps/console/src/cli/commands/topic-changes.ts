import type { TopicSettings } from 'rocketmq-core/client';
import { acrossBrokers } from 'rocketmq-core/internal/client';
import { defineCommand, flag, optional, required, unsupported } from '../definition/command.js';
import { NotFound, UsageError } from '../definition/errors.js';
import type { Session } from '../definition/session.js';
import { attributeChanges, boolean, expected, integer, name, oneOf, type ValueType } from '../definition/values.js';
import { type BrokerScope, namesOf, noteReach, reportAbsent, warnOfAbsent } from './absent-brokers.js';
import { announceKeyMoves, moveKeysOption, onBrokers } from './key-moves.js';
import { changeBrokers, findBrokers, findRoute, findScope, onlyCluster, type Target, targetOptions, topicOption } from './lookups.js';

const queueCount = integer(1, 65_535);
const permission = integer(0, 7);
const READ_WRITE = 6;
const PERMISSION_HELP = 'the topic permission: 2 (write-only), 4 (read-only) or 6 (read and write)';

const queuesByBroker: ValueType<Map<string, number>> = {
  placeholder: 'broker:count;...',
  parse: (word) =>
    new Map(
      word.split(';').map((item) => {
        const [, brokerName = '', count = ''] = /^(.+):(\d+)$/.exec(item) ?? expected('broker-a:8;broker-b:8');
        return [brokerName, queueCount.parse(count)];
      }),
    ),
};

/** The settings that the topic will have, by the name of the broker. A broker that fails is left out, because the change itself reports it. */
async function plannedSettings(session: Session, target: Target, settings: TopicSettings) {
  const { cluster, topics } = session.admin;
  const names = await onBrokers(session, target, undefined);
  const masters = names.size === 0 ? [] : (await cluster.brokers()).filter(({ role }) => role === 'master');
  const brokers = [...names.keys()].sort().flatMap((brokerName) => {
    const address = target.brokerAddr ?? masters.find((master) => master.brokerName === brokerName)?.address;
    return address === undefined ? [] : [{ brokerName, address }];
  });
  const planAt = async ({ brokerName, address }: (typeof brokers)[number]) => [
    [brokerName, await topics.changedAt(settings, address)] as const,
  ];
  return new Map((await acrossBrokers(brokers, planAt)).items);
}

/** Brokers keep their places in the list, because a place decides which keys a broker gets. */
async function fixedQueues(session: Session, target: Target, topic: string, planned: ReadonlyMap<string, { writeQueueNums: number }>) {
  const brokers = await findBrokers(session, target);
  const queues = new Map(await session.admin.orderConf.get(topic));
  for (const [brokerName, { writeQueueNums }] of planned) queues.set(brokerName, writeQueueNums);
  if ((target.brokerAddr ?? target.brokerName) !== undefined) return queues;
  const kept = namesOf([...brokers, ...(await findScope(session, target)).absent]);
  return new Map([...queues].filter(([brokerName]) => kept.includes(brokerName)));
}

const updateTopic = defineCommand({
  name: 'updateTopic',
  summary: 'Create a topic, or change the settings that you name',
  options: {
    topic: topicOption,
    ...targetOptions,
    readQueueNums: optional(
      'r',
      queueCount,
      'the number of queues that consumers read from (new topic: 8); if omitted, every queue that is or was writable stays readable',
    ),
    writeQueueNums: optional('w', queueCount, 'the number of queues that producers write to (new topic: 8)'),
    perm: optional('p', permission, `${PERMISSION_HELP}; a new topic has 6`),
    order: optional(
      'o',
      boolean,
      'enable strict ordering: a sharding key always maps to the same queue, even while a broker is down (new topic: false)',
    ),
    attributes: optional('a', attributeChanges, 'the topic attributes to set (+name=value) or remove (-name)'),
    onlyNew: flag('', 'fail if the topic already exists'),
    moveKeys: moveKeysOption,
    unit: unsupported('u', 'unit topics'),
    hasUnitSub: unsupported('s', 'unit topics'),
  },
  async run({ topic, readQueueNums, writeQueueNums, perm, order, attributes, onlyNew, moveKeys, ...target }, session) {
    const { topics, orderConf } = session.admin;
    if (onlyNew && (await topics.route(topic)) !== undefined)
      throw new UsageError(`topic ${topic} already exists; use updateTopic to change its settings`);
    const planned = await plannedSettings(session, target, { topic, readQueueNums, writeQueueNums, perm, order });
    // The fixed queue list follows the write queues of a topic that is or becomes ordered.
    const isOrdered = order ?? (writeQueueNums !== undefined && [...planned.values()].some((one) => one.order));
    const fixed = isOrdered ? await fixedQueues(session, target, topic, planned) : undefined;
    await announceKeyMoves(session, [{ topic, brokers: planned, fixed }], moveKeys);
    const hiding = [...planned.values()].find((one) => readQueueNums !== undefined && readQueueNums < one.writeQueueNums);
    if (hiding !== undefined)
      session.output.note(
        `consumers will read only ${readQueueNums} of the ${hiding.writeQueueNums} queues that producers write to; omit -r to make them all readable`,
      );
    const closes = perm !== undefined && (perm & READ_WRITE) !== READ_WRITE;
    // A refusal ends the command, whereas an absent broker does not.
    const missed: BrokerScope[] = [];
    const report = (holders: BrokerScope, whole: BrokerScope) =>
      closes && holders.absent.length > 0 ? void missed.push(holders) : warnOfAbsent(session, whole, 'updateTopic');
    const rows = await changeBrokers(session, { ...target, topic, report }, 'masters', async (address) => {
      const {
        topicFilterType: _,
        topicSysFlag: __,
        ...applied
      } = await topics.changedAt({ topic, readQueueNums, writeQueueNums, perm, order }, address);
      await topics.createOrUpdate({ topic, readQueueNums, writeQueueNums, perm, order, attributes }, { address });
      if (readQueueNums === undefined && writeQueueNums !== undefined && applied.readQueueNums > Math.max(8, writeQueueNums))
        session.output.note(
          `${topic} keeps its ${applied.readQueueNums} read queues on ${address}, because they may contain messages or receive delayed ones; use -r to override this`,
        );
      return { topic, ...applied };
    });
    if (fixed !== undefined && !session.hasFailures) await orderConf.set(topic, fixed);
    for (const scope of missed) reportAbsent(session, scope);
    return rows;
  },
});

const updateTopicPerm = defineCommand({
  name: 'updateTopicPerm',
  summary: 'Change the read and write permissions of a topic',
  options: { topic: topicOption, ...targetOptions, perm: required('p', permission, PERMISSION_HELP), moveKeys: moveKeysOption },
  async run({ topic, perm, moveKeys, ...target }, session) {
    await announceKeyMoves(session, [{ topic, brokers: await onBrokers(session, target, { perm }) }], moveKeys);
    const rows = await changeBrokers(session, { ...target, topic }, 'masters', async (address) => {
      const config = await session.admin.topics.config(topic, address);
      if (config !== undefined) await session.admin.topics.put({ ...config, perm }, address);
      return { topic, oldPerm: config?.perm, perm };
    });
    const changed = rows.filter(({ oldPerm }) => oldPerm !== undefined);
    if (changed.length === 0) throw new NotFound(`topic ${topic} does not exist on the selected brokers`);
    return changed;
  },
});

const updateOrderConf = defineCommand({
  name: 'updateOrderConf',
  summary: "Show, set or delete a topic's strict ordering configuration",
  options: {
    topic: topicOption,
    method: required('m', oneOf('get', 'put', 'delete'), 'the operation to perform'),
    orderConf: optional('v', queuesByBroker, 'the number of queues on each broker (required with -m put)'),
    moveKeys: moveKeysOption,
  },
  async run({ topic, method, orderConf, moveKeys }, session) {
    const { admin } = session;
    if (method === 'put') {
      if (orderConf === undefined) throw new UsageError('-m put requires -v');
      await announceKeyMoves(session, [{ topic, fixed: orderConf }], moveKeys);
      await admin.orderConf.set(topic, orderConf);
      // A script may store the list before it creates the topic.
      if ((await findScope(session, {}, topic)).isEmpty) session.output.note(`the list was stored, but topic ${topic} does not exist`);
    }
    if (method === 'delete') {
      await announceKeyMoves(session, [{ topic, fixed: new Map() }], moveKeys);
      await admin.orderConf.delete(topic);
    }
    const queues = await admin.orderConf.get(topic);
    return { topic, orderConf: queues && [...queues].map((item) => item.join(':')).join(';') };
  },
});

const deleteTopic = defineCommand({
  name: 'deleteTopic',
  summary: 'Delete a topic and its messages',
  options: {
    topic: topicOption,
    clusterName: optional('c', name, 'the cluster name; required if there is more than one cluster'),
    force: flag(
      '',
      'delete the topic even if it has unconsumed or delayed messages, waiting POP retries, undecided transactions or pending dead letters',
    ),
  },
  async run({ topic, clusterName: named, force }, session) {
    const clusterName = named ?? (await onlyCluster(session, 'specify a cluster with -c'));
    const scope = await findScope(session, { clusterName });
    await findRoute(session, topic);
    noteReach(session, scope);
    const addresses = scope.masters.map(({ address }) => address);
    // These counts only inform, so the deletion itself reports a broker that fails.
    const orphaned = await session.admin.topics.orphaned(topic, addresses).catch(() => []);
    await session.admin.topics.delete(topic, { cluster: clusterName }, { force });
    for (const { kind, group, count, isPartial } of orphaned) {
      const what = kind === 'retries' ? 'waiting retries' : 'pending dead letters';
      session.output.note(
        `the group ${group} keeps its ${what} from ${topic} (${isPartial ? 'at least ' : ''}${count}), which have lost their topic`,
      );
    }
    return { cluster: clusterName, deleted: topic };
  },
});

export const topicChangeCommands = [updateTopic, updateTopicPerm, updateOrderConf, deleteTopic];
