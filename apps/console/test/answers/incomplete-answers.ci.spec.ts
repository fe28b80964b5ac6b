// Every command and route that reads meets a denied topic, an oversized result and a silent broker, and has to say what its answer lacks.
import { dlqTopic } from 'rocketmq-core/internal/protocol';
import { eventually } from 'rocketmq-core/internal/testing';
import { inputs, type PartialResult, type Route } from '../../src/api/index.js';
import { commandGroups } from '../../src/cli/commands/command-groups.js';
import type { ApiClient } from '../server/api-client.js';
import { root } from '../server/console-fixture.js';
import { AnswerBed, group, HOUR_MS, support, topic } from './answer-bed.js';

/**
 * - `whole`: the answer has no notice, and at least as many values as without the obstacle.
 * - `notice`: its `problems`, or the `uncounted` kinds of a deletion, name the obstacle.
 * - `assumed`: they say which value is uncertain instead.
 * - `error`: there is no answer, and the error names the obstacle.
 * - `more`: it ends with the cursor of a further page.
 */
type Outcome = 'whole' | 'notice' | 'assumed' | 'error' | 'more';
type Row = readonly [call: string, denied: Outcome, oversized: Outcome, silent: Outcome];

const place = 'topic=orders&brokerName=a&queueId=0&queueOffset=0';

const table: readonly Row[] = [
  ['brokerStatus', 'whole', 'whole', 'notice'],
  ['clusterList', 'whole', 'whole', 'notice'],
  ['consumeMessage -t orders', 'notice', 'notice', 'notice'],
  ['consumerConnection -g billing', 'notice', 'whole', 'notice'],
  ['consumerProgress', 'notice', 'whole', 'notice'],
  ['consumerProgress -g billing', 'notice', 'whole', 'notice'],
  ['consumerStatus -g billing', 'notice', 'whole', 'notice'],
  ['deadLetterList', 'notice', 'whole', 'notice'],
  ['deadLetterList -g billing', 'error', 'whole', 'error'],
  ['findMessage --idOrKey order-7', 'notice', 'notice', 'notice'],
  ['findMessage --idOrKey later', 'notice', 'whole', 'notice'],
  ['getAcl -s User:support', 'whole', 'whole', 'notice'],
  ['getBrokerConfig', 'whole', 'whole', 'notice'],

  ['getConsumerConfig -g billing', 'whole', 'whole', 'notice'],
  ['getNamesrvConfig', 'whole', 'whole', 'whole'],
  ['getUser -u support', 'whole', 'whole', 'notice'],
  ['haStatus', 'whole', 'whole', 'notice'],
  ['listAcl', 'whole', 'whole', 'notice'],
  ['listSubscriptions -g billing', 'notice', 'whole', 'notice'],
  ['listUser', 'whole', 'whole', 'notice'],
  ['printDeadLetter -g billing', 'notice', 'notice', 'notice'],
  ['printMsg -t orders', 'notice', 'whole', 'notice'],
  ['printMsgByQueue -t orders -a a -i 0 -f true', 'notice', 'whole', 'whole'],
  ['problems', 'notice', 'whole', 'notice'],
  ['producer -b <address>', 'whole', 'whole', 'whole'],
  ['producerConnection -g shop -t orders', 'whole', 'whole', 'notice'],
  ['queryMsgById -i <offsetId>', 'notice', 'whole', 'assumed'],
  ['queryMsgByKey -t orders -k order-7', 'notice', 'notice', 'notice'],
  ['queryMsgByOffset -t orders -b a -i 0 -o 0', 'notice', 'whole', 'assumed'],
  ['queryMsgByUniqueKey -t orders -i <id>', 'notice', 'whole', 'notice'],
  ['queryMsgTraceById -i <id>', 'error', 'notice', 'error'],
  ['statsAll -t orders', 'notice', 'whole', 'notice'],
  ['story --idOrKey order-7', 'notice', 'notice', 'notice'],
  ['tail -t orders', 'notice', 'whole', 'notice'],
  ['topicClusterList -t orders', 'whole', 'whole', 'whole'],
  ['topicList', 'whole', 'whole', 'whole'],
  ['topicList -c', 'notice', 'whole', 'notice'],
  ['topicRoute -t orders', 'whole', 'whole', 'whole'],
  ['topicStatus -t orders', 'notice', 'whole', 'notice'],
  ['GET session', 'whole', 'whole', 'whole'],
  ['GET permissions', 'whole', 'whole', 'whole'],
  ['GET overview', 'whole', 'whole', 'notice'],
  ['GET rates', 'whole', 'whole', 'assumed'],
  ['GET settings?address=<address>', 'whole', 'whole', 'whole'],
  ['GET topics', 'whole', 'whole', 'whole'],
  ['GET topic?topic=orders', 'notice', 'whole', 'notice'],
  ['GET topic/pending?topic=orders', 'notice', 'whole', 'error'],
  ['GET topic/producers?topic=orders', 'whole', 'whole', 'notice'],
  ['GET groups', 'assumed', 'whole', 'notice'],
  ['GET group?group=billing', 'notice', 'whole', 'notice'],
  ['GET group/idle-subscriptions?group=billing', 'notice', 'whole', 'notice'],
  ['GET group/lag?group=billing', 'whole', 'whole', 'whole'],
  ['GET group/pending?group=billing', 'notice', 'whole', 'error'],
  ['GET group/reset?group=billing&topic=orders&to=first', 'error', 'whole', 'error'],
  ['GET messages?topic=orders', 'notice', 'more', 'notice'],
  ['GET messages?topic=orders&key=order-7', 'notice', 'more', 'notice'],
  ['GET messages.csv?topic=orders', 'error', 'whole', 'error'],
  ['GET messages/find?idOrKey=order-7', 'notice', 'notice', 'notice'],
  ['GET story?idOrKey=order-7', 'notice', 'notice', 'notice'],
  [`GET message?${place}`, 'error', 'whole', 'whole'],
  [`GET message/track?${place}`, 'error', 'notice', 'notice'],
  ['GET failures', 'notice', 'whole', 'notice'],
  ['GET retries', 'notice', 'whole', 'notice'],
  ['GET dead-letter-groups', 'notice', 'whole', 'notice'],
  ['GET dead-letters?group=billing', 'notice', 'more', 'notice'],
  ['GET dead-letters.csv?group=billing', 'error', 'whole', 'error'],
  ['GET dead-letters/pending?group=billing', 'error', 'whole', 'error'],
  ['GET dead-letters/reasons?group=billing', 'notice', 'notice', 'notice'],
  ['GET resend/target?group=billing', 'error', 'whole', 'error'],
  ['GET resends', 'whole', 'whole', 'whole'],
  ['GET delayed', 'notice', 'notice', 'notice'],
  ['GET transactions', 'notice', 'whole', 'notice'],
  ['GET outbox', 'whole', 'whole', 'whole'],
  ['GET users', 'whole', 'whole', 'notice'],
];

/** These read a file, or need a cluster with controllers. */
const withoutBrokers = 'checkBackup getBrokerEpoch getControllerMetaData getSyncStateSet';
/** These fail unless they reach all their brokers, which changes.ci.spec.ts tests. */
const changes = `
  addWritePerm backup cleanBrokerMetadata cloneGroupOffset createAcl createUser deleteAcl deleteSubGroup deleteTopic deleteUser dismissDeadLetter
  electMaster export import joinBroker moveDeadLetter removeSubscription resendDeadLetter resetOffsetByTime restore restoreDeadLetter retireBroker sendMessage setConsumeMode
  skipAccumulatedMessage updateAcl updateBrokerConfig updateOrderConf updateSubGroup updateTopic updateTopicPerm updateUser wipeWritePerm`;

interface Answer extends PartialResult {
  readonly output: unknown;
  /** The text of the error that took the place of an answer. */
  readonly error?: string;
}

const bed = new AnswerBed();
const sizes = new Map<string, number>();
let api: ApiClient;
let user = root;

const documentsIn = (text: string): unknown[] =>
  text.split(/^(?=[[{])/m).flatMap((part) => (/^[[{]/.test(part) ? [JSON.parse(part) as unknown] : []));
/** Counts the values of an answer. Only the admin client promises `lastSentAt`. */
const sizeOf = (value: unknown): number =>
  typeof value === 'object' && value !== null
    ? Object.entries(value).reduce((sum, [name, part]) => sum + (name === 'lastSentAt' ? 0 : sizeOf(part)), 0)
    : 1;

async function commandAnswer(line: string): Promise<Answer> {
  const { code, stdout, stderr } = await bed.run(`${line} --json`, user);
  const output = documentsIn(stdout);
  const printed = [...output, ...stderr.split('\n').flatMap(documentsIn)] as Partial<PartialResult>[];
  const problems = printed.flatMap((document) => document.problems ?? []);
  return {
    output,
    problems,
    ...(problems.length === 0 && (code !== 0 || /^rocketmq: (?!no results|no problems were found)/m.test(stderr)) && { error: stderr }),
  };
}

async function routeAnswer(path: string): Promise<Answer> {
  const { status, headers, text } = await api.raw(`api/${path}`);
  if (status !== 200) return { output: undefined, problems: [], error: text };
  if (headers['content-type']?.includes('csv')) return { output: text.split('\r\n'), problems: [] };
  const output = JSON.parse(text) as Partial<PartialResult> & {
    brokers?: { brokerName: string; failure?: PartialResult['problems'][0] }[];
  };
  // The overview has the problem of a broker in its row.
  return { output, problems: output.problems ?? output.brokers?.flatMap(({ failure }) => failure ?? []) ?? [] };
}

function answerTo(call: string): Promise<Answer> {
  const filled = call
    .replace('<id>', bed.order.messageId)
    .replace('<offsetId>', bed.order.offsetMessageId)
    .replace('<address>', bed.fixture.cluster.broker('a').address);
  return filled.startsWith('GET ') ? routeAnswer(filled.slice(4)) : commandAnswer(filled);
}

/** @returns the unexpected answer itself if it has none of the outcomes */
async function outcomeOf(call: string, code: string, cause: RegExp): Promise<unknown> {
  const { output, problems, error } = await answerTo(call);
  if (error !== undefined) return cause.test(error) ? 'error' : error;
  if (problems.some((problem) => problem.code === code)) return 'notice';
  if ((output as { uncounted?: unknown[] }).uncounted?.[0] !== undefined) return 'notice';
  if (problems.length > 0) return problems.every((problem) => problem.code === 'assumed') ? 'assumed' : problems;
  if ((output as { next?: string }).next !== undefined) return 'more';
  return sizeOf(output) >= (sizes.get(call) ?? Infinity) ? 'whole' : output;
}

async function expectOutcomes(expectedOf: (row: Row) => Outcome, code: string, cause: RegExp): Promise<void> {
  // Together, the calls wait only once for a silent broker.
  const outcomes = await Promise.all(table.map(async ([call]) => [call, await outcomeOf(call, code, cause)]));
  expect(Object.fromEntries(outcomes)).toEqual(Object.fromEntries(table.map((row) => [row[0], expectedOf(row)])));
}

async function logIn(as: typeof root): Promise<void> {
  [user, api] = [as, await bed.logIn(as)];
}

beforeAll(async () => {
  await bed.start();
  await bed.consume();
  await logIn(root);
});
afterAll(() => bed.stop());

it('has a row for every command and route that reads', () => {
  const commands = Object.values(commandGroups).flatMap((definitions) => definitions.map(({ name }) => name));
  const routes = (Object.keys(inputs) as Route[]).filter((route) => route.startsWith('GET '));
  const covered = new Set(table.map(([call]) => /^(GET )?[^ ?]+/.exec(call)?.[0]));
  expect([...covered, ...`${withoutBrokers} ${changes}`.split(/\s+/)].sort()).toEqual([...commands, ...routes].sort());
});

// Each obstacle stays for the tests that follow it.
it('gives no notice without an obstacle', async () => {
  for (const [call] of table) sizes.set(call, sizeOf((await answerTo(call)).output));
  await expectOutcomes(() => 'whole', 'none', /^$/);
});

it('says what it leaves out for a user who may not read the topic and its group', async () => {
  await logIn(support);
  await expectOutcomes(([, denied]) => denied, 'no-permission', /permission/i);
});

it('says where it cuts off more results than an answer holds', async () => {
  const producer = (await bed.clientOf(root)).producer({ group: 'bulk' });
  await producer.start();
  const send = (count: number, message: { topic: string; keys?: string[]; delayMs?: number }) =>
    Promise.all(Array.from({ length: count }, () => producer.send({ ...message, body: 'more' })));
  await send(130, { topic, keys: ['order-7'] });
  await send(1001, { topic: dlqTopic(group) });
  // The overview shows the reason of the newest dead letter.
  await bed.producer.send({ topic, body: 'order', keys: ['order-7'] });
  await send(501, { topic, delayMs: HOUR_MS });
  await send(65, { topic: 'RMQ_SYS_TRACE_TOPIC', keys: [bed.order.messageId] });
  await eventually(async () => (await bed.admin.groups.lag(group, topic)) === 0);
  await logIn(root);
  await expectOutcomes(([, , oversized]) => oversized, 'truncated', /limit/);
});

it('names a broker that is silent', async () => {
  await logIn(root);
  const silentAddress = await bed.addSilentBroker();
  await bed.fixture.clock.advance(120_000);
  await bed.fixture.until(
    () => api.call('GET rates'),
    ({ problems }) => problems !== undefined,
  );
  await expectOutcomes(([, , , silent]) => silent, 'broker-unreachable', new RegExp(silentAddress));
});
