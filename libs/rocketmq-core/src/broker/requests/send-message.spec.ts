import { FakeClock } from '../../../testing/index.js';
import { decodeRecallHandle, printProperties, ResponseCode, SendMessage, type Properties, type TopicConfig } from '../../protocol/index.js';
import type { Reply, Request } from '../../remoting/index.js';
import type { AppendRefusal, MessageDraft } from '../../store/index.js';
import { propertyStamper } from '../sending/property-text.js';
import { StatsTable } from '../stats/stats-table.js';
import { UnsavedTopics } from '../tables/unsaved-topics.js';
import type { MessageWriter } from '../sending/message-writer.js';
import { sendMessage } from './send-message.js';

const topic: TopicConfig = {
  topicName: 'New',
  readQueueNums: 4,
  writeQueueNums: 4,
  perm: 6,
  topicFilterType: 'SINGLE_TAG',
  topicSysFlag: 0,
  order: false,
  attributes: new Map(),
};

const placed = { kind: 'ok' as const, physicalOffset: 0, queueOffset: 0, storeTimestamp: 0, size: 100, physicalOffsets: undefined };

interface Given {
  readonly place?: MessageWriter['place'];
  readonly appended?: MessageDraft<Properties>[];
  /** What the store says of every message. */
  readonly refusal?: AppendRefusal;
  /** The attempts to save the topic, one after the other. */
  readonly saves?: PromiseWithResolvers<void>[];
}

function setUp({ place = (draft) => draft, appended = [], refusal, saves = [] }: Given = {}) {
  const saved = Promise.withResolvers<void>();
  const answered: number[] = [];
  let known = false;
  let queueOffset = 0;
  const append = () => Promise.resolve({ ...placed, queueOffset: queueOffset++ });
  const noted = (draft: MessageDraft) => (appended.push(draft), append());
  const appendThen: MessageWriter['appendThen'] = (draft, done) => (
    appended.push(draft),
    done(refusal ?? { ...placed, queueOffset: queueOffset++ })
  );
  const stats = new StatsTable('C', () => 0);
  const identity = { brokerName: 'b', storeHost: { ip: Buffer.alloc(4), port: 1 }, messageId: () => 'id' };
  const unsaved = new UnsavedTopics(() => (saves.shift() ?? saved).promise);
  const handler = sendMessage({
    writer: { place, append: noted, appendThen, appendBatch: append },
    transactions: { prepare: append },
    targetOf: () => {
      if (!known) unsaved.add(topic.topicName);
      known = true;
      return { topic, queueId: 0 };
    },
    stamp: propertyStamper(new Map(), () => 'U'),
    stats,
    identity: () => identity as never,
    unsaved,
    pop: { resentLetters: { popRetryOf: () => undefined } },
    retrySends: { deadLetterOf: () => undefined },
    sendExt: () => new Map(),
    config: { maxMessageSize: 100 },
  });
  const reply = async (properties = ''): Promise<Reply<typeof SendMessage>> => {
    const [header, ext] = [{ bornTimestamp: 1 }, new Map([['properties', properties]])];
    return handler({ header, ext, frame: { code: SendMessage.code }, body: Buffer.from('x'), peer: {} } as unknown as Request<
      typeof SendMessage
    >);
  };
  const send = async () => void answered.push((await reply()).header?.queueOffset ?? -1);
  return { saved, answered, send, reply, stats };
}

describe('sendMessage', () => {
  it('answers no send to a new topic, however it was created, before the topic is saved', async () => {
    const { saved, answered, send } = setUp();
    const sends = [send(), send()];
    await new FakeClock().settle();
    expect(answered).toEqual([]);
    saved.resolve();
    await Promise.all(sends);
    expect(answered).toEqual([0, 1]);
    await send();
    expect(answered).toEqual([0, 1, 2]);
  });

  it('stores nothing in a topic that could not be saved and says so, until a later attempt saves it', async () => {
    const attempts = [Promise.withResolvers<void>(), Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    const appended: MessageDraft<Properties>[] = [];
    const { answered, send } = setUp({ appended, saves: [...attempts] });
    const refused = { code: ResponseCode.SYSTEM_ERROR, remark: expect.stringContaining('topic[New]') };
    const first = [send(), send()];
    attempts[0]?.reject(new Error('EIO'));
    for (const one of first) await expect(one).rejects.toMatchObject(refused);
    const second = send();
    attempts[1]?.reject(new Error('EIO'));
    await expect(second).rejects.toMatchObject(refused);
    expect([appended, answered]).toEqual([[], []]);
    const third = send();
    attempts[2]?.resolve();
    await third;
    await send();
    expect(answered).toEqual([0, 1]);
  });

  it('stores a delayed message where it waits, and says how to take it back', async () => {
    const places: MessageDraft<Properties>[] = [];
    const wait = new Map([['TIMER_OUT_MS', '5000']]);
    const place = (draft: MessageDraft) => ({ ...draft, topic: 'rmq_sys_wheel_timer', properties: printProperties(wait) });
    const { saved, reply, stats } = setUp({ place, appended: places });
    saved.resolve();
    const { header } = await reply(printProperties(new Map([['TIMER_DELAY_SEC', '9']])));
    expect(places.map((draft) => draft.topic)).toEqual(['rmq_sys_wheel_timer']);
    expect(decodeRecallHandle(header?.recallHandle ?? '')).toEqual({ topic: 'New', brokerName: 'b', time: '5001', messageId: 'U' });
    expect([...stats.putFlows()]).toEqual([{ topic: 'rmq_sys_wheel_timer', type: 'delay', messages: 1, bytes: 100 }]);
  });

  it('counts a message apart whose sync has failed, and does not say that it was refused', async () => {
    const { saved, reply, stats } = setUp({ refusal: { kind: 'sync-failed', reason: 'EIO' } });
    saved.resolve();
    expect(await reply()).toMatchObject({ code: ResponseCode.SYSTEM_ERROR, remark: 'EIO' });
    expect([stats.putTotal, [...stats.unknownPuts()]]).toEqual([0, [['New', 1]]]);
  });

  it('refuses a delayed message that may not wait', async () => {
    const place = () => ({ kind: 'timer-refused' as const, reason: 'off' });
    const { saved, reply } = setUp({ place });
    saved.resolve();
    expect(await reply(printProperties(new Map([['TIMER_DELAY_SEC', '9']])))).toMatchObject({
      code: ResponseCode.SYSTEM_ERROR,
      remark: 'off',
    });
  });
});
