import { decodeResetOffsetBody, ResponseCode, type InvokeBrokerToResetOffset, type TopicConfig } from '../../protocol/index.js';
import type { Request } from '../../remoting/index.js';
import { SystemClock } from '../../runtime/index.js';
import { OffsetTable } from '../offsets/offset-table.js';
import { invokeBrokerToResetOffset } from './reset-offset.js';

const position = { group: 'G', topic: 'T', queueId: 0 };
const topicConfig = { topicName: 'T', readQueueNums: 1, writeQueueNums: 1 } as TopicConfig;

/** A reset whose search for the time ends when the test says so, with offset 5. */
function setUp(useServerSideResetOffset: boolean) {
  const offsets = new OffsetTable(() => 0);
  offsets.commit(position, 3);
  const topics = new Map([['T', topicConfig]]);
  let found!: (offset: number) => void;
  const search = new Promise<number>((resolve) => (found = resolve));
  const handler = invokeBrokerToResetOffset({
    offsets,
    topics: { find: (topic) => topics.get(topic) },
    groups: { find: () => ({}) as never },
    consumers: { find: () => ({ members: new Map([['c', { peer: { oneway: () => undefined } }]]) }) as never },
    store: { minQueueOffset: () => 0, maxQueueOffset: () => 9, queueOffsetByTime: () => search },
    resets: { reset: (at, offset) => offsets.reset(at, offset), rewind: (at, offset) => (offsets.reset(at, offset), offset) },
    offsetsSaved: () => Promise.resolve(),
    config: { brokerName: 'b', useServerSideResetOffset },
    clock: new SystemClock(),
  });
  const header = { topic: 'T', group: 'G', timestamp: 1, isForce: false };
  const answer = Promise.resolve(handler({ header, frame: {}, peer: {} } as Request<typeof InvokeBrokerToResetOffset>));
  return { offsets, topics, answer, find: () => found(5) };
}

describe('a reset by time, while the disk is searched', () => {
  it('leaves nothing of a topic that is deleted meanwhile', async () => {
    const { offsets, topics, answer, find } = setUp(true);
    topics.delete('T');
    offsets.removeTopic('T');
    find();
    await expect(answer).rejects.toMatchObject({ code: ResponseCode.TOPIC_NOT_EXIST });
    expect(offsets.pairs()).toEqual([]);
  });

  it.each([
    [4, 4],
    [8, 5],
  ])('moves no consumer forward that has meanwhile committed %i', async (committed, expected) => {
    const { offsets, answer, find } = setUp(false);
    offsets.commit(position, committed);
    find();
    const { offsetTable } = decodeResetOffsetBody((await answer).body as Buffer);
    expect([...offsetTable].map(([, offset]) => offset)).toEqual([expected]);
  });
});
