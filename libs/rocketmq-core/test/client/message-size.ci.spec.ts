import { randomBytes } from 'node:crypto';
import { MIB } from '../../src/base/index.js';
import type { ClientInstance, Producer } from '../../src/client/index.js';
import { Cluster, Inbox } from './cluster.js';

describe('a producer without maxMessageSize, at a broker that accepts 6 MiB', () => {
  let cluster: Cluster;
  let client: ClientInstance;
  let producer: Producer;
  const noise = (sizeMib: number) => ({ topic: 'T', body: randomBytes(sizeMib * MIB) });
  const zeros = (sizeMib: number) => ({ topic: 'T', body: Buffer.alloc(sizeMib * MIB) });
  const refusal = (name: string, text: string) => ({ name, message: expect.stringContaining(text) as string });

  beforeAll(async () => {
    cluster = await Cluster.start(['broker-a'], { maxMessageSize: 6 * MIB, mappedFileSizeCommitLog: 32 * MIB });
    client = await cluster.client();
    await client.admin().topics.createOrUpdate({ topic: 'T', readQueueNums: 1, writeQueueNums: 1 });
    producer = client.producer({ group: 'P', sendMsgTimeoutMs: 30_000, compressLevel: 1 });
    await producer.start();
  });
  afterAll(() => cluster.stop());

  it('delivers whatever that broker accepts after compression', async () => {
    for (const message of [noise(5), zeros(16)]) await producer.send(message);
    const sizes = new Inbox<number>();
    const subscriptions = new Map([['T', '*']]);
    await client.pushConsumer({ group: 'G', subscriptions, orderly: true, onMessage: ({ body }) => sizes.add(body.length) }).start();
    expect(await sizes.until(2)).toEqual([5 * MIB, 16 * MIB]);
  });

  it.each([
    ['the broker refuses', () => noise(7), refusal('SendFailed', "the broker's maxMessageSize of 6291456 bytes")],
    ['fits into no request', () => noise(16), refusal('InvalidInput', "whatever the broker's maxMessageSize is")],
    ['the gRPC gateway would not decompress', () => zeros(17), refusal('InvalidInput', 'maxMessageSize')],
  ])('names the setting for a body that %s', async (_, message, expected) => {
    await expect(producer.send(message())).rejects.toMatchObject(expected);
  });

  it('assumes the default of a broker where its refusal would go unnoticed', async () => {
    const expected = refusal('InvalidInput', 'raise maxMessageSize in the broker and in the producer');
    await expect(producer.sendOneway(noise(5))).rejects.toMatchObject(expected);
    const later = (message: ReturnType<typeof noise>, options = {}) =>
      client.messageCheck({ group: 'P', ...options })(message, undefined, 'ID');
    expect(() => later(zeros(5))).toThrow(expect.objectContaining(refusal('InvalidInput', 'maxMessageSize')) as Error);
    expect([later(zeros(4)), later(noise(5), { maxMessageSize: 6 * MIB })]).toEqual([undefined, undefined]);
  });
});
