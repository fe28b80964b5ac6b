import { inspect } from 'node:util';
import { RequestRejected } from '../../src/base/index.js';
import { ClientInstance, isNoPermission } from '../../src/client/index.js';
import { commandByCode, ResponseCode, SIGNATURE, signatureOf } from '../../src/protocol/index.js';
import { eventually } from '../../testing/eventually.js';
import { ScriptedBroker } from './scripted-broker.js';
import { itInLongSet } from '../kit/sizes.js';

describe('a client with credentials', () => {
  let broker: ScriptedBroker;
  let client: ClientInstance;
  let secretKey: string;
  /** The fields of each request, with its name and whether its signature is right. */
  let received: { name: string; isSigned: boolean; fields: Record<string, string> }[];

  beforeEach(async () => {
    broker = await ScriptedBroker.start();
    secretKey = 'secret-1';
    received = [];
    broker.check = ({ ext, body, frame }) => {
      const isSigned = ext.get(SIGNATURE) === signatureOf(ext, body === undefined ? [] : [body], secretKey);
      received.push({ name: commandByCode(frame.code)?.name ?? '', isSigned, fields: Object.fromEntries(ext) });
    };
    client = new ClientInstance({
      namesrvAddr: broker.namesrvAddr,
      credentials: () => ({ accessKey: 'shop', secretKey, securityToken: 'token' }),
    });
    await client.start();
  });
  afterEach(async () => {
    await client.shutdown(100);
    await broker.stop();
  });

  it('signs every request, to brokers and name servers, with and without an answer', async () => {
    const producer = client.producer({ group: 'P' });
    const consumer = client.pushConsumer({ group: 'C', subscriptions: new Map([['T', '*']]), onMessage: () => undefined });
    await producer.start();
    await consumer.start();
    await producer.send({ topic: 'T', body: 'ü'.repeat(10_000) });
    await producer.sendOneway({ topic: 'T', body: 'x' });
    const expected = ['GET_ROUTEINFO_BY_TOPIC', 'HEART_BEAT', 'PULL_MESSAGE', 'SEND_MESSAGE_V2'];
    await eventually(() => expected.every((name) => received.some((request) => request.name === name)));
    await client.shutdown();
    expect(received.filter(({ isSigned }) => !isSigned)).toEqual([]);
    expect(received[0]?.fields).toMatchObject({ AccessKey: 'shop', SecurityToken: 'token' });
  });

  it('sends half of a surrogate pair as the character that it signs', async () => {
    const producer = client.producer({ group: 'P' });
    await producer.start();
    for (const body of ['x', 'x'.repeat(4000)]) await producer.send({ topic: 'T', body, properties: { preview: 'thanks 😀'.slice(0, 8) } });
    const sent = { isSigned: true, fields: { i: expect.stringContaining('thanks \uFFFD') as unknown } };
    expect(received.filter(({ name }) => name === 'SEND_MESSAGE_V2')).toMatchObject([sent, sent]);
  });

  it('starts a new group at the end of a queue also where it may not ask for the end', async () => {
    broker.check = ({ frame }) => {
      if (commandByCode(frame.code)?.name === 'GET_MAX_OFFSET') throw new RequestRejected(ResponseCode.NO_PERMISSION, 'no');
    };
    broker.hasOffset = false;
    const pulled: (number | undefined)[] = [];
    const hold = broker.pull;
    const moved = {
      code: ResponseCode.PULL_OFFSET_MOVED,
      header: { nextBeginOffset: 3, minOffset: 3, maxOffset: 9, suggestWhichBrokerId: 0 },
    };
    broker.pull = (request) => {
      if (request.header.queueOffset === 0) return moved;
      pulled.push(request.header.queueOffset);
      return hold(request);
    };
    const options = { group: 'C', subscriptions: new Map([['T', '*']]), onMessage: () => undefined };
    await client.pushConsumer({ ...options, consumeFromWhere: 'CONSUME_FROM_LAST_OFFSET' }).start();
    await eventually(() => pulled.length > 0);
    expect(pulled).toEqual([9]);
  });

  it('names its namespaceV2 in every request, under the signature', async () => {
    const credentials = { accessKey: 'shop', secretKey };
    const named = new ClientInstance({ namesrvAddr: broker.namesrvAddr, credentials, namespaceV2: 'instance-1' });
    await named.start();
    const producer = named.producer({ group: 'P' });
    await producer.start();
    await producer.send({ topic: 'T', body: 'x' });
    await named.shutdown();
    expect(received.map(({ name }) => name)).toEqual(expect.arrayContaining(['GET_ROUTEINFO_BY_TOPIC', 'SEND_MESSAGE_V2']));
    expect(received).toMatchObject(received.map(() => ({ isSigned: true, fields: { ns: 'instance-1', nsd: 'true' } })));
  });

  it('uses the keys of now', async () => {
    const producer = client.producer({ group: 'P' });
    await producer.start();
    await producer.send({ topic: 'T', body: 'x' });
    secretKey = 'secret-2';
    await producer.send({ topic: 'T', body: 'x' });
    expect(received.every(({ isSigned }) => isSigned)).toBe(true);
  });

  itInLongSet('shows neither keys nor signatures when it is printed, also while it waits for an answer', async () => {
    const consumer = client.pushConsumer({ group: 'C', subscriptions: new Map([['T', '*']]), onMessage: () => undefined });
    await consumer.start();
    await eventually(() => received.some(({ name }) => name === 'PULL_MESSAGE'));
    const printed = inspect(client, { depth: Infinity, maxStringLength: Infinity, maxArrayLength: Infinity });
    expect(printed).toContain(client.clientId);
    for (const { fields } of received) expect(printed).not.toContain(fields[SIGNATURE]);
    expect(printed).not.toContain(secretKey);
  });

  it('asks the brokers whether they accept the keys', async () => {
    await expect(client.checkAccess()).resolves.toBeUndefined();
    broker.check = ({ frame }) => {
      if (commandByCode(frame.code)?.name === 'HEART_BEAT')
        throw new RequestRejected(ResponseCode.NO_PERMISSION, 'check signature failed.');
    };
    const refusal: unknown = await client.checkAccess().catch((error: unknown) => error);
    expect(isNoPermission(refusal)).toBe(true);
    expect(refusal).toMatchObject({ responseCode: 16, address: broker.namesrvAddr, remark: 'check signature failed.' });
  });

  it('does not take a broker that does not answer for one that refuses it', async () => {
    broker.unanswered.add('HEART_BEAT');
    const impatient = new ClientInstance({ namesrvAddr: broker.namesrvAddr, mqClientApiTimeoutMs: 300 });
    await impatient.start();
    await expect(impatient.checkAccess()).resolves.toBeUndefined();
    expect(broker.requests).toContain('HEART_BEAT');
    await impatient.shutdown(100);
  });

  it.each([
    ['accepts', 'a user who may not see the topic of the check', ['GET_ROUTEINFO_BY_TOPIC']],
    ['refuses', 'a wrong key', ['GET_ROUTEINFO_BY_TOPIC', 'HEART_BEAT']],
  ])('%s, at a proxy that checks permissions, %s', async (answer, _who, refused) => {
    broker.check = ({ frame }) => {
      if (refused.includes(commandByCode(frame.code)?.name ?? '')) throw new RequestRejected(ResponseCode.NO_PERMISSION, 'no');
    };
    const refusal: unknown = await client.checkAccess().catch((error: unknown) => error);
    expect(isNoPermission(refusal)).toBe(answer === 'refuses');
  });

  it('names a producer group to a proxy that refuses an empty heartbeat', async () => {
    broker.check = ({ frame }) => {
      if (commandByCode(frame.code)?.name === 'GET_ROUTEINFO_BY_TOPIC') throw new RequestRejected(ResponseCode.NO_PERMISSION, 'no');
      if (frame.body?.includes('groupName') !== true)
        throw new RequestRejected(ResponseCode.NO_PERMISSION, 'authorization context is empty.');
    };
    await expect(client.checkAccess()).resolves.toBeUndefined();
  });
});
