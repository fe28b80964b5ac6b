import { ClientInstance } from '../../src/client/index.js';
import { LockBatchMq } from '../../src/protocol/index.js';
import { sleep } from '../../src/runtime/index.js';
import { SimulatedCluster } from '../client/simulated-cluster.js';

const QUEUES = 8;

interface Call {
  readonly member: string;
  readonly queueOffset: number;
  readonly beganMs: number;
  endedMs: number;
}

describe('a member that joins an orderly group', () => {
  let cluster: SimulatedCluster;
  let clients: ClientInstance[];
  /** By queue. */
  let calls: Call[][];
  let requests: number[];

  beforeEach(async () => {
    cluster = await SimulatedCluster.start(QUEUES, { rebalanceLockMaxLiveTime: 60_000 });
    clients = [];
    calls = Array.from({ length: QUEUES }, () => []);
    requests = [];
  });
  afterEach(async () => {
    await cluster.scheduler.until(Promise.all(clients.map((client) => client.shutdown(0))));
    cluster.stop();
  });

  async function join(member: 'old' | 'new', callMs: number): Promise<void> {
    const { scheduler } = cluster;
    const { namesrvAddr, client: options } = cluster.remote((code) => member === 'new' && requests.push(code));
    const client = new ClientInstance({ namesrvAddr, ...options });
    clients.push(client);
    const consumer = client.pushConsumer({
      group: 'billing',
      subscriptions: new Map([['orders', '*']]),
      consumeFromWhere: 'CONSUME_FROM_FIRST_OFFSET',
      orderly: true,
      onMessage: async ({ queue, queueOffset }) => {
        const call = { member, queueOffset, beganMs: scheduler.nowMs, endedMs: Infinity };
        calls[queue.queueId]?.push(call);
        await sleep(options.clock, callMs);
        call.endedMs = scheduler.nowMs;
      },
    });
    await scheduler.until(client.start().then(() => consumer.start()));
  }

  /** For each queue that has moved, the last call of the old member and the first call of the new one. */
  const handovers = () =>
    calls.flatMap((ofQueue) => {
      const at = ofQueue.findIndex(({ member }) => member === 'new');
      return at < 0 ? [] : [{ last: ofQueue[at - 1] as Call, first: ofQueue[at] as Call }];
    });

  async function joinDuringCalls(callMs: number, afterMs: number): Promise<void> {
    await cluster.send(20 * QUEUES);
    await join('old', callMs);
    await cluster.scheduler.advance(5000, () => calls.every((ofQueue) => ofQueue.length > 0));
    await cluster.scheduler.advance(afterMs);
    await join('new', 250);
  }

  it.each([0, 120, 235])(
    'calls its listener within 300 ms of the start of the last call of 250 ms, which began %d ms earlier',
    async (ms) => {
      await joinDuringCalls(250, ms);
      await cluster.scheduler.advance(2000);
      expect(handovers()).toHaveLength(QUEUES / 2);
      for (const { last, first } of handovers()) {
        expect(first.queueOffset).toBe(last.queueOffset + 1);
        expect(first.beganMs).toBeGreaterThanOrEqual(last.endedMs);
        expect(first.beganMs - last.beganMs).toBeLessThanOrEqual(300);
      }
    },
  );

  it.each([1100, 4321, 15_050])('takes a queue within 250 ms when its lock becomes free after a call of %d ms', async (callMs) => {
    await joinDuringCalls(callMs, 0);
    await cluster.scheduler.advance(callMs + 2000);
    expect(handovers()).toHaveLength(QUEUES / 2);
    for (const { last, first } of handovers()) {
      expect(first.queueOffset).toBe(last.queueOffset + 1);
      expect(first.beganMs).toBeGreaterThanOrEqual(last.endedMs);
      expect(first.beganMs - last.endedMs).toBeLessThanOrEqual(250);
    }
  });

  it('sends fewer than ten requests a second while its queues stay locked, and asks for no lock once it has them', async () => {
    const lockRequests = () => requests.filter((code) => code === LockBatchMq.code).length;
    await joinDuringCalls(18_000, 0);
    await cluster.scheduler.advance(2000);
    expect(lockRequests()).toBeLessThanOrEqual(35);
    requests.length = 0;
    await cluster.scheduler.advance(15_000);
    expect(handovers()).toEqual([]);
    expect(requests.length).toBeLessThan(10 * 15);
    // The second renewal is due 21 s after the start.
    await cluster.scheduler.advance(5000);
    requests.length = 0;
    await cluster.scheduler.advance(15_000);
    expect([handovers().length, lockRequests()]).toEqual([QUEUES / 2, 0]);
  });
});
