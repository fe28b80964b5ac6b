import { storedMessage } from '../../../testing/stored-message.js';
import { QueueContinuity } from './queue-continuity.js';

it('asks the broker after a pause only if the next message may have been stored during that pause', async () => {
  let [nowMs, queueOffset, requestCount] = [0, 0, 0];
  const ask = () => {
    requestCount += 1;
    return Promise.resolve({ header: { timestamp: 9000 } } as never);
  };
  const parts = { calls: { ask }, callTimeoutMs: 1000, clock: { monotonic: () => nowMs } };
  const continuity = new QueueContinuity({ topic: 'T', brokerName: 'b', queueId: 0 }, parts);
  const pullAfter = async (pauseMs: number, storeTimestamp: number) => {
    nowMs += pauseMs;
    continuity.beforePull();
    const messages = [{ ...storedMessage({ queueOffset }), storeTimestamp }];
    const pull = { address: 'broker', queueOffset, minOffset: 0 };
    const bounds = { minOffset: 0, maxOffset: 100 };
    const { kind } = await continuity.checked({ kind: 'found', messages, bounds, nextOffset: ++queueOffset, nextBrokerId: 0 }, pull);
    return [kind, requestCount];
  };
  await pullAfter(0, 5000);
  await pullAfter(100, 5010);
  for (const storeTimestamp of [5020, 5500, 6000]) expect(await pullAfter(1000, storeTimestamp)).toEqual(['found', 0]);
  expect(await pullAfter(1000, 9000)).toEqual(['moved', 1]);
});
