import { inspect } from 'node:util';
import { deflateSync } from 'node:zlib';
import { storedMessage, type StoredMessageOptions } from '../../testing/stored-message.js';
import type { ReceivedMessage } from './message-types.js';
import * as own from './received-message.js';

const { attemptOf, receivedMessage } = own;
const queue = { topic: 'T', brokerName: 'b', queueId: 0 };
const receive = (options: StoredMessageOptions, localFailures = 0) =>
  receivedMessage({ message: storedMessage(options), bounds: { minOffset: 1, maxOffset: 9 }, localFailures }, queue);

describe('receivedMessage', () => {
  it('shows where a message is from and where it is', () => {
    const received = receive({ queueOffset: 4, physicalOffset: 4000, reconsumeTimes: 1 }, 2);
    expect(received).toMatchObject({
      topic: 'T',
      queue,
      queueOffset: 4,
      physicalOffset: 4000,
      bornHost: '10.0.0.1:50000',
      storeHost: '10.0.0.2:10911',
      reconsumeTimes: 3,
      keys: [],
      tags: undefined,
      transactionId: undefined,
    });
    expect([received.properties.get('MIN_OFFSET'), received.properties.get('MAX_OFFSET')]).toEqual(['1', '9']);
  });

  it('takes the offset id when the producer gave none', () => {
    const received = receive({ physicalOffset: 0x1234 });
    expect(received.messageId).toBe('0A00000200002A9F0000000000001234');
    expect(receive({ properties: { UNIQ_KEY: 'ID' } })).toMatchObject({
      messageId: 'ID',
      offsetMessageId: '0A00000200002A9F0000000000000000',
    });
  });

  it('decompresses', () => {
    expect(receive({ body: deflateSync('text'), sysFlag: 0x301 }).body.toString()).toBe('text');
    expect(receive({ body: deflateSync('old client'), sysFlag: 1 }).body.toString()).toBe('old client');
    expect(() => receive({ body: 'x', sysFlag: 0x401 | 0x300 })).toThrow('unknown compression type');
  });

  it('names the original topic of retries only', () => {
    expect(receive({ topic: '%RETRY%G', properties: { RETRY_TOPIC: 'Original' } }).topic).toBe('Original');
    expect(receive({ topic: '%RETRY%G' }).topic).toBe('%RETRY%G');
    expect(receive({ topic: 'T', properties: { RETRY_TOPIC: 'Original' } }).topic).toBe('T');
  });

  it('lets a listener do to its properties what it likes', () => {
    const message = storedMessage({ properties: { TAGS: 'a', UNIQ_KEY: 'ID', own: '1' } });
    const pulled = { message, bounds: undefined, localFailures: 0 };
    const received = receivedMessage(pulled, queue);
    const properties = received.properties as Map<string, string>;
    properties.clear();
    properties.set('TAGS', 'b');
    expect(received.properties).toBe(properties);
    expect([received.tags, received.messageId]).toEqual(['a', 'ID']);
    expect([...message.properties]).toEqual([...receivedMessage(pulled, queue).properties]);
  });

  it('stays as it was delivered when it fails meanwhile', () => {
    const pulled = { message: storedMessage({ reconsumeTimes: 1 }), bounds: undefined, localFailures: 0 };
    const received = receivedMessage(pulled, queue);
    pulled.localFailures += 1;
    expect(received.reconsumeTimes).toBe(1);
  });

  it.each([
    ['T', 1],
    ['%RETRY%G', 1],
    ['%DLQ%H', 0],
  ])('counts the deliveries to its group: of %s with %i failures before', (topic, before) => {
    const at = { ...queue, topic };
    const received = receivedMessage({ message: storedMessage({ topic, reconsumeTimes: 1 }), bounds: undefined, localFailures: 2 }, at);
    expect([received.reconsumeTimes, attemptOf(received)]).toEqual([3, before + 3]);
    expect(attemptOf({ reconsumeTimes: 1, queue: at })).toBe(before + 1);
  });

  it('takes a message that a test made by hand, without a queue, for one of a topic', () => {
    expect(attemptOf({ reconsumeTimes: 2 })).toBe(3);
  });

  it('tells its attempt also to another copy of the package', async () => {
    const another = (await import(`${'./received-message.js'}?copy`)) as typeof own;
    const message = storedMessage({ topic: '%DLQ%H', reconsumeTimes: 5, properties: { own: '1' } });
    const received = another.receivedMessage({ message, bounds: undefined, localFailures: 2 }, { ...queue, topic: '%DLQ%H' });
    expect(received.constructor).not.toBe(receive({}).constructor);
    expect(attemptOf(received)).toBe(3);
  });

  it('names no bounds of its queue when it did not come with a pull', () => {
    const received = receivedMessage({ message: storedMessage(), bounds: undefined, localFailures: 0 }, queue);
    expect([...received.properties.keys()]).toEqual([]);
  });

  it('is shown with all its fields, in logs, in JSON and to other threads', () => {
    const received = receive({ topic: '%RETRY%G', body: 'text', properties: { RETRY_TOPIC: 'Original', TAGS: 'a', KEYS: 'k1 k2' } });
    const shown = JSON.parse(JSON.stringify(received)) as Record<string, unknown>;
    expect(shown).toMatchObject({ topic: 'Original', tags: 'a', keys: ['k1', 'k2'], bornHost: '10.0.0.1:50000', queue });
    expect(inspect(received)).toContain("topic: 'Original'");
    const { body, properties, ...clone } = structuredClone(received);
    expect([Buffer.from(body).toString(), [...properties]]).toEqual(['text', [...received.properties]]);
    expect(clone).toEqual({ ...received, body: undefined, properties: undefined });
  });

  it.each<[string, (message: ReceivedMessage) => ReceivedMessage]>([
    ['a spread', (message) => ({ ...message })],
    ['its entries', (message) => Object.fromEntries(Object.entries(message)) as unknown as ReceivedMessage],
    ['a clone with its prototype', (message) => Object.assign(Object.create(Reflect.getPrototypeOf(message)) as object, message)],
    ['itself, frozen', (message) => Object.freeze(message)],
  ])('has exactly its fields in %s', (_, copy) => {
    const make = () => receive({ body: 'text', properties: { TAGS: 'a', KEYS: 'k1 k2' } });
    const received = make();
    expect(copy(received)).toEqual({ ...make() });
    expect(attemptOf(copy(received))).toBe(1);
    expect(Object.keys(received)).toHaveLength(19);
    expect([received.tags, JSON.stringify(received)]).toEqual(['a', JSON.stringify(make())]);
  });
});
