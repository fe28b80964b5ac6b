import type { ReceivedMessage } from '../../src/client/index.js';
import { eventually } from '../../testing/eventually.js';
import { withoutTimer } from '../kit/java-cluster.js';
import { JavaDriver } from '../kit/java-driver.js';
import { JavaTools } from '../kit/java-tools.js';
import { apacheServers, type Cluster, type ClusterKind, servers } from './clusters.js';
import { createTopic, OurClient } from './our-clients.js';

const namespace = 'dev';
const conf = { traceTopicEnable: true, messageDelayLevel: '1s 1s 1s 1s' };
/** Otherwise a new Java consumer finds its retry topic only after 20 seconds. */
const quickRebalance = ['-Drocketmq.client.rebalance.waitInterval=1000'];
const keyOf = ({ keys }: ReceivedMessage) => keys[0];

const [ourServer, apacheServer] = [servers, apacheServers].map(([first]) => first as ClusterKind) as [ClusterKind, ClusterKind];

describe('beside Java clients of 5.5.1', () => {
  let cluster: Cluster;
  /** Starts while the other tests run. */
  let apache: Promise<Cluster>;
  let java: JavaDriver;
  let tools: JavaTools;
  let ours: OurClient;

  beforeAll(async () => {
    apache = apacheServer.start({ conf: { ...conf, ...withoutTimer } });
    apache.catch(() => undefined);
    cluster = await ourServer.start({ conf });
    [java, tools, ours] = await Promise.all([
      JavaDriver.start('5.5.1', cluster.nameServers, quickRebalance),
      JavaTools.start('5.5.1', cluster.nameServers),
      OurClient.start({ namesrvAddr: cluster.nameServers, namespace }),
      createTopic(cluster.nameServers, 'dev%T'),
    ]);
  }, 240_000);
  afterAll(async () => {
    await Promise.all([java.stop(), tools.stop(), ours.stop(), (await apache).stop()]);
    await cluster.stop();
  }, 240_000);

  it('our consumer gets, retries and gives up what a Java producer of its namespace sends', async () => {
    await java.producer({ name: 'p', namespace });
    const { received } = await ours.consumer({
      group: 'G',
      topic: 'T',
      maxReconsumeTimes: 1,
      refuse: (message) => message.reconsumeTimes === 0 || keyOf(message) === 'to-us-1',
    });
    const { failures } = await java.send({ name: 'p', topic: 'T', prefix: 'to-us', count: 2 });
    expect(failures).toEqual([]);
    await ours.until('both are delivered twice', () => received.length === 4);
    expect(received.map(({ topic }) => topic)).toEqual(['T', 'T', 'T', 'T']);
    const letters = ours.instance.deadLetters();
    await eventually(
      'a dead letter',
      () => letters.list(['G']),
      ([row]) => row?.messages === 1,
    );
    expect((await letters.peek('G')).letters).toMatchObject([{ originTopic: 'T', message: { keys: ['to-us-1'] } }]);
  });

  it('a Java consumer gets, retries and gives up what our producer of its namespace sends', async () => {
    await java.consumer({
      name: 'c',
      group: 'J',
      topic: 'T',
      expression: 'mine',
      namespace,
      failTimes: 2,
      delayLevel: 1,
      maxReconsumeTimes: 1,
    });
    const producer = ours.instance.producer({ group: 'P' });
    await producer.start();
    const { messageId } = await producer.send({ topic: 'T', tags: 'mine', keys: 'to-java', body: 'x' });
    await java.until('delivered twice', () => java.received('c').length >= 2);
    expect(java.received('c')).toMatchObject([{ topic: 'T' }, { topic: 'T' }]);
    const letters = ours.instance.deadLetters();
    await eventually(
      'a dead letter',
      () => letters.list(['J']),
      ([row]) => row?.messages === 1,
    );
    expect((await letters.peek('J')).letters).toMatchObject([{ originTopic: 'T', message: { messageId } }]);
  });

  it.each([ourServer, apacheServer])('mqadmin shows the way of a message that our client has traced on $title', async ({ isOurs }) => {
    const { nameServers } = isOurs ? cluster : await apache;
    if (!isOurs) await createTopic(nameServers, 'dev%T');
    const tracing = await OurClient.start({ namesrvAddr: nameServers, namespace, enableMsgTrace: true });
    const producer = tracing.instance.producer({ group: 'PT' });
    await producer.start();
    const { messageId } = await producer.send({ topic: 'T', tags: 'traced', keys: 'traced', body: 'x' });
    const { received } = await tracing.consumer({
      group: 'GT',
      topic: 'T',
      expression: 'traced',
      refuse: ({ reconsumeTimes }) => reconsumeTimes === 0,
    });
    await tracing.until('delivered twice', () => received.length === 2);
    await tracing.stop();
    const printed = await eventually(
      'the trace in the index',
      () => tools.run('queryMsgTraceById', '-n', nameServers, '-i', messageId),
      (text) => text.includes('success') && text.includes('failed'),
    );
    const rows = printed.split('\n').flatMap((line) => /^(Pub|Sub) +(\S+) .* (\S+) *$/.exec(line)?.slice(1).join(' ') ?? []);
    expect(rows.toSorted()).toEqual(['Pub PT success', 'Sub GT failed', 'Sub GT success']);
  });
});
