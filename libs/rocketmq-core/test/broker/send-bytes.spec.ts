// The broker reads properties as bytes and headers by their positions. These tests state its rules with strings and maps, and compare the bytes.
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { ByteWriter, crc32 } from '../../src/base/index.js';
import {
  ACCESS_KEY,
  decodeFrame,
  decodeRecords,
  defaultFrameLimits,
  encodeBatchBody,
  encodeFrame,
  encodeRequest,
  FrameFlag,
  FrameSplitter,
  HeaderMemory,
  MAGIC_V1,
  offsetMessageId,
  parseProperties,
  printProperties,
  QueryMessage,
  readRecords,
  ResponseCode,
  SendBatchMessage,
  SendMessage,
  SendMessageV2,
  signatureOf,
  Signer,
  VERSION,
  type Frame,
  type InspectedRecord,
  type Serialization,
} from '../../src/protocol/index.js';
import { fc, runs } from '../kit/fast-check.js';
import { BrokerFixture, type TestClient } from './broker-fixture.js';

const TOPIC = 'Bytes';
const LOOPBACK = Buffer.from([127, 0, 0, 1]);
const ANSWERED = { MSG_REGION: 'DefaultRegion', TRACE_ON: 'true' };
const ADDED = new Map(Object.entries({ ...ANSWERED, CLUSTER: 'C' }));

const fixture = new BrokerFixture();
let client: TestClient;
let socket: Socket;
let onAnswer: (frame: Buffer) => void;

beforeAll(async () => {
  const { address } = await fixture.start();
  client = fixture.client();
  const splitter = new FrameSplitter();
  socket = connect(Number(address.split(':')[1]), '127.0.0.1').on('data', (chunk: Buffer) => splitter.push(chunk, onAnswer));
  await once(socket, 'connect');
});
afterAll(async () => {
  socket.destroy();
  await fixture.close();
});

const name = fc.constantFrom('KEYS', 'KEYS', 'TAGS', 'TAGS', 'UNIQ_KEY', 'UNIQ_KEY', 'WAIT', 'KEY', 'TAGSX', 'customer', '名');
const textOf = (...units: string[]) => fc.string({ unit: fc.constantFrom(...units), minLength: 1, maxLength: 12 });
const value = fc.oneof(textOf(...'abc12 '), textOf(...'ab"\\\n\u0001'), textOf(...'a é标😀'));
const item = fc.oneof(
  { weight: 12, arbitrary: fc.tuple(name, value).map((pair) => pair.join('\u0001')) },
  fc.constantFrom('', 'junk', 'KEYS\u0001', '\u0001x', 'POP_CK\u0001x', 'CLUSTER\u0001x', `long\u0001${'x'.repeat(5000)}`),
);
const properties = fc
  .tuple(fc.array(item, { maxLength: 5 }), fc.constantFrom('', '\u0002'))
  .map(([items, end]) => items.join('\u0002') + end);
const message = fc.record({
  properties,
  flag: fc.integer(),
  body: fc.uint8Array({ minLength: 1 }).map((bytes): Buffer => Buffer.from(bytes)),
});
const sends = fc.record({ message, opaque: fc.nat(), bornTimestamp: fc.maxSafeNat(), queueId: fc.nat(3) });
type Send = typeof sends extends fc.Arbitrary<infer T> ? T : never;

function requestOf(command: typeof SendMessage, serialization: Serialization, send: Send): Frame & { ext: Map<string, string> } {
  const { body, ...fields } = send.message;
  const target = { producerGroup: 'P', topic: TOPIC, defaultTopic: 'TBW102', defaultTopicQueueNums: 4, sysFlag: 0 };
  const ext = encodeRequest(command, { ...target, ...send, ...fields, batch: command === SendBatchMessage });
  return {
    code: command.code,
    language: 'JAVA',
    version: VERSION,
    opaque: send.opaque,
    flag: 0,
    remark: undefined,
    ext,
    body,
    serialization,
  };
}

const bytesOf = (frame: Frame) => Buffer.concat(encodeFrame(frame));

async function exchange(request: Buffer) {
  socket.write(request);
  const answer = await new Promise<Buffer>((resolve) => (onAnswer = resolve));
  const { code, ext } = decodeFrame(answer);
  if (code !== ResponseCode.SUCCESS) return { code, answer, uniqueKey: '', records: [] };
  const { body = Buffer.alloc(0) } = await client.pull(TOPIC, Number(ext?.get('queueOffset')), { queueId: Number(ext?.get('queueId')) });
  return { code, answer, uniqueKey: ext?.get('transactionId') ?? '', records: readRecords(body) };
}

function stamped(text: string, uniqueKey: string): string {
  const items = text.split('\u0002');
  if (items.at(-1) === '') items.pop();
  const sent = parseProperties(text);
  const added = new Map(sent.has('UNIQ_KEY') ? ADDED : [['UNIQ_KEY', uniqueKey], ...ADDED]);
  const isKept = items.every((one) => parseProperties(one).size === 1) && !sent.has('POP_CK') && !sent.has('CLUSTER');
  if (isKept) return [...items, printProperties(added)].join('\u0002');
  sent.delete('POP_CK');
  return printProperties(new Map([...sent, ...added]));
}

/** The layout of docs/formats/record.md. Offsets and store time are those that the broker chose. */
function recordOf({ queueId, bornTimestamp }: Send, { flag, body, properties: text }: Send['message'], place: InspectedRecord): Buffer {
  const bytes = new ByteWriter().int32(MAGIC_V1).int32(crc32(body)).int32(queueId).int32(flag);
  bytes.int64(place.queueOffset).int64(place.physicalOffset).int32(0);
  const { localPort = 0, remotePort = 0 } = socket;
  bytes.int64(bornTimestamp).append(LOOPBACK).int32(localPort).int64(place.storeTimestamp).append(LOOPBACK).int32(remotePort);
  bytes.int32(0).int64(0).int32(body.length).append(body).int8(TOPIC.length).text(TOPIC).int16(Buffer.byteLength(text)).text(text);
  const rest = bytes.finish();
  return new ByteWriter()
    .int32(4 + rest.length)
    .append(rest)
    .finish();
}

function answerOf({ opaque, queueId }: Send, records: readonly InspectedRecord[], transactionId: string): Buffer {
  const msgId = records.map(({ storeHost, physicalOffset }) => offsetMessageId(storeHost, physicalOffset)).join();
  const ext = new Map(
    Object.entries({ msgId, queueId: `${queueId}`, queueOffset: `${records[0]?.queueOffset}`, transactionId, ...ANSWERED }),
  );
  const header = { code: 0, language: 'NODE_JS', version: VERSION, opaque, flag: FrameFlag.RESPONSE, remark: undefined, ext };
  return bytesOf({ ...header, body: undefined, serialization: 'JSON' });
}

async function expectFound({ keys = '', tags, queueId, queueOffset, physicalOffset }: InspectedRecord): Promise<void> {
  const offsetsIn = ({ body }: { body: Buffer | undefined }) => decodeRecords(body ?? Buffer.alloc(0)).map((one) => one.physicalOffset);
  for (const key of keys.split(' ').filter(Boolean)) {
    const query = { topic: TOPIC, key, maxNum: 8, beginTimestamp: 0, endTimestamp: Number.MAX_SAFE_INTEGER };
    expect(offsetsIn(await client.call(QueryMessage, query))).toContain(physicalOffset);
  }
  // A subscription loses the blanks and control characters around a tag.
  if (tags !== undefined && [...tags].every((character) => character > ' '))
    expect(offsetsIn(await client.pull(TOPIC, queueOffset, { queueId, subscription: tags }))).toContain(physicalOffset);
}

describe.each(['JSON', 'ROCKETMQ'] as const)('with a %s header', (serialization) => {
  it.each([SendMessage, SendMessageV2, SendBatchMessage])(
    '$name gives the expected records, answer, index and tags code',
    async (command) => {
      const check = async (send: Send, batch: Send['message'][]) => {
        const isBatch = command === SendBatchMessage;
        const body = isBatch ? encodeBatchBody(batch) : send.message.body;
        const { answer, uniqueKey, records } = await exchange(bytesOf({ ...requestOf(command, serialization, send), body }));
        const text = send.message.properties;
        const stored = isBatch ? batch : [{ ...send.message, properties: stamped(text, uniqueKey) }];
        expect(answer.toString()).toBe(answerOf(send, records, parseProperties(text).get('UNIQ_KEY') ?? uniqueKey).toString());
        expect(records.map(({ bytes }) => bytes.toString('hex'))).toEqual(
          stored.map((one, at) => records[at] && recordOf(send, one, records[at]).toString('hex')),
        );
        for (const record of records) await expectFound(record);
      };
      await fc.assert(fc.property(sends, fc.array(message, { minLength: 1, maxLength: 3 }), check), { numRuns: runs(150) });
    },
  );

  const sendWith = (text: string) => {
    const send = { message: { properties: text, flag: 0, body: Buffer.from('x') }, opaque: 1, bornTimestamp: 1, queueId: 0 };
    return bytesOf(requestOf(SendMessageV2, serialization, send));
  };

  it('invalid UTF-8 is stored as U+FFFD', async () => {
    const request = sendWith('UNIQ_KEY\u0001U\u0002KEYS\u0001a?b');
    request[request.lastIndexOf('?')] = 0xc3;
    const { records } = await exchange(request);
    expect(records.map(({ bytes }) => bytes.includes('KEYS\u0001a\ufffdb\u0002MSG_REGION'))).toEqual([true]);
  });

  it.each([
    ['a zero', '\0'],
    ['too many bytes', '标'.repeat(11_000)],
  ])('properties with %s are refused', async (_, text) => {
    expect((await exchange(sendWith(`UNIQ_KEY\u0001U\u0002a\u0001${text}`))).code).toBe(ResponseCode.MESSAGE_ILLEGAL);
  });

  it('the sends of a connection have the signatures of their fields', async () => {
    const [memory, signer] = [new HeaderMemory(), new Signer()];
    const check = (send: Send) => {
      const request = requestOf(SendMessageV2, serialization, send);
      request.ext.set(ACCESS_KEY, 'user');
      const { ext = new Map<string, string>() } = decodeFrame(bytesOf(request), defaultFrameLimits, memory);
      expect(signer.sign(ext, [send.message.body], 'secret')).toBe(signatureOf(request.ext, [send.message.body], 'secret'));
    };
    await fc.assert(fc.property(sends, check), { numRuns: runs(300) });
  });
});
