import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { jest } from '@jest/globals';
import { isNoPermission } from 'rocketmq-core/client';
import { retryTopic } from 'rocketmq-core/internal/protocol';
import { commandGroups } from '../../src/cli/commands/command-groups.js';
import { type BrokerName, brokerNames, ChangeBed, queueOn } from './change-bed.js';

interface Change {
  readonly line: string;
  /** Commands that run first. */
  readonly given?: readonly string[];
  readonly needsReplicaSet?: true;
  /** Whether a client sees the effect on this broker. */
  readonly isDone: (broker: BrokerName) => Promise<boolean> | boolean;
  /** The broker on which the effect is expected, if not on both. */
  readonly only?: BrokerName;
  /** The word of the line that is mistyped, and the resulting exit code. */
  readonly typo: readonly [string, number];
  /** The exit code of a second run. Default: 0. */
  readonly again?: number;
  /** What the command does while `b` is stopped. By default, it changes `a` and then fails. */
  readonly withoutB?: 'warns' | 'is refused' | 'succeeds';
}

let bed: ChangeBed;

const refuses = async (broker: BrokerName) => !(await bed.accepts(broker));
const accepts = (options?: Parameters<ChangeBed['accepts']>[1]) => (broker: BrokerName) => bed.accepts(broker, options);
const hasWaiting = (group: string, count: number, topic?: string) => async (broker: BrokerName) =>
  (await bed.waiting(group, broker, topic)) === count;
const letterOn = (brokerName: BrokerName) => bed.client.deadLetters().at('billing', { brokerName, queueId: 0, queueOffset: 0 });
const hasLetter = (state: string | undefined) => async (broker: BrokerName) => {
  const { items } = await bed.client.deadLetters().browse('billing');
  return items.find(({ message }) => message.queue.brokerName === broker)?.state === state;
};
const isExported = (broker: BrokerName) =>
  readdirSync(bed.folder)
    .flatMap((file) => bed.admin.metadata.parse(readFileSync(join(bed.folder, file), 'utf8')).brokers)
    .filter(({ brokerName }) => brokerName === broker).length === 1;

const CLUSTER = 'DefaultCluster';
const PAIR = `-a $controller -c ${CLUSTER} --brokerName pair -b 2`;
const onlyB = { only: 'b', withoutB: 'is refused', typo: ['b', 3] } as const;

const changes: readonly Change[] = [
  { line: `updateBrokerConfig -c ${CLUSTER} -k brokerPermission -v 4`, typo: [CLUSTER, 3], isDone: refuses },
  { line: 'wipeWritePerm -b b', ...onlyB, isDone: refuses },
  { line: 'addWritePerm -b b', given: ['wipeWritePerm -b b'], ...onlyB, isDone: accepts() },
  { line: 'joinBroker -b b', given: ['updateTopic -t parcels -r 1 -w 1 --brokerName a'], ...onlyB, isDone: accepts({ topic: 'parcels' }) },
  { line: 'retireBroker -b b --settle 0s --leaveOut audit,billing', ...onlyB, isDone: refuses },
  { line: `updateTopic -c ${CLUSTER} -t parcels -r 1 -w 1`, typo: [CLUSTER, 3], withoutB: 'warns', isDone: accepts({ topic: 'parcels' }) },
  { line: `updateTopic -c ${CLUSTER} -t orders -r 1 -w 1 -p 4`, typo: [CLUSTER, 3], isDone: refuses },
  { line: 'updateTopicPerm -t orders -p 4', typo: ['orders', 3], isDone: refuses },
  { line: 'updateOrderConf -t orders -m put -v a:1 --moveKeys', typo: ['orders', 0], only: 'b', withoutB: 'succeeds', isDone: refuses },
  { line: 'deleteTopic -t orders --force', typo: ['orders', 3], again: 3, isDone: refuses },
  {
    line: `updateSubGroup -c ${CLUSTER} -g audit -s false`,
    typo: [CLUSTER, 3],
    isDone: (broker) => bed.waiting('audit', broker).then(() => false, isNoPermission),
  },
  {
    line: `updateSubGroup -c ${CLUSTER} -g mail`,
    typo: [CLUSTER, 3],
    withoutB: 'warns',
    isDone: async (broker) => (await bed.admin.groups.configs(bed.addresses[broker])).has('mail'),
  },
  {
    line: 'setConsumeMode -g audit -t orders -m POP',
    typo: ['orders', 1],
    isDone: async (broker) => (await bed.admin.groups.consumeMode('audit', 'orders', bed.addresses[broker])) === 'POP',
  },
  {
    line: 'deleteSubGroup -g billing -r true --force',
    typo: ['billing', 0],
    isDone: async (broker) =>
      (await hasLetter(undefined)(broker)) && !(await bed.admin.groups.configs(bed.addresses[broker])).has('billing'),
  },
  {
    line: 'removeSubscription -g audit -t orders',
    typo: ['audit', 0],
    isDone: async (broker) =>
      (await bed.admin.subscriptions.list({ group: 'audit' })).items.every(({ brokerName }) => brokerName !== broker),
  },
  { line: 'resetOffsetByTime -g billing -t orders -s now-1h', typo: ['billing', 3], isDone: hasWaiting('billing', 1) },
  { line: 'skipAccumulatedMessage -g audit -t orders', typo: ['orders', 3], isDone: hasWaiting('audit', 0) },
  { line: 'cloneGroupOffset -s billing -d audit -t orders', typo: ['billing', 3], isDone: hasWaiting('audit', 0) },
  { line: 'sendMessage -t orders -p order -b b', ...onlyB, isDone: async (broker) => (await bed.waiting('billing', broker)) > 0 },
  { line: 'resendDeadLetter -g billing', typo: ['billing', 3], isDone: hasWaiting('billing', 1, retryTopic('billing')) },
  { line: 'dismissDeadLetter -g billing --all', typo: ['billing', 3], isDone: hasLetter('dismissed') },
  { line: 'moveDeadLetter -g billing -d audit', typo: ['audit', 3], isDone: hasLetter('dismissed') },
  { line: 'restoreDeadLetter -g billing --all', given: ['dlq dismiss billing --all'], typo: ['billing', 3], isDone: hasLetter('pending') },
  { line: `createUser -c ${CLUSTER} -u ann -p secret-of-ann -t Super`, typo: [CLUSTER, 3], again: 1, isDone: accepts({ user: 'ann' }) },
  { line: 'updateUser -u shop -p another-secret', typo: ['shop', 1], isDone: refuses },
  { line: 'deleteUser -u shop', typo: ['shop', 0], isDone: refuses },
  { line: 'createAcl -s User:shop -r Topic:orders -a Pub -d Deny', typo: ['shop', 1], isDone: refuses },
  { line: 'updateAcl -s User:shop -r Topic:* -a Sub -d Allow', typo: ['shop', 1], isDone: refuses },
  {
    line: 'deleteAcl -s User:shop -r Topic:*',
    given: ['createAcl -s User:shop -r Group:audit -a Sub -d Allow'],
    typo: ['*', 0],
    isDone: refuses,
  },
  {
    line: `electMaster ${PAIR}`,
    needsReplicaSet: true,
    ...onlyB,
    typo: ['pair', 1],
    again: 1,
    isDone: async (broker) => (await bed.replicaSet())?.masterAddress === bed.addresses[broker],
  },
  {
    line: `cleanBrokerMetadata -l ${PAIR}`,
    needsReplicaSet: true,
    only: 'b',
    withoutB: 'succeeds',
    typo: ['pair', 1],
    isDone: async () => {
      const { inSyncReplicas = [], notInSyncReplicas = [] } = (await bed.replicaSet()) ?? {};
      return [...inSyncReplicas, ...notInSyncReplicas].map(({ brokerId }) => brokerId).join() === '1';
    },
  },
  {
    line: 'backup --to ~/copy --brokerName b',
    ...onlyB,
    again: 1,
    isDone: async () => existsSync(join(bed.folder, 'copy')) && (await bed.run('checkBackup --from ~/copy')).code === 0,
  },
  { line: `export -c ${CLUSTER} --to ~/first`, typo: [CLUSTER, 3], again: 2, isDone: isExported },
  { line: `import -c ${CLUSTER} --from ~/all`, given: ['export --to ~/all', 'deleteUser -u shop'], typo: [CLUSTER, 3], isDone: accepts() },
];

/** `restore` writes a store, but never talks to a cluster. */
const changingNoCluster = `
  brokerStatus checkBackup clusterList consumeMessage consumerConnection consumerProgress consumerStatus deadLetterList findMessage getAcl
  getBrokerConfig getBrokerEpoch getConsumerConfig getControllerMetaData getNamesrvConfig getSyncStateSet getUser haStatus listAcl listUser
  listSubscriptions printDeadLetter printMsg printMsgByQueue problems producer producerConnection queryMsgById queryMsgByKey queryMsgByOffset
  queryMsgByUniqueKey queryMsgTraceById restore statsAll story tail topicClusterList topicList topicRoute topicStatus`;

const commandOf = ({ line }: Change) => line.slice(0, line.indexOf(' '));

/** @returns what the command has printed to stderr */
async function exitsWith(code: number, line: string): Promise<string> {
  const { stderr, code: actual } = await bed.run(line);
  expect({ line, stderr, code: actual }).toEqual({ line, stderr, code });
  return stderr;
}

/** The command that an operator types after reading the advice. */
function advised(line: string, stderr: string): string {
  const advice = /When it is back, (.*?)\. If/.exec(stderr)?.[1] ?? '';
  const base = advice.includes('another file') ? line.replace('~/first', '~/second') : line;
  return /"rocketmq (.*)"/.exec(advice)?.[1] ?? `${base}${/ --brokerName \w+/.exec(advice)?.[0] ?? ''}`;
}

it('has a row for every command that changes something', () => {
  const commands = Object.values(commandGroups).flatMap((group) => group.map(({ name }) => name));
  expect([...new Set(changes.map(commandOf)), ...changingNoCluster.trim().split(/\s+/)].sort()).toEqual(commands.sort());
});

describe.each(changes.map((change) => [commandOf(change), change] as const))('%s', (_, change) => {
  const { line, given = [], only, isDone, typo, again = 0, withoutB = 'fails' } = change;
  const targets = only === undefined ? brokerNames : [only];
  const done = async () => {
    const names: BrokerName[] = [];
    for (const name of targets) if (await isDone(name)) names.push(name);
    return names;
  };

  beforeEach(async () => {
    bed = new ChangeBed();
    await (change.needsReplicaSet ? bed.startReplicaSet() : bed.start());
    for (const step of given) await exitsWith(0, step);
  });
  afterEach(() => bed.stop());

  it('reports an unknown name without any effect, and keeps its effect when it runs twice', async () => {
    const [word, code] = typo;
    const mistyped = line.replace(/[^ :]+/g, (one) => (one === word ? 'nosuch' : one));
    expect(await exitsWith(code, mistyped)).toContain('nosuch');
    expect(await done()).toEqual([]);
    for (const expected of [0, again]) {
      await exitsWith(expected, line);
      expect(await done()).toEqual(targets);
    }
  });

  it(`${withoutB} while a broker is stopped`, async () => {
    await bed.stopBroker('b');
    const stderr = await exitsWith(withoutB === 'warns' || withoutB === 'succeeds' ? 0 : 1, line);
    // A replica that returns would join its set again.
    if (change.needsReplicaSet) return expect(await isDone('b')).toBe(withoutB === 'succeeds');
    await bed.startBroker('b');
    if (withoutB !== 'succeeds') {
      expect(stderr).toMatch(/broker b is not running.*rocketmq broker remove b --gone/);
      if (only === undefined) expect(await done()).toEqual(['a']);
      await exitsWith(0, advised(line, stderr));
    }
    expect(await done()).toEqual(targets);
  });
});

describe('cloning the offsets of a group', () => {
  beforeEach(async () => {
    bed = new ChangeBed();
    await bed.start();
  });
  afterEach(() => bed.stop());

  it('keeps the offsets of the new group when a broker crashes right afterwards', async () => {
    await exitsWith(0, 'updateSubGroup -g invoicing');
    await exitsWith(0, 'cloneGroupOffset -s billing -d invoicing -t orders');
    await bed.crashBroker('b');
    expect(await bed.admin.offsets.consumerOffset('invoicing', queueOn('b'))).toBe(1);
  });

  it("copies every offset when the broker loses a new group's concurrent commits, as Apache can", async () => {
    const { topics, offsets } = bed.admin;
    await topics.createOrUpdate({ topic: 'refunds', readQueueNums: 4, writeQueueNums: 4 });
    const queues = [0, 1, 2, 3].map((queueId) => ({ ...queueOn('a', 'refunds'), queueId }));
    const producer = bed.client.producer({ group: 'support' });
    await producer.start();
    for (const queue of queues) {
      await producer.send({ topic: 'refunds', body: 'refund' }, { queue });
      await offsets.commit('billing', queue, 1);
    }
    await exitsWith(0, 'updateSubGroup -g invoicing');

    const commit = offsets.commit.bind(offsets);
    let first: Promise<void> | undefined;
    let hasOffset = false;
    const losing = jest.spyOn(Object.getPrototypeOf(offsets) as typeof offsets, 'commit').mockImplementation(async (...args) => {
      await (hasOffset ? commit(...args) : (first ??= commit(...args)));
      hasOffset = true;
    });
    await exitsWith(0, 'cloneGroupOffset -s billing -d invoicing -t refunds').finally(() => losing.mockRestore());
    expect(await Promise.all(queues.map((queue) => offsets.consumerOffset('invoicing', queue)))).toEqual([1, 1, 1, 1]);
  });
});

describe('with a broker that stays away', () => {
  beforeEach(async () => {
    bed = new ChangeBed();
    await bed.start();
    await bed.stopBroker('b');
  });
  afterEach(() => bed.stop());

  it('skips no backlog without a direction, because the reset may be meant to replay that broker', async () => {
    const line = 'resetOffsetByTime -g audit -t orders -s now';
    expect(await exitsWith(1, line)).toContain('may repeat messages at an absent broker, and would skip 1');
    expect(await exitsWith(1, `${line} --direction forward`)).toContain('broker b is not running');
  });

  it('lists what the others have, with a warning', async () => {
    for (const line of [
      'brokers',
      'topics',
      'groups',
      'topic info orders',
      'group info audit',
      'dlq list',
      'listUser',
      'printMsg -t orders',
    ])
      expect([line, await exitsWith(0, line)]).toEqual([line, expect.stringContaining('broker b is not running')]);
  });

  it('resends a dead letter that it has found by its id, but does not take one broker for the whole cluster', async () => {
    await exitsWith(0, `dlq resend billing --id ${(await letterOn('a'))?.message.messageId}`);
    expect(await bed.waiting('billing', 'a', retryTopic('billing'))).toBe(1);
    expect(await exitsWith(0, 'backup --to ~/copy')).toContain('broker b is not running, so the backup covers only a');
  });

  it('needs no -c beside a cluster that is stopped', async () => {
    await exitsWith(0, 'broker remove b --gone');
    await bed.startBroker('b', { brokerName: 'old', brokerClusterName: 'Former' });
    await bed.stopBroker('b');
    for (const line of ['updateTopic -t parcels', 'deleteTopic -t orders --force'])
      expect(await exitsWith(0, line)).toContain('cluster Former is not running');
    expect([await bed.accepts('a', { topic: 'parcels' }), await bed.accepts('a')]).toEqual([true, false]);
  });

  it.each(['deleteUser -u shop', 'deleteAcl -s User:shop'])(
    'reports that a broker has missed "%s" when it is added again',
    async (line) => {
      await exitsWith(0, 'broker remove b --gone');
      await exitsWith(0, line);
      await bed.startBroker('b');
      const advice = /only b has .*"rocketmq (.*)"/.exec(await exitsWith(0, 'broker add b'))?.[1] ?? '';
      await exitsWith(0, advice.replaceAll("'", ''));
      expect(await bed.accepts('b')).toBe(false);
      expect(await exitsWith(0, 'broker add b')).not.toContain('only b');
    },
  );

  it('succeeds again once the broker has been declared gone under its right name', async () => {
    expect(await exitsWith(0, 'broker remove nosuch --gone')).toMatch(/nosuch is unknown.*stopped brokers: b/);
    await exitsWith(1, 'group reset billing orders now');
    await exitsWith(0, 'broker remove b --gone');
    expect(await exitsWith(0, 'broker remove b --gone')).toContain('already removed');
    await exitsWith(0, 'group reset billing orders now');
  });
});
