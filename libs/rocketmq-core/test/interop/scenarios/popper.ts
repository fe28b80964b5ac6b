import * as protocol from '../../../src/protocol/index.js';
import { eventually } from '../../../testing/eventually.js';
import type { TestClient } from '../../broker/broker-fixture.js';
import type { ScenarioWorld } from './frame.js';
import { rawCaller } from './raw-caller.js';
import { answerTimeoutMs } from './short-settings.js';

type PopFields = Partial<protocol.HeaderOf<(typeof protocol.PopMessage)['request']>>;
type Attributes = Readonly<Record<string, string>>;

/** Longer than any scenario: a message with this invisible time does not come again by itself. */
export const FOR_GOOD_MS = 3_600_000;
const timeoutMs = 2 * answerTimeoutMs;

/** `queue:offset` of each record in the body of an answer. */
export const placesOf = (body: Buffer | undefined): string[] =>
  protocol.decodeRecords(body ?? Buffer.alloc(0)).map(({ queueId, queueOffset }) => `${queueId}:${queueOffset}`);

/** The requests of a POP consumer, with a topic and a group of its own. */
export class Popper {
  private constructor(
    private readonly world: ScenarioWorld,
    readonly caller: TestClient,
    readonly names: { readonly topic: string; readonly consumerGroup: string },
  ) {}

  static async start(world: ScenarioWorld, queues = 1, attributes: Attributes = {}): Promise<Popper> {
    const settings = { readQueueNums: queues, writeQueueNums: queues, attributes: new Map(Object.entries(attributes)) };
    const names = { topic: await world.topic('popped', settings), consumerGroup: await world.group('poppers') };
    return new Popper(world, rawCaller(world), names);
  }

  /** Sends a message for each element, and waits until it is in its queue. */
  async send(queueId: number, ...messages: readonly Attributes[]): Promise<void> {
    for (const message of messages) {
      const properties = protocol.printProperties(new Map(Object.entries({ KEYS: 'popped', ...message })));
      const { header } = await this.caller.send(this.names.topic, 'body', { queueId, properties });
      await this.untilEnd(protocol.need(header, 'queueId'), protocol.need(header, 'queueOffset') + 1);
    }
  }

  async untilEnd(queueId: number, end: number, topic = this.names.topic): Promise<void> {
    const ask = () => this.caller.call(protocol.GetMaxOffset, { topic, queueId });
    await eventually(`offset ${end} in ${topic}`, ask, ({ header }) => (header.offset ?? 0) >= end);
  }

  async pop(fields: PopFields = {}) {
    // Apache answers a request that is older than its pollTime and half a second with POLLING_TIMEOUT. 0 stands for the arrival.
    const bornTime = fields.pollTime === undefined ? Date.now() + timeoutMs : 0;
    const usual = { queueId: -1, maxMsgNums: 32, invisibleTime: FOR_GOOD_MS, pollTime: 0, bornTime, initMode: 0 };
    const answer = await this.caller.call(protocol.PopMessage, { ...this.names, ...usual, ...fields }, { timeoutMs });
    const { popTime = 0, invisibleTime = 0, reviveQid = 0 } = answer.header;
    const handles = protocol.decodePopLists(answer.header).flatMap(({ retryFlag, queueId, startOffset, queueOffsets }) => {
      const shared = { popTime, invisibleTime, reviveQid, brokerName: 'broker-a', retryFlag, queueId, startOffset };
      return queueOffsets.map((queueOffset): protocol.PopHandle => ({ ...shared, queueOffset }));
    });
    return { ...answer, handles, places: placesOf(answer.body), records: protocol.decodeRecords(answer.body ?? Buffer.alloc(0)) };
  }

  /** Waits for messages. Apache does not wake every held POP, so each is short. */
  next(fields: PopFields = {}): ReturnType<Popper['pop']> {
    return eventually(
      `a message of ${this.names.topic}`,
      () => this.pop({ pollTime: 1000, ...fields }),
      ({ records }) => records.length > 0,
    );
  }

  async ack(handle: protocol.PopHandle | undefined, more: { offset?: number; queueId?: number; topic?: string } = {}): Promise<number> {
    return (await this.caller.call(protocol.AckMessage, { ...this.about(handle), ...more }, { timeoutMs })).code;
  }

  async change(handle: protocol.PopHandle | undefined, invisibleTime: number, suspend = false): Promise<number> {
    const header = { ...this.about(handle), invisibleTime, suspend };
    return (await this.caller.call(protocol.ChangeMessageInvisibletime, header, { timeoutMs })).code;
  }

  /** The offsets of the group in each queue of the topic: committed, handed out, and the end. */
  async progress(): Promise<number[][]> {
    const { admin, brokerAddress } = this.world;
    const rows = await admin.groups.progressAt(brokerAddress, this.names.consumerGroup, this.names.topic);
    return rows
      .toSorted((a, b) => a.queue.queueId - b.queue.queueId)
      .map(({ offsets }) => [offsets.consumerOffset, offsets.pullOffset, offsets.brokerOffset]);
  }

  private about(handle: protocol.PopHandle | undefined) {
    if (handle === undefined) throw new Error('the answer lacks this message');
    const { consumerGroup, topic } = this.names;
    return {
      consumerGroup,
      topic: protocol.storedPopTopic(consumerGroup, topic, handle.retryFlag),
      queueId: handle.queueId,
      offset: handle.queueOffset,
      extraInfo: protocol.encodePopHandle(handle),
    };
  }
}
