import type { BrokerConfig } from '../../src/broker/index.js';
import {
  decodeLockBatchResponseBody,
  encodeLockBatchRequestBody,
  LockBatchMq,
  ResponseCode,
  UnlockBatchMq,
} from '../../src/protocol/index.js';
import { TestClient } from '../broker/broker-fixture.js';
import { ReplicaBed } from './replica-bed.js';
import { SET, until } from './set-watch.js';

const SHORT_LOCKS = { rebalanceLockMaxLiveTime: 6000 };

describe('the queue locks of a set with fail-over', () => {
  let bed: ReplicaBed;
  beforeEach(async () => void (bed = await ReplicaBed.start()));
  afterEach(() => bed.stop());

  /** @param from a client id, or the epoch of a master that copies a lock */
  async function ask(
    command: typeof LockBatchMq | typeof UnlockBatchMq,
    address: string,
    from: string | number,
    queueIds: readonly number[],
  ) {
    const [clientId, masterEpoch] = typeof from === 'string' ? [from] : ['holder', from];
    const mqSet = queueIds.map((queueId) => ({ topic: 'orders', brokerName: SET.brokerName, queueId }));
    const body = encodeLockBatchRequestBody({
      consumerGroup: 'billing',
      clientId,
      mqSet,
      masterEpoch,
      onlyThisBroker: masterEpoch !== undefined,
    });
    const client = new TestClient(() => address, clientId);
    return client.call(command, {}, { body }).finally(() => client.close());
  }
  const lock = async (address: string, clientId: string, queueIds: readonly number[]) =>
    decodeLockBatchResponseBody((await ask(LockBatchMq, address, clientId, queueIds)).body).lockOKMQSet.map(({ queueId }) => queueId);

  async function pair(config: Partial<BrokerConfig> = {}) {
    const a = await bed.replica('a', config);
    await bed.watch.inSync(1);
    const b = await bed.replica('b', config);
    await bed.watch.inSync(2);
    return { a, b };
  }

  it('stay with their holders when the master changes, also to a replica that has restarted since', async () => {
    const { a, b } = await pair();
    expect(await lock(a.address, 'holder', [0, 1])).toEqual([0, 1]);
    await ask(UnlockBatchMq, a.address, 'holder', [1]);
    expect(await lock(a.address, 'holder', [2])).toEqual([2]);
    await a.stop(1000);
    await bed.watch.inSync(1);
    expect(await lock(b.address, 'other', [0, 1, 2])).toEqual([1]);

    const again = await bed.replica('a');
    await bed.watch.inSync(2);
    await until('a further lock', () => lock(b.address, 'holder', [3]));
    await b.stop(1000);
    await bed.watch.inSync(1);
    expect(await lock(again.address, 'third', [0, 1, 2, 3, 4])).toEqual([4]);
    expect(await lock(again.address, 'holder', [0, 1, 2, 3])).toEqual([0, 2, 3]);
  });

  it('are renewed at once when the last slave has stopped, and granted when it is known to be down', async () => {
    const { a, b } = await pair();
    expect(await lock(a.address, 'holder', [0])).toEqual([0]);
    await bed.nameServer?.stop(200);
    await b.stop(1000);
    expect(await lock(a.address, 'holder', [0, 1])).toEqual([0]);
    expect(await until('a further lock', () => lock(a.address, 'other', [0, 2]))).toEqual([2]);
  });

  it.each([
    ['the slave that was away', 'b'],
    ['the same replica after a restart', 'a'],
  ])('of a lone master run out before %s grants any', async (_, successor) => {
    const { a, b } = await pair(SHORT_LOCKS);
    await until('a lock with the slave', () => lock(a.address, 'holder', [1]));
    await b.stop(1000);
    await until('a lock without it', () => lock(a.address, 'holder', [0]));
    await a.stop(1000);
    const next = await bed.replica(successor, SHORT_LOCKS);
    const answer = () => ask(LockBatchMq, next.address, 'other', [0]);
    const ofMaster = await until('a master', answer, ({ remark }) => remark?.includes('is a slave') !== true);
    expect(ofMaster).toMatchObject({
      code: ResponseCode.SERVICE_NOT_AVAILABLE,
      remark: expect.stringContaining('did not inherit') as string,
    });
    expect(await until('the lock', () => lock(next.address, 'other', [0]))).toEqual([0]);
  });

  it('are not taken from a client by a slave, nor from a master that was replaced', async () => {
    const { a, b } = await pair();
    await bed.watch.elect(b.address);
    await bed.watch.inSync(2);
    const refusal = { code: ResponseCode.SERVICE_NOT_AVAILABLE };
    for (const command of [LockBatchMq, UnlockBatchMq]) {
      expect(await ask(command, a.address, 'holder', [0])).toMatchObject(refusal);
      for (const { address } of [a, b]) expect(await ask(command, address, 1, [0])).toMatchObject(refusal);
    }
  });
});
