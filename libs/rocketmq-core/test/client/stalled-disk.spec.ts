import { Broker } from '../../src/broker/index.js';
import type { ProducerOptions, SendFailed, SendOptions } from '../../src/client/index.js';
import { sleep, SystemClock } from '../../src/runtime/index.js';
import { MemoryFileSystem } from '../../testing/index.js';
import { Cluster } from './cluster.js';

const topic = 'orders';
const STALL_MS = 4000;
const SENDS = 12;
const clock = new SystemClock();

let cluster: Cluster;
let broker: Broker;
let files: MemoryFileSystem;

beforeEach(async () => {
  cluster = await Cluster.start([]);
  files = new MemoryFileSystem();
  const place = { listenPort: 0, namesrvAddr: cluster.namesrvAddr, storePathRootDir: '/store', mappedFileSizeCommitLog: 8 << 20 };
  broker = new Broker({ config: { ...place, flushDiskType: 'SYNC_FLUSH' }, files });
  await broker.start();
});
afterEach(async () => {
  await cluster.stop();
  await broker.stop(1000);
});

/** Sends a message every 300 ms while the disk stalls. @returns the result of each send, the number of stored messages, and the errors in the log */
async function sendDuringStall(producerOptions: Partial<ProducerOptions>, options: SendOptions = {}) {
  const errors: string[] = [];
  const client = await cluster.client({ logger: { log: (level, text) => void (level === 'error' && errors.push(text)) } });
  await client.admin().topics.createOrUpdate({ topic, readQueueNums: 1, writeQueueNums: 1 });
  const producer = client.producer({ group: 'shop', ...producerOptions });
  await producer.start();
  const send = () => producer.send({ topic, body: 'order' }, options);
  await send();
  const stall = sleep(clock, STALL_MS).then(files.holdSyncs());
  const results = await Promise.all(
    Array.from({ length: SENDS }, (_, at) =>
      sleep(clock, 300 * at)
        .then(send)
        .then(
          ({ status }) => status,
          ({ outcome }: SendFailed) => outcome,
        ),
    ),
  );
  await stall;
  return { results: new Set(results), stored: (await send()).queueOffset - 1, errors };
}

describe('while the disk of a broker stalls for four seconds', () => {
  it('the sends that time out fail alone, and no message is stored twice', async () => {
    expect(await sendDuringStall({})).toEqual({ results: new Set(['unknown', 'SEND_OK']), stored: SENDS, errors: [] });
  });

  it.each<[string, Partial<ProducerOptions>, SendOptions]>([
    ['a send with waitForBrokerMs', { waitForBrokerMs: 60_000 }, {}],
    ['a send of the outbox relay', {}, { failsFast: true, needsConfirmation: true }],
    ['a send with a time limit for each attempt', { sendMsgTimeoutMs: 10_000, sendMsgMaxTimeoutPerRequestMs: 2000 }, {}],
  ])('%s waits for its first request', async (_, producerOptions, options) => {
    expect(await sendDuringStall(producerOptions, options)).toEqual({ results: new Set(['SEND_OK']), stored: SENDS, errors: [] });
  });

  it("a call's own timeoutMs still ends a send with waitForBrokerMs", async () => {
    const expected = { results: new Set(['unknown', 'SEND_OK']), stored: SENDS, errors: [] };
    expect(await sendDuringStall({ waitForBrokerMs: 60_000 }, { timeoutMs: 3000 })).toEqual(expected);
  });
});
