import { ResponseCode } from '../../protocol/index.js';
import { CallRefused } from '../errors.js';
import type { AdminCall } from './admin-call.js';
import { StoreReader } from './store-reader.js';

const address = '127.0.0.1:10911';
const queue = { topic: 'orders', brokerName: 'a', queueId: 0 };
const CONGESTED = '[OVERLOAD]the client has not read earlier responses';

/** A real connection is congested only if its reader happens to be slower than the broker. */
function readerAfter(refusals: number, remark: string): StoreReader {
  let left = refusals;
  const answer = (result: object) => () =>
    left-- > 0 ? Promise.reject(new CallRefused('a read', address, { code: ResponseCode.SYSTEM_BUSY, remark })) : Promise.resolve(result);
  const call = { read: answer({ messages: [], nextOffset: 1 }), broker: answer({ ext: new Map() }), nameInCluster: String };
  return new StoreReader(call as unknown as AdminCall);
}

async function scan(reader: StoreReader): Promise<unknown[]> {
  const messages: unknown[] = [];
  for await (const message of reader.read({ address, queue, from: 0, to: 1 }, {})) messages.push(message);
  return messages;
}

const lookUp = (reader: StoreReader) => reader.withId(address, queue.topic, 'id', {});

describe.each([
  ['a scan', scan],
  ['a query of the index', lookUp],
])('%s', (_, read) => {
  it('is repeated while earlier responses fill the connection', async () => {
    expect(await read(readerAfter(3, CONGESTED))).toEqual([]);
  });

  it('fails if the connection stays full', async () => {
    await expect(read(readerAfter(Infinity, CONGESTED))).rejects.toThrow('has not read earlier responses');
  });

  it('is not repeated at a broker that is busy for another reason', async () => {
    await expect(read(readerAfter(1, '[OVERLOAD]system busy'))).rejects.toThrow('system busy');
  });
});
