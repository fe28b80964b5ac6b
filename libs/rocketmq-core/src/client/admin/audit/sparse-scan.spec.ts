import type { MessageExt } from '../../../protocol/index.js';
import type { QueueRange } from '../store-reader.js';
import { SparseScan } from './sparse-scan.js';

it('finds the wanted records in each scan, but reads the others only once', async () => {
  let readCount = 0;
  async function* pages({ from, to }: QueueRange) {
    for (let queueOffset = from; queueOffset < to; queueOffset += 1) {
      readCount += 1;
      yield await Promise.resolve([{ queueOffset } as MessageExt]);
    }
  }
  const scan = new SparseScan({ pages }, {}, ({ queueOffset }) => queueOffset % 100 === 0);
  const found = async (from: number, to: number) => {
    const offsets: number[] = [];
    readCount = 0;
    const range = { address: 'h:1', queue: { topic: 'T', brokerName: 'b', queueId: 0 }, from, to };
    await scan.scan(range, ({ queueOffset }) => offsets.push(queueOffset));
    return [offsets.sort((a, b) => a - b), readCount];
  };
  expect(await found(150, 350)).toEqual([[200, 300], 200]);
  expect(await found(250, 350)).toEqual([[300], 1]);
  expect(await found(50, 450)).toEqual([[100, 200, 300, 400], 202]);
  expect(await found(50, 450)).toEqual([[100, 200, 300, 400], 4]);
});
