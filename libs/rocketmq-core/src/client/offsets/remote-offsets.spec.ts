import { OperationFailed } from '../../base/index.js';
import { FakeClock } from '../../../testing/index.js';
import { silentLogger } from '../../runtime/index.js';
import { RemoteOffsets } from './remote-offsets.js';

const queue = { topic: 'T', brokerName: 'b', queueId: 0 };
const other = { topic: 'T', brokerName: 'b', queueId: 1 };

interface Options {
  readonly stored?: number;
  readonly failing?: boolean;
  readonly addressAfterRefresh?: boolean;
  /** A refresh continues until this resolves. */
  readonly refreshing?: Promise<void>;
  /** The first queue waits for a connection until this resolves. */
  readonly connecting?: Promise<void>;
  /** The broker answers a commit when this resolves. */
  readonly answering?: Promise<void>;
}

function create(options: Options = {}) {
  const reported: string[] = [];
  let refreshed = false;
  const tell = (text: string) => {
    reported.push(text);
    return options.failing === true ? Promise.reject(new OperationFailed('timeout', 'late')) : Promise.resolve();
  };
  const offsets = new RemoteOffsets({
    group: 'G',
    calls: {
      consumerOffset: () =>
        options.failing === true ? Promise.reject(new OperationFailed('timeout', 'late')) : Promise.resolve(options.stored),
      commitOffset: (_, of, offset) => tell(`sync ${of.queue.queueId} ${offset}`).then(() => options.answering),
      commitOffsetOneway: async (_, of, offset) => {
        if (options.connecting !== undefined && of.queue.queueId === 0) await options.connecting;
        await tell(`oneway ${of.queue.queueId} ${offset}`);
      },
    },
    table: {
      readAddress: (brokerName, brokerId) =>
        options.addressAfterRefresh === undefined || (refreshed && options.addressAfterRefresh)
          ? { brokerName, brokerId, address: 'h:1' }
          : undefined,
    },
    routes: {
      refresh: async () => {
        await options.refreshing;
        return (refreshed = true);
      },
    },
    logger: silentLogger,
  });
  return { offsets, reported };
}

describe('RemoteOffsets', () => {
  it('stores the first offset of a topic alone, and does not delay another topic for it', async () => {
    const answer = Promise.withResolvers<void>();
    const { offsets, reported } = create({ answering: answer.promise });
    const stores = [offsets.storeFirst(queue, 1), offsets.storeFirst(other, 2), offsets.storeFirst({ ...queue, topic: 'U' }, 3)];
    await new FakeClock().settle();
    expect(reported).toEqual(['sync 0 1', 'sync 0 3']);
    answer.resolve();
    await Promise.all(stores);
    expect(reported).toEqual(['sync 0 1', 'sync 0 3', 'sync 1 2']);
  });

  it('fails the waiting first offsets without further requests when the broker does not answer', async () => {
    const { offsets, reported } = create({ failing: true });
    const results = await Promise.allSettled([offsets.storeFirst(queue, 1), offsets.storeFirst(other, 2)]);
    expect([results.map(({ status }) => status), reported]).toEqual([['rejected', 'rejected'], ['sync 0 1']]);
  });

  it('fetches the stored offset without making it the next commit', async () => {
    const { offsets } = create({ stored: 7 });
    expect(await offsets.fetch(queue)).toBe(7);
    expect(offsets.read(queue)).toBeUndefined();
  });

  it('tells an unknown offset from a failure', async () => {
    const { offsets } = create();
    expect(await offsets.fetch(queue)).toBeUndefined();
    expect(offsets.read(queue)).toBeUndefined();
    await expect(create({ failing: true }).offsets.fetch(queue)).rejects.toMatchObject({ reason: 'timeout' });
  });

  it('commits every offset each time, so that a lost request is made good', async () => {
    const { offsets, reported } = create();
    offsets.advance(queue, 5);
    offsets.advance(other, 6);
    await offsets.commitAll();
    await offsets.commitAll();
    expect(reported).toEqual(['oneway 0 5', 'oneway 1 6', 'oneway 0 5', 'oneway 1 6']);
  });

  it('waits for the answer when it commits one queue, and commits nothing it does not know', async () => {
    const { offsets, reported } = create();
    await offsets.commit(queue);
    offsets.set(queue, 5);
    await offsets.commit(queue);
    offsets.remove(queue);
    await offsets.commit(queue);
    expect(reported).toEqual(['sync 0 5']);
  });

  it('goes on with the other queues when a commit fails', async () => {
    const { offsets, reported } = create({ failing: true });
    offsets.set(queue, 5);
    offsets.set(other, 6);
    await offsets.commitAll();
    await offsets.commit(queue);
    expect(reported).toHaveLength(3);
  });

  it('commits the other queues while one waits for a broker that is gone', async () => {
    const connecting = Promise.withResolvers<void>();
    const { offsets, reported } = create({ connecting: connecting.promise });
    offsets.set(queue, 5);
    offsets.set(other, 6);
    const committed = offsets.commitAll();
    await new FakeClock().settle();
    expect(reported).toEqual(['oneway 1 6']);
    connecting.resolve();
    await committed;
    expect(reported).toEqual(['oneway 1 6', 'oneway 0 5']);
  });

  it('says nothing of a queue that was given up while its broker was looked for, and of others the latest', async () => {
    const refreshing = Promise.withResolvers<void>();
    const { offsets, reported } = create({ addressAfterRefresh: true, refreshing: refreshing.promise });
    offsets.set(queue, 5);
    offsets.set(other, 6);
    const commits = [offsets.commitAll(), offsets.commit(queue), offsets.commit(other)];
    offsets.remove(queue);
    offsets.advance(other, 7);
    refreshing.resolve();
    await Promise.all(commits);
    expect(reported.sort()).toEqual(['oneway 1 7', 'sync 1 7']);
  });

  it('looks for a broker that it does not know', async () => {
    const found = create({ addressAfterRefresh: true, stored: 1 });
    expect(await found.offsets.fetch(queue)).toBe(1);
    await expect(create({ addressAfterRefresh: false }).offsets.fetch(queue)).rejects.toMatchObject({ reason: 'unavailable' });
  });
});
