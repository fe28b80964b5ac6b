import {
  ackBits,
  AckMessage,
  BatchAckMessage,
  ChangeMessageInvisibletime,
  decodeConsumeStats,
  decodePopLists,
  decodeRecords,
  encodeBatchAckMessageRequestBody,
  encodePopHandle,
  GetConsumeStats,
  PollingInfo,
  PopMessage,
  retryFlagOf,
  UpdateAndCreateTopic,
  type HeaderOf,
  type MessageExt,
} from '../../src/protocol/index.js';
import type { TestClient } from './broker-fixture.js';

type PopHeader = HeaderOf<(typeof PopMessage)['request']>;

export interface PoppedMessage extends Pick<MessageExt, 'topic' | 'queueId' | 'queueOffset' | 'physicalOffset' | 'properties'> {
  readonly text: string;
  /** Failed deliveries, as a client counts them. */
  readonly failures: number;
  readonly popTime: number;
  readonly extraInfo: string;
}

/** Longer than any test. */
export const LONG_MS = 60_000;

/** The requests of a POP consumer of one group and topic. */
export class PopClient {
  constructor(
    readonly client: TestClient,
    readonly topic = 'T',
    readonly group = 'G',
  ) {}

  get names(): { consumerGroup: string; topic: string } {
    return { consumerGroup: this.group, topic: this.topic };
  }

  async createTopic(queues: number, attributes = ''): Promise<void> {
    const sizes = { readQueueNums: queues, writeQueueNums: queues };
    const header = {
      topic: this.topic,
      defaultTopic: 'TBW102',
      ...sizes,
      perm: 6,
      topicFilterType: 'SINGLE_TAG',
      order: false,
      attributes,
    };
    expect((await this.client.call(UpdateAndCreateTopic, header)).code).toBe(0);
  }

  async send(texts: readonly string[], more: Parameters<TestClient['send']>[2] = {}): Promise<void> {
    for (const text of texts) expect((await this.client.send(this.topic, text, more)).code).toBe(0);
  }

  async answer(more: Partial<PopHeader> = {}) {
    const usual = { queueId: -1, maxMsgNums: 32, invisibleTime: LONG_MS, pollTime: 0, bornTime: 0, initMode: 0 };
    return this.client.call(PopMessage, { ...this.names, ...usual, ...more });
  }

  async pop(more: Partial<PopHeader> = {}): Promise<PoppedMessage[]> {
    const { code, header, body } = await this.answer(more);
    if (code !== 0) return (expect(code).toBe(210), []);
    const { popTime = 0, invisibleTime = 0, reviveQid = 0 } = header;
    const listed = decodePopLists(header).flatMap((queue) => queue.queueOffsets.map((queueOffset, at) => ({ ...queue, queueOffset, at })));
    return decodeRecords(body ?? Buffer.alloc(0)).map((record, index) => {
      const { retryFlag = 0, queueId = -1, queueOffset = -1, startOffset = 0, counts, at = 0 } = listed[index] ?? {};
      expect([retryFlag, queueId, queueOffset]).toEqual([retryFlagOf(record.topic), record.queueId, record.queueOffset]);
      const extraInfo = encodePopHandle({
        startOffset,
        popTime,
        invisibleTime,
        reviveQid,
        retryFlag,
        brokerName: 'b',
        queueId,
        queueOffset,
      });
      return { ...record, text: record.body.toString(), failures: counts?.[at] ?? record.reconsumeTimes, popTime, extraInfo };
    });
  }

  /** Waits for an answer with messages. @returns the first of them */
  async next(more: Partial<PopHeader> = {}): Promise<PoppedMessage> {
    const [message] = await this.pop({ pollTime: 5000, ...more });
    if (message === undefined) throw new Error('no message came');
    return message;
  }

  async texts(more: Partial<PopHeader> = {}): Promise<string[]> {
    return (await this.pop(more)).map(({ text }) => text);
  }

  async ack(message: PoppedMessage): Promise<number> {
    return (await this.client.call(AckMessage, this.about(message))).code;
  }

  /** For messages of the first queue. */
  batchAck(messages: readonly PoppedMessage[], more = {}) {
    const b = ackBits(
      0,
      messages.map(({ queueOffset }) => queueOffset),
    );
    const ack = { c: this.group, t: this.topic, r: '0', q: 0, so: 0, pt: messages[0]?.popTime ?? 0, it: LONG_MS, rq: 0, b, ...more };
    return this.client.call(BatchAckMessage, {}, { body: encodeBatchAckMessageRequestBody({ acks: [ack] }) });
  }

  change(message: PoppedMessage, invisibleTime: number, suspend = false) {
    return this.client.call(ChangeMessageInvisibletime, { ...this.about(message), invisibleTime, suspend });
  }

  async heldCount(queueId = -1): Promise<number | undefined> {
    return (await this.client.call(PollingInfo, { ...this.names, queueId })).header.pollingNum;
  }

  async untilHeld(count: number): Promise<void> {
    while ((await this.heldCount()) !== count);
  }

  /** Of the first queue. */
  async progress(topic = this.topic): Promise<{ floor: number; cursor: number } | undefined> {
    const { body } = await this.client.call(GetConsumeStats, { consumerGroup: this.group });
    const row = decodeConsumeStats(body).offsetTable.find(([queue]) => queue.topic === topic && queue.queueId === 0)?.[1];
    return row && { floor: row.consumerOffset, cursor: row.pullOffset };
  }

  private about({ topic, queueId, queueOffset: offset, extraInfo }: PoppedMessage) {
    return { consumerGroup: this.group, topic, queueId, offset, extraInfo };
  }
}
