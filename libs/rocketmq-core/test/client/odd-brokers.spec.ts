import { ClientInstance } from '../../src/client/index.js';
import {
  decodeConsumerRunningInfo,
  GetConsumerRunningInfo,
  GetMaxOffset,
  NotifyConsumerIdsChanged,
  ResponseCode,
} from '../../src/protocol/index.js';
import { eventually } from '../../testing/index.js';
import { ScriptedBroker } from './scripted-broker.js';
import { OutageLog } from '../kit/outage-log.js';

describe('client of a scripted broker', () => {
  let broker: ScriptedBroker;
  let client: ClientInstance;

  beforeEach(async () => {
    broker = await ScriptedBroker.start();
    client = new ClientInstance({ namesrvAddr: broker.namesrvAddr, logger: new OutageLog() });
    await client.start();
  });
  afterEach(async () => {
    await client.shutdown(100);
    await broker.stop();
  });

  async function produce() {
    const producer = client.producer({ group: 'P' });
    await producer.start();
    return producer;
  }

  async function consume() {
    const consumer = client.pushConsumer({ group: 'G', subscriptions: new Map([['T', 'A']]), onMessage: () => undefined });
    await consumer.start();
    await eventually(() => broker.requests.includes('PULL_MESSAGE'));
    return consumer;
  }

  it('asks a broker for the members of its group only when the broker knows it', async () => {
    broker.hasTopic = false;
    let answer: () => void = () => undefined;
    broker.heartbeatGate = new Promise<void>((resolve) => (answer = resolve));
    const consuming = consume();
    await eventually(() => broker.requests.includes('GET_ROUTEINFO_BY_TOPIC'));
    broker.hasTopic = true;
    await eventually(() => broker.requests.includes('HEART_BEAT'));
    // What was sent with the heartbeat has arrived when this is answered.
    await (await produce()).send({ topic: 'T', body: 'x' });
    expect(broker.requests).not.toContain('GET_CONSUMER_LIST_BY_GROUP');
    answer();
    await consuming;
  });

  const failureOf = (send: Promise<unknown>) =>
    send.then(
      () => 'it did not fail',
      (error: unknown) => error,
    );

  it('does not know what became of a message when the answer does not come', async () => {
    broker.send = () => new Promise(() => undefined);
    const producer = await produce();
    const error = await failureOf(producer.send({ topic: 'T', body: 'x' }, { timeoutMs: 1500 }));
    expect(error).toMatchObject({
      name: 'SendFailed',
      reason: 'timeout',
      outcome: 'unknown',
      retrySafe: false,
      attempts: 1,
      brokerName: 'b',
    });
  });

  it('does not know what became of a message when the connection breaks before the answer', async () => {
    broker.send = ({ peer }) => {
      peer.close('the broker dies');
      return new Promise(() => undefined);
    };
    const producer = await produce();
    const error = await failureOf(producer.send({ topic: 'T', body: 'x' }));
    expect(error).toMatchObject({ reason: 'connection', outcome: 'unknown', retrySafe: false, attempts: 3 });
  });

  it("does not wait for a broker when Apache's proxy knows no route of the topic itself", async () => {
    broker.send = () => ({ code: ResponseCode.TOPIC_NOT_EXIST, remark: 'No topic route info in name server for the topic: T' });
    const patient = client.producer({ group: 'patient', waitForBrokerMs: 600_000 });
    await patient.start();
    expect(await failureOf(patient.send({ topic: 'T', body: 'x' }))).toMatchObject({ responseCode: ResponseCode.TOPIC_NOT_EXIST });
  });

  it.each([
    ['connect to 10.0.0.1:10911 failed', 'failed', ResponseCode.SYSTEM_ERROR],
    ['cannot find broker b', 'failed', ResponseCode.SYSTEM_ERROR],
    ['send request to <10.0.0.1:10911> failed', 'unknown', ResponseCode.SYSTEM_ERROR],
    ['wait response on the channel <10.0.0.1:10911> timeout, 3000(ms)', 'unknown', ResponseCode.SYSTEM_ERROR],
    ['No topic route info in name server for the topic: b\nSee the FAQ for further details.', 'failed', ResponseCode.TOPIC_NOT_EXIST],
    [' request type 310 not supported', 'failed', ResponseCode.REQUEST_CODE_NOT_SUPPORTED],
  ])("waits for a broker of which Apache's proxy says: %s", async (remark, outcome, code) => {
    const store = broker.send;
    let refusals = Infinity;
    broker.send = (request) => ((refusals -= 1) >= 0 ? { code, remark } : store(request));
    const message = { topic: 'T', body: 'x' };
    expect(await failureOf((await produce()).send(message))).toMatchObject({
      outcome,
      message: expect.stringContaining('waitForBrokerMs'),
    });
    refusals = 8;
    const patient = client.producer({ group: 'patient', waitForBrokerMs: 60_000 });
    await patient.start();
    expect(await patient.send(message)).toMatchObject({ status: 'SEND_OK' });
  });

  it("waits while Apache's proxy has forgotten the type of a topic, but only with waitForBrokerMs or if nobody would see the failure", async () => {
    const store = broker.send;
    const remark = 'TopicMessageType validate failed, the expected type is UNSPECIFIED, but actual type is NORMAL';
    let refusals = 8;
    broker.send = (request) => ((refusals -= 1) >= 0 ? { code: ResponseCode.MESSAGE_ILLEGAL, remark } : store(request));
    const message = { topic: 'T', body: 'x' };
    const plain = await produce();
    expect(await failureOf(plain.send(message))).toMatchObject({ reason: 'refused', attempts: 1 });
    const patient = client.producer({ group: 'patient', waitForBrokerMs: 60_000 });
    await patient.start();
    expect(await patient.send(message)).toMatchObject({ status: 'SEND_OK' });
    refusals = 2;
    const patience = { waitMs: 60_000, isObserved: () => false };
    expect(await plain.send(message, { patience })).toMatchObject({ status: 'SEND_OK' });
  });

  it('does not know what became of a message when the caller gives up', async () => {
    const controller = new AbortController();
    broker.send = () => {
      controller.abort();
      return new Promise(() => undefined);
    };
    const producer = await produce();
    const error = await failureOf(producer.send({ topic: 'T', body: 'x' }, { signal: controller.signal }));
    expect(error).toMatchObject({ reason: 'aborted', outcome: 'unknown' });
  });

  it('begins nothing for a caller that has given up before', async () => {
    const producer = await produce();
    const error = await failureOf(producer.send({ topic: 'T', body: 'x' }, { signal: AbortSignal.abort() }));
    expect(error).toMatchObject({ reason: 'aborted', outcome: 'failed' });
    expect(broker.requests).not.toContain('SEND_MESSAGE_V2');
  });

  it('tries again with the same id until the broker is ready', async () => {
    const codes = [ResponseCode.SYSTEM_BUSY, ResponseCode.SERVICE_NOT_AVAILABLE];
    const properties: (string | undefined)[] = [];
    broker.send = ({ header }) => {
      properties.push(header.properties);
      const code = codes.shift();
      return code === undefined ? { code: 0, header: { msgId: 'O', queueId: 0, queueOffset: 5 } } : { code, remark: 'busy' };
    };
    const producer = await produce();
    expect(await producer.send({ topic: 'T', body: 'x' })).toMatchObject({ status: 'SEND_OK', queueOffset: 5 });
    expect([properties.length, new Set(properties).size]).toEqual([3, 1]);
  });

  it('takes an answer without region for one of the default region, as Java does', async () => {
    const producer = await produce();
    expect(await producer.send({ topic: 'T', body: 'x' })).toMatchObject({ regionId: 'DefaultRegion', offsetMessageId: 'O' });
  });

  it('shares the queues again when the broker says that members changed', async () => {
    await consume();
    const asked = () => broker.requests.filter((name) => name === 'GET_CONSUMER_LIST_BY_GROUP').length;
    const before = asked();
    await broker.ask(NotifyConsumerIdsChanged, { consumerGroup: 'G' });
    await eventually(() => asked() > before);
  });

  it('tells an administrator how its consumer is', async () => {
    const consumer = await consume();
    const answer = await broker.ask(GetConsumerRunningInfo, { consumerGroup: 'G', clientId: client.clientId });
    const info = decodeConsumerRunningInfo(answer.body);
    expect(info.properties.get('PROP_CONSUME_TYPE')).toBe('CONSUME_PASSIVELY');
    expect(info.properties.get('PROP_NAMESERVER_ADDR')).toBe(`${broker.namesrvAddr};`);
    expect(info.subscriptionSet.map(({ topic, subString }) => `${topic} ${subString}`)).toEqual(['T A', '%RETRY%G *']);
    expect(info.mqTable).toMatchObject([
      [
        { topic: 'T', brokerName: 'b', queueId: 0 },
        { cachedMsgCount: 0, commitOffset: 7 },
      ],
    ]);
    expect((await broker.ask(GetConsumerRunningInfo, { consumerGroup: 'other', clientId: client.clientId })).code).toBe(1);
    await consumer.shutdown();
  });

  it('answers what it does not know with "not supported"', async () => {
    await consume();
    const answer = await broker.ask(GetMaxOffset, { topic: 'T', queueId: 0 });
    expect(answer.code).toBe(ResponseCode.REQUEST_CODE_NOT_SUPPORTED);
  });

  it('introduces itself again when the connection was lost', async () => {
    await consume();
    const beats = () => broker.requests.filter((name) => name === 'HEART_BEAT').length;
    const before = beats();
    for (const peer of broker.server.peers) peer.close('a switch was restarted');
    await eventually(() => beats() > before);
  });

  it('gives up a held pull, commits and says goodbye when it is shut down', async () => {
    const consumer = await consume();
    await consumer.shutdown();
    expect(broker.requests.slice(-2)).toEqual(['UPDATE_CONSUMER_OFFSET', 'UNREGISTER_CLIENT']);
  });
});
