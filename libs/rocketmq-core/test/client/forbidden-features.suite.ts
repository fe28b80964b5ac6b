import { bySql, ClientInstance, type Producer } from '../../src/client/index.js';

/** What `rocketmq dev` allows, at a broker that has these features switched off and does not create topics. */
export function forbiddenFeatures(namesrvAddr: () => string): void {
  const topic = 'forbidden';
  const warnings: unknown[] = [];
  let client: ClientInstance;
  let producer: Producer;

  beforeAll(async () => {
    const logger = { log: (level: string, _: string, fields?: object) => void (level === 'warn' && warnings.push(fields)) };
    client = new ClientInstance({ namesrvAddr: namesrvAddr(), enableMsgTrace: true, logger });
    await client.start();
    await client.admin().topics.createOrUpdate({ topic });
    producer = client.producer({ group: 'shop', sendMsgTimeoutMs: 20_000 });
    await producer.start();
  });
  afterAll(() => client.shutdown(1000));

  it('names recallMessageEnable once when a recall is refused', async () => {
    const { recallHandle = '' } = await producer.send({ topic, body: 'x', delaySec: 3600 });
    const message = expect.stringMatching(/forbidden\. Set recallMessageEnable=true in the broker's settings$/);
    await expect(producer.recall(topic, recallHandle)).rejects.toMatchObject({ responseCode: 16, message });
  });

  it('names enablePropertyFilter when an SQL92 selector is refused', async () => {
    const consumer = client.pushConsumer({ group: 'sql', subscriptions: new Map([[topic, bySql('a > 1')]]), onMessage: () => undefined });
    await expect(consumer.start()).rejects.toThrow('enablePropertyFilter=true');
  });

  it('names traceTopicEnable when traces are lost', async () => {
    await producer.send({ topic, body: 'x' });
    await client.shutdown();
    expect(JSON.stringify(warnings)).toContain('traceTopicEnable=true');
  });
}
