import { FakeClock } from '../../../testing/index.js';
import { OperationFailed } from '../../base/index.js';
import { silentLogger } from '../../runtime/index.js';
import { SequencedOffsets } from './sequenced-offsets.js';

const queueOf = (queueId: number, brokerName = 'a') => ({ topic: 'T', brokerName, queueId });

function create() {
  const open: { text: string; response: ReturnType<typeof Promise.withResolvers<void>> }[] = [];
  const offsets = new SequencedOffsets({
    group: 'G',
    calls: {
      consumerOffset: () => Promise.resolve(undefined),
      commitOffset: (_, { queue }, offset) => {
        const response = Promise.withResolvers<void>();
        open.push({ text: `${queue.brokerName}${queue.queueId}=${offset}`, response });
        return response.promise;
      },
      commitOffsetOneway: () => Promise.resolve(),
    },
    table: { readAddress: (brokerName, brokerId) => ({ brokerName, brokerId, address: 'h:1' }) },
    routes: { refresh: () => Promise.resolve(true) },
    logger: silentLogger,
  });
  /** @returns the requests that were open at the same time */
  const respond = async (error?: Error) => {
    await new FakeClock().settle();
    for (const { response } of open)
      if (error === undefined) response.resolve();
      else response.reject(error);
    return open.splice(0).map(({ text }) => text);
  };
  return { offsets, respond };
}

describe('SequencedOffsets', () => {
  it('sends the first commit of a topic to each broker alone, and later commits together', async () => {
    const { offsets, respond } = create();
    for (const queue of [queueOf(0), queueOf(1), queueOf(2), queueOf(0, 'b')]) offsets.set(queue, 5);
    const committed = offsets.commitAll();
    expect(await respond()).toEqual(['a0=5', 'b0=5']);
    expect(await respond()).toEqual(['a1=5', 'a2=5']);
    await committed;
    void offsets.commitAll();
    expect(await respond()).toHaveLength(4);
  });

  it('waits for the running commit of a queue, and then sends only the latest offset', async () => {
    const { offsets, respond } = create();
    offsets.set(queueOf(0), 1);
    await Promise.all([offsets.commitAll(), respond()]);
    void offsets.commitAll();
    await new FakeClock().settle();
    const stored = [2, 3].map((offset) => {
      offsets.set(queueOf(0), offset);
      return offsets.store(queueOf(0));
    });
    expect([await respond(), await respond(), await respond()]).toEqual([['a0=1'], ['a0=3'], []]);
    await Promise.all(stored);
  });

  it('reports a failed first commit, and treats the next one as the first', async () => {
    const { offsets, respond } = create();
    for (const queueId of [0, 1]) offsets.set(queueOf(queueId), 5);
    await Promise.all([expect(offsets.store(queueOf(0))).rejects.toThrow('late'), respond(new OperationFailed('timeout', 'late'))]);
    void offsets.commitAll();
    expect([await respond(), await respond()]).toEqual([['a0=5'], ['a1=5']]);
  });
});
