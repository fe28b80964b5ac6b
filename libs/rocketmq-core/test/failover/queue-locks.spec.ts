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

describe('the queue locks of a set with fail-over', () => {
  let bed: ReplicaBed;
  beforeEach(async () => void (bed = await ReplicaBed.start()));
  afterEach(() => bed.stop());

  async function ask(command: typeof LockBatchMq | typeof UnlockBatchMq, address: string, clientId: string, queueIds: readonly number[]) {
    const mqSet = queueIds.map((queueId) => ({ topic: 'orders', brokerName: SET.brokerName, queueId }));
    const body = encodeLockBatchRequestBody({ consumerGroup: 'billing', clientId, mqSet, onlyThisBroker: false });
    const client = new TestClient(() => address, clientId);
    return client.call(command, {}, { body }).finally(() => client.close());
  }
  const lock = async (address: string, clientId: string, queueIds: readonly number[]) =>
    decodeLockBatchResponseBody((await ask(LockBatchMq, address, clientId, queueIds)).body).lockOKMQSet.map(({ queueId }) => queueId);

  async function pair() {
    const [a, b] = await Promise.all([bed.replica('a', { brokerElectionPriority: 1 }), bed.replica('b')]);
    await bed.watch.elect(a.address);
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

  it('are renewed, but not granted, while a replica that may be elected cannot learn of them', async () => {
    const { a, b } = await pair();
    expect(await lock(a.address, 'holder', [0])).toEqual([0]);
    await bed.nameServer?.stop(200);
    await b.stop(1000);
    expect(await ask(LockBatchMq, a.address, 'holder', [1])).toMatchObject({ code: ResponseCode.SERVICE_NOT_AVAILABLE });
    expect(await lock(a.address, 'holder', [0, 1])).toEqual([0]);
  });
});
