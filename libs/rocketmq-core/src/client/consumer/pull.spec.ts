import { deflateSync } from 'node:zlib';
import { storedRecord, type StoredMessageOptions } from '../../../testing/stored-message.js';
import { encodeBatchBody, type MessageExt, ResponseCode, SysFlag } from '../../protocol/index.js';
import type { PullAnswer } from '../instance/calls.js';
import { bySql } from '../message-selector.js';
import { plainBody } from '../received-message.js';
import { pullHeader, pullOutcome } from './pull.js';
import { subscribe } from './subscription-table.js';

const queue = { topic: 'T', brokerName: 'b', queueId: 3 };
const plan = { group: 'G', queue, queueOffset: 7, isHeld: true, maxMsgNums: 32, maxMsgBytes: 1024, subscription: subscribe('T', 'A', 99) };
const answerOf = (code: number, header: Partial<PullAnswer['header']> = {}, body?: Buffer): PullAnswer => ({
  code,
  remark: undefined,
  header: { nextBeginOffset: 9, minOffset: 1, maxOffset: 20, suggestWhichBrokerId: 0, ...header },
  ext: new Map(),
  body,
  version: 479,
});

describe('pullHeader', () => {
  it('asks the broker to wait, and names the version of the subscription', () => {
    expect(pullHeader({ ...plan, commitOffset: undefined })).toMatchObject({
      consumerGroup: 'G',
      topic: 'T',
      queueId: 3,
      queueOffset: 7,
      sysFlag: 2,
      commitOffset: 0,
      suspendTimeoutMillis: 15_000,
      subVersion: 99,
      expressionType: 'TAG',
      bname: 'b',
    });
  });

  it('names the kind of the expression', () => {
    const filtered = { ...plan, subscription: subscribe('T', bySql('a = 1'), 99), commitOffset: undefined };
    expect(pullHeader(filtered)).toMatchObject({ subVersion: 99, expressionType: 'SQL92' });
  });

  it('commits on the way', () => {
    expect(pullHeader({ ...plan, commitOffset: 5 })).toMatchObject({ sysFlag: 3, commitOffset: 5 });
  });
});

describe('pullOutcome', () => {
  const all = subscribe('T', '*', 1);

  it('reads the messages where they lie in the answer', () => {
    const body = Buffer.concat([storedRecord({ queueOffset: 7, body: 'a' }), storedRecord({ queueOffset: 8, body: 'b' })]);
    const outcome = pullOutcome(answerOf(0, {}, body), all, 7);
    expect(outcome.kind === 'found' && outcome.messages.every((message) => message.body.buffer === body.buffer)).toBe(true);
    expect(outcome).toMatchObject({ kind: 'found', nextOffset: 9, nextBrokerId: 0, bounds: { minOffset: 1, maxOffset: 20 } });
    expect(outcome.kind === 'found' && outcome.messages.map((message) => message.body.toString())).toEqual(['a', 'b']);
  });

  it('drops messages whose tag only shares the hash code', () => {
    const body = Buffer.concat(['Aa', 'BB'].map((TAGS, i) => storedRecord({ queueOffset: i, properties: { TAGS } })));
    const outcome = pullOutcome(answerOf(0, {}, body), subscribe('T', 'BB', 1), 0);
    expect(outcome.kind === 'found' && outcome.messages.map((message) => message.queueOffset)).toEqual([1]);
  });

  it('shifts offsets when the broker says so', () => {
    const body = Buffer.concat(['a', 'b'].map((TAGS, at) => storedRecord({ queueOffset: 7 + at, body: TAGS, properties: { TAGS } })));
    const outcome = pullOutcome(answerOf(0, { offsetDelta: 100 }, body), subscribe('T', 'b', 1), 107);
    expect(outcome).toMatchObject({ kind: 'found', messages: [{ queueOffset: 108, topic: 'T', body: Buffer.from('b') }] });
  });

  describe('of a topic whose batches are records', () => {
    const inner = ['A', 'B', 'A'].map((tag, at) => ({ flag: at, body: Buffer.from(`${tag}${at}`), properties: `TAGS\u0001${tag}\u0002` }));
    const sysFlag = SysFlag.INNER_BATCH | SysFlag.NEED_UNWRAP;
    const record = (options: StoredMessageOptions = {}) =>
      storedRecord({ queueOffset: 7, body: encodeBatchBody(inner), sysFlag, properties: { INNER_NUM: '3' }, ...options });
    const alone = storedRecord({ queueOffset: 10, body: 'alone', properties: { TAGS: 'A' } });
    const messagesOf = (body: Buffer, { expression = '*', from = 7, offsetDelta = 0 } = {}) => {
      const outcome = pullOutcome(answerOf(0, { offsetDelta }, body), subscribe('T', expression, 1), from);
      return outcome.kind === 'found' ? outcome.messages : [];
    };
    const places = (messages: readonly MessageExt[]) => messages.map(({ queueOffset, body }) => `${queueOffset} ${body.toString()}`);

    it('gives the messages one by one, each with its own offset, size and properties', () => {
      const messages = messagesOf(Buffer.concat([record(), alone]));
      expect(places(messages)).toEqual(['7 A0', '8 B1', '9 A2', '10 alone']);
      expect(messages[1]).toMatchObject({ topic: 'T', flag: 1, bodySize: 2, physicalOffset: 7000, properties: new Map([['TAGS', 'B']]) });
    });

    it('looks at their own tags', () => {
      expect(places(messagesOf(Buffer.concat([record(), alone]), { expression: 'A' }))).toEqual(['7 A0', '9 A2', '10 alone']);
    });

    it('leaves out what precedes the offset that was asked for, which may be moved', () => {
      expect(places(messagesOf(record(), { from: 8 }))).toEqual(['8 B1', '9 A2']);
      expect(places(messagesOf(record(), { from: 109, offsetDelta: 100 }))).toEqual(['109 A2']);
    });

    it('unpacks a compressed one', () => {
      const messages = messagesOf(record({ body: deflateSync(encodeBatchBody(inner)), sysFlag: sysFlag | SysFlag.COMPRESSED }));
      expect(messages.map((message) => plainBody(message).toString())).toEqual(['A0', 'B1', 'A2']);
    });

    it('gives one that it cannot read as it is', () => {
      expect(places(messagesOf(Buffer.concat([record({ body: 'no batch' }), alone])))).toEqual(['7 no batch', '10 alone']);
    });
  });

  it.each([ResponseCode.PULL_NOT_FOUND, ResponseCode.PULL_RETRY_IMMEDIATELY])('takes code %d as nothing', (code) => {
    expect(pullOutcome(answerOf(code, { suggestWhichBrokerId: 1 }), all, 7)).toEqual({ kind: 'nothing', nextOffset: 9, nextBrokerId: 1 });
  });

  it('takes code 21 as a move, and every other one as a refusal', () => {
    expect(pullOutcome(answerOf(ResponseCode.PULL_OFFSET_MOVED), all, 7)).toEqual({ kind: 'moved', nextOffset: 9 });
    expect(pullOutcome(answerOf(ResponseCode.FLOW_CONTROL), all, 7)).toMatchObject({ kind: 'refused', code: 215 });
  });

  it('does not guess where to go on', () => {
    expect(() => pullOutcome(answerOf(0, { nextBeginOffset: undefined }), all, 7)).toThrow('no next offset');
  });

  it('refuses a body that is no row of records', () => {
    expect(() => pullOutcome(answerOf(0, {}, storedRecord().subarray(0, 60)), all, 7)).toThrow('no message at byte 0 of 60: partial');
  });
});
