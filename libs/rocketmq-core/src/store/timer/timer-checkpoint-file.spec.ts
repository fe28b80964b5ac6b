import { initialDataVersion } from '../../protocol/index.js';
import { decodeTimerCheckpoint, encodeTimerCheckpoint } from './timer-checkpoint-file.js';

describe('the progress within a tick', () => {
  const fields = { readTimeMs: 5000, logFlushedPosition: 52, queueOffset: 1, masterQueueOffset: 1, dataVersion: initialDataVersion };
  const checkpoint = { ...fields, partialTick: { timeMs: 5000, physicalEnd: 4711 } };

  it("follows Apache's fields, and leaves them as they are", () => {
    const bytes = encodeTimerCheckpoint(checkpoint);
    expect(bytes.subarray(0, 56)).toEqual(encodeTimerCheckpoint(fields));
    expect(decodeTimerCheckpoint(bytes)).toEqual(checkpoint);
  });

  it.each([
    ['another broker has rewritten a field', 7],
    ['its offset is damaged', 484],
  ])('is ignored when %s', (_, position) => {
    expect(decodeTimerCheckpoint(encodeTimerCheckpoint(checkpoint).fill(1, position, position + 1)).partialTick).toBeUndefined();
  });
});
