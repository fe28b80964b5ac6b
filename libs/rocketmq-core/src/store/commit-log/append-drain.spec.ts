import { MemoryFileSystem } from '../../../testing/memory-file-system.js';
import { Scheduler, SimulatedProcess } from '../../../testing/scheduler.js';
import { makeStore, messageDraft } from '../../../testing/store-fixtures.js';
import { MIB } from '../../base/index.js';

describe('a store that stops while an append waits for the zeros ahead of the log', () => {
  it('waits for the disk without polling, and stores the message', async () => {
    const scheduler = new Scheduler();
    const files = new MemoryFileSystem();
    files.latency = () => new Promise((resolve) => scheduler.after(100, resolve));
    const config = { flushDiskType: 'SYNC_FLUSH', mappedFileSizeCommitLog: 8 * MIB } as const;
    const store = makeStore(files, config, { clock: new SimulatedProcess(scheduler) });
    await scheduler.until(store.open());
    // Large enough to reach the portion of zeros that is being written.
    const outcome = store.append(messageDraft({ body: Buffer.alloc(3 * MIB) }));
    await scheduler.until(store.close());
    expect(await outcome).toMatchObject({ kind: 'ok' });
    expect(scheduler.eventCount).toBeLessThan(1000);
  });
});
