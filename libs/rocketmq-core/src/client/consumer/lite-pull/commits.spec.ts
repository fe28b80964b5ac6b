import { FakeClock } from '../../../../testing/index.js';
import { storedMessage } from '../../../../testing/stored-message.js';
import { OperationFailed } from '../../../base/index.js';
import { queueKey } from '../../message-queues.js';
import type { GroupOffsets } from '../../offsets/group-offsets.js';
import { LitePullCommits } from './commits.js';
import { AssignedQueue } from './assigned-queue.js';

function create({ autoCommit = true, failing = false, silent = false } = {}) {
  const clock = new FakeClock();
  const reported: string[] = [];
  const known = new Map<string, number>();
  const tell = (text: string): Promise<void> => {
    reported.push(text);
    if (silent) return new Promise(() => undefined);
    return failing ? Promise.reject(new OperationFailed('timeout', 'late')) : Promise.resolve();
  };
  const offsets = {
    set: (queue, offset) => void known.set(queueKey(queue), offset),
    remove: (queue) => void known.delete(queueKey(queue)),
    store: (queue) => tell(`store ${queue.queueId} ${known.get(queueKey(queue))}`),
    commit: (queue) => tell(`commit ${queue.queueId} ${known.get(queueKey(queue))}`),
    commitAll: () => tell(`all ${[...known.values()].join(',')}`),
  } as Partial<GroupOffsets> as GroupOffsets;
  const assigned = new AssignedQueue({ topic: 'T', brokerName: 'b', queueId: 0 });
  assigned.seek(0);
  assigned.put(
    Array.from({ length: 10 }, (_, queueOffset) => storedMessage({ queueOffset })),
    { minOffset: 0, maxOffset: 10 },
    10,
  );
  const commits = new LitePullCommits({ settings: { autoCommit, autoCommitIntervalMs: 100 }, offsets, queues: () => [assigned], clock });
  return { clock, reported, assigned, known, commits };
}

describe('LitePullCommits', () => {
  it('commits by itself what the caller came back from, at most once an interval', async () => {
    const { clock, reported, assigned, commits } = create();
    commits.markConsumed();
    assigned.take(3);
    commits.markConsumed();
    assigned.take(3);
    expect(reported).toEqual(['all 0']);
    await clock.advance(100);
    commits.markConsumed();
    expect(reported).toEqual(['all 0', 'all 6']);
  });

  it('commits nothing by itself when asked to', async () => {
    const { reported, assigned, commits } = create({ autoCommit: false });
    assigned.take(3);
    commits.markConsumed();
    await commits.commitAllLast(100);
    await commits.commitLast(assigned);
    expect(reported).toEqual(['commit 0 undefined', 'commit 0 undefined']);
  });

  it('commits what was handed out, or a chosen offset, and reports failures', async () => {
    const { reported, assigned, commits } = create({ autoCommit: false });
    assigned.take(4);
    await commits.commit(new Map([[assigned, undefined]]));
    await commits.commit(new Map([[assigned, 2]]));
    expect([reported, assigned.consumedOffset]).toEqual([['store 0 4', 'store 0 2'], 4]);
    await expect(commits.commit(new Map([[assigned, -1]]))).rejects.toMatchObject({ field: 'offset' });
    const failing = create({ failing: true });
    await expect(failing.commits.commit(new Map([[failing.assigned, 1]]))).rejects.toMatchObject({ reason: 'timeout' });
  });

  it('hands a queue over where the caller came back from, not where it is', async () => {
    const { reported, assigned, known, commits } = create();
    assigned.take(4);
    commits.markConsumed();
    assigned.take(4);
    await commits.commitLast(assigned);
    expect([reported, known.size]).toEqual([['all 4', 'commit 0 4'], 0]);
  });

  it('does not wait for a silent broker for ever', async () => {
    const { clock, commits } = create({ silent: true });
    const last = commits.commitAllLast(50);
    await clock.advance(50);
    await last;
    expect(clock.timerCount).toBe(0);
  });
});
