import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  DeleteTopicInBroker,
  InvokeBrokerToResetOffset,
  QueryConsumerOffset,
  ResponseCode,
  UpdateConsumerOffset,
} from '../../src/protocol/index.js';
import { PullFlag } from '../../src/broker/pulling/pull-admission.js';
import { PLAIN_PULL } from '../../testing/pull-fields.js';
import { BrokerFixture, subscriptionTo, type TestClient } from '../broker/broker-fixture.js';
import { Cluster, Inbox } from './cluster.js';

const names = (prefix: string, count: number) => Array.from({ length: count }, (_, n) => `${prefix}${n}`);

let folder: string;
beforeEach(() => void (folder = mkdtempSync(join(tmpdir(), 'rocketmq-stale-'))));
afterEach(() => rmSync(folder, { recursive: true }));

describe('an offset that a consumer has kept from messages that are gone', () => {
  let fixture: BrokerFixture;
  let consumer: TestClient;
  let admin: TestClient;

  const send = async (count: number) => {
    for (const body of names('m', count)) await admin.send('T', body);
  };
  const commit = (client: TestClient, commitOffset: number) =>
    client.call(UpdateConsumerOffset, { consumerGroup: 'G', topic: 'T', queueId: 0, commitOffset });
  const pullWithCommit = (offset: number, client = consumer) =>
    client.pull('T', offset, { sysFlag: PLAIN_PULL.sysFlag | PullFlag.COMMIT_OFFSET, commitOffset: offset });
  const movedTo = (nextBeginOffset: number) => ({ code: ResponseCode.PULL_OFFSET_MOVED, header: { nextBeginOffset } });

  beforeEach(async () => {
    fixture = new BrokerFixture();
    await fixture.start();
    [consumer, admin] = [fixture.client('consumer'), fixture.client('admin')];
    await send(5);
    await consumer.subscribe('G', subscriptionTo('T'));
  });
  afterEach(() => fixture.close());

  it('leads from beyond the end to the committed offset, which the consumer cannot overwrite with it', async () => {
    await commit(consumer, 2);
    await commit(consumer, 9);
    expect(await pullWithCommit(9)).toMatchObject(movedTo(2));
  });

  it('leads to the start of the queue when the committed offset is missing or beyond the end too', async () => {
    expect(await consumer.pull('T', 9)).toMatchObject(movedTo(0));
    await commit(admin, 9);
    expect(await consumer.pull('T', 9)).toMatchObject(movedTo(0));
  });

  it('does not come from a reset to one beyond the end', async () => {
    await admin.call(InvokeBrokerToResetOffset, { topic: 'T', group: 'G', timestamp: 0, isForce: true, queueId: 0, offset: 6 });
    expect(await consumer.pull('T', 0)).toMatchObject(movedTo(5));
  });

  it('is set to 0 in a pull that waits while the topic is deleted', async () => {
    const held = consumer.pull('T', 5, { sysFlag: PLAIN_PULL.sysFlag | PullFlag.SUSPEND, suspendTimeoutMillis: 60_000 });
    await consumer.pull('T', 4);
    await admin.call(DeleteTopicInBroker, { topic: 'T' });
    expect(await held).toMatchObject(movedTo(0));
    expect(await consumer.pull('T', 0)).toMatchObject({ code: ResponseCode.TOPIC_NOT_EXIST });
  });

  it('is set to 0 for each member, even when the next topic of that name has grown beyond it', async () => {
    const other = fixture.client('other');
    await other.subscribe('G', subscriptionTo('T'));
    await consumer.pull('T', 0);
    await admin.call(DeleteTopicInBroker, { topic: 'T' });
    await send(8);
    await commit(consumer, 5);
    for (const member of [consumer, other]) {
      expect(await pullWithCommit(5, member)).toMatchObject(movedTo(0));
      expect(await member.pull('T', 0)).toMatchObject({ code: ResponseCode.SUCCESS });
      expect(await member.pull('T', 5)).toMatchObject({ code: ResponseCode.SUCCESS });
    }
  });

  describe('from a topic that was made again while the consumer had no connection', () => {
    let returned: TestClient;
    beforeEach(async () => {
      await admin.call(DeleteTopicInBroker, { topic: 'T' });
      await send(8);
      await fixture.stop();
      await fixture.start();
      returned = fixture.client('returned');
    });

    it('is set to 0, also when it was committed before the first heartbeat', async () => {
      await commit(returned, 5);
      await returned.subscribe('G', subscriptionTo('T'));
      expect(await pullWithCommit(5, returned)).toMatchObject(movedTo(0));
      await returned.pull('T', 0);
      expect(await returned.pull('T', 5)).toMatchObject({ code: ResponseCode.SUCCESS });
    });

    it.each([
      ['a pull', () => returned.pull('T', 5)],
      ['a pull with a commit', () => pullWithCommit(5, returned)],
    ])('is set to 0 after %s has overtaken the first heartbeat', async (_, pull) => {
      expect(await pull()).toMatchObject({ code: ResponseCode.SUCCESS });
      await pull();
      await returned.subscribe('G', subscriptionTo('T'));
      expect(await pullWithCommit(8, returned)).toMatchObject(movedTo(0));
    });

    it('is kept if the consumer has read up to it before its first heartbeat', async () => {
      await returned.pull('T', 0);
      await pullWithCommit(5, returned);
      await returned.subscribe('G', subscriptionTo('T'));
      expect(await pullWithCommit(8, returned)).toMatchObject({ code: ResponseCode.PULL_NOT_FOUND });
    });

    it('leads to the offset that others have committed in the new topic', async () => {
      await commit(admin, 3);
      await returned.subscribe('G', subscriptionTo('T'));
      expect(await pullWithCommit(5, returned)).toMatchObject(movedTo(3));
    });

    it('is not mistaken for the start of a new group at the end', async () => {
      await returned.subscribe('G', subscriptionTo('T'));
      await returned.call(QueryConsumerOffset, { consumerGroup: 'G', topic: 'T', queueId: 0, setZeroIfNotFound: false });
      expect(await pullWithCommit(8, returned)).toMatchObject({ code: ResponseCode.PULL_NOT_FOUND });
    });
  });

  it('leads to the committed offset after a backup was restored, even when the queue has grown beyond it', async () => {
    const backup = join(folder, 'backup');
    await commit(consumer, 4);
    await fixture.stop();
    cpSync(fixture.root, backup, { recursive: true });
    await fixture.start();
    await send(3);
    await fixture.stop();
    rmSync(fixture.root, { recursive: true });
    cpSync(backup, fixture.root, { recursive: true });
    await fixture.start();
    await send(6);
    await consumer.subscribe('G', subscriptionTo('T'));
    await commit(consumer, 8);
    expect(await pullWithCommit(8)).toMatchObject(movedTo(4));
    await consumer.pull('T', 4);
    expect(await pullWithCommit(8)).toMatchObject({ code: ResponseCode.SUCCESS });
  });
});

describe('a consumer that runs while its topic is deleted and made again', () => {
  let cluster: Cluster;
  beforeEach(async () => void (cluster = await Cluster.start()));
  afterEach(() => cluster.stop());

  async function setUp() {
    const client = await cluster.client();
    const { topics } = client.admin();
    const producer = client.producer({ group: 'P' });
    await producer.start();
    const make = async (bodies: readonly string[]) => {
      await topics.createOrUpdate({ topic: 'T', readQueueNums: 1, writeQueueNums: 1 });
      for (const body of bodies) await producer.send({ topic: 'T', body });
    };
    await make(names('old', 5));
    return { client, producer, makeAgain: () => topics.delete('T', 'all', { force: true }).then(() => make(names('new', 8))) };
  }

  it.each(['CLUSTERING', 'BROADCASTING'] as const)('gets every new message with %s', async (messageModel) => {
    const { client, makeAgain } = await setUp();
    const inbox = new Inbox<string>();
    const onMessage = ({ body }: { body: Buffer }) => inbox.add(body.toString());
    const start = { consumeFromWhere: 'CONSUME_FROM_FIRST_OFFSET', localOffsetStoreDir: folder } as const;
    await client.pushConsumer({ group: 'G', subscriptions: new Map([['T', '*']]), messageModel, ...start, onMessage }).start();
    await inbox.until(5);
    await makeAgain();
    expect((await inbox.until(13)).slice(5).sort()).toEqual(names('new', 8));
  });

  it('gets every new message once when it broadcasts and was stopped meanwhile', async () => {
    const { client, producer, makeAgain } = await setUp();
    const consumeUpTo = async (last: string) => {
      const inbox = new Inbox<string>();
      const consumer = client.pushConsumer({
        group: 'G',
        subscriptions: new Map([['T', '*']]),
        messageModel: 'BROADCASTING',
        consumeFromWhere: 'CONSUME_FROM_FIRST_OFFSET',
        localOffsetStoreDir: folder,
        onMessage: ({ body }) => inbox.add(body.toString()),
      });
      await consumer.start();
      while (!inbox.items.includes(last)) await inbox.until(inbox.items.length + 1);
      await consumer.shutdown();
      return inbox.items.sort();
    };
    await consumeUpTo('old4');
    await makeAgain();
    expect(await consumeUpTo('new7')).toEqual(names('new', 8));
    await producer.send({ topic: 'T', body: 'later' });
    expect(await consumeUpTo('later')).toEqual(['later']);
  });

  it('gets every new message when it polls', async () => {
    const { client, makeAgain } = await setUp();
    const consumer = client.litePullConsumer({ group: 'G', consumeFromWhere: 'CONSUME_FROM_FIRST_OFFSET' });
    await consumer.subscribe('T', '*');
    await consumer.start();
    const bodies = (await consumer.poll(10_000)).map(({ body }) => body.toString());
    await makeAgain();
    while (!bodies.includes('new7')) bodies.push(...(await consumer.poll(10_000)).map(({ body }) => body.toString()));
    expect(bodies.filter((body) => body.startsWith('new'))).toEqual(names('new', 8));
  });
});
