import { Broker, type BrokerConfig } from 'rocketmq-core/broker';
import { ClientInstance } from 'rocketmq-core/client';
import { NameServer } from 'rocketmq-core/namesrv';
import { eventually, freeListenPort, MemoryFileSystem } from 'rocketmq-core/internal/testing';
import { translateCause } from '../../web/src/i18n/causes-zh.js';
import { jsonRows, runLine } from './terminal.js';

const SEGMENT_SIZE = 1 << 16;
const small = { mappedFileSizeCommitLog: SEGMENT_SIZE, maxHashSlotNum: 100, maxIndexNum: 1000, timerWheelEnable: false };
const cleanups: (() => unknown)[] = [];
let namesrvAddr: string;
let client: ClientInstance;

async function startBroker(config: Partial<BrokerConfig> = {}) {
  const files = new MemoryFileSystem();
  const lines: string[] = [];
  const logger = { log: (_level: string, text: string) => void lines.push(text) };
  const broker = new Broker({ config: { ...small, listenPort: 0, storePathRootDir: '/store', namesrvAddr, ...config }, files, logger });
  cleanups.push(() => broker.stop(0));
  await broker.start();
  return { broker, files, lines };
}

/** @returns a function that sends a message, and resolves to its status or its error */
async function startSending() {
  await client.admin().topics.createOrUpdate({ topic: 'orders', readQueueNums: 1, writeQueueNums: 1 });
  const producer = client.producer({ group: 'shop', retryTimesWhenSendFailed: 0 });
  await producer.start();
  return (size = 1) => producer.send({ topic: 'orders', body: Buffer.alloc(size) }).then(({ status }) => status, String);
}

const problems = () => jsonRows('problems', { env: { NAMESRV_ADDR: namesrvAddr } });
const refusals = async () => (await client.admin().cluster.status()).items.flatMap(({ refusal }) => refusal ?? []).join('\n');
/** Asks the admin client, because each run of the command starts a client of its own. */
const awaitRefusals = (pattern: RegExp) => eventually(String(pattern), refusals, (text) => pattern.test(text), { pauseMs: 1000 });

async function problemsEnd(): Promise<void> {
  await awaitRefusals(/^$/);
  expect(await problems()).toEqual([]);
}

async function expectProblem(text: RegExp): Promise<void> {
  expect(await problems()).toEqual([{ kind: 'not-accepting', text: expect.stringMatching(text) as unknown }]);
  // The page finds the translation by the words of the cause.
  for (const { refusal } of (await client.admin().cluster.status()).items) if (refusal) expect(translateCause(refusal)).toMatch(/请/);
}

beforeEach(async () => {
  const nameServer = new NameServer({ config: { listenPort: 0 }, files: new MemoryFileSystem() });
  await nameServer.start();
  namesrvAddr = nameServer.address;
  client = new ClientInstance({ namesrvAddr });
  await client.start();
  cleanups.push(() => nameServer.stop(0));
});

afterEach(async () => {
  await client.shutdown();
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
});

describe('a broker that refuses messages', () => {
  it('is reported with its remedy by the command and the admin client while its disk is full', async () => {
    const { broker, files } = await startBroker();
    const send = await startSending();
    expect([await send(), await problems()]).toEqual(['SEND_OK', []]);
    files.space = { total: 100, free: 7 };
    await awaitRefusals(/full/);
    await expectProblem(new RegExp(`master of broker-a at ${broker.address} refuses messages: .* is full: 93.0 % used. Free some space`));
    const { refusal = 'no refusal' } = await client.admin().cluster.figures(broker.address);
    expect(await send()).toContain(refusal);
    const printed = await runLine('problems', { env: { NAMESRV_ADDR: namesrvAddr } });
    expect(printed).toMatchObject({ code: 0, stdout: expect.stringMatching(/not-accepting .* Free some space/) as unknown });
    files.space = { total: 100, free: 50 };
    await problemsEnd();
    expect(await send()).toBe('SEND_OK');
  });

  it('is reported until its read-only disk is writable, without a further send', async () => {
    const { files } = await startBroker();
    const send = await startSending();
    files.fault = ({ kind }) => (kind === 'write' ? 'EROFS' : undefined);
    expect(await send()).toContain('EROFS');
    await expectProblem(/cannot write: .*EROFS. Make the disk writable/);
    files.fault = undefined;
    expect([await problems(), await send()]).toEqual([[], 'SEND_OK']);
  });

  it('is reported before the first send if another write has found the disk read-only', async () => {
    const { files } = await startBroker();
    files.fault = ({ kind }) => (kind === 'write' ? 'EROFS' : undefined);
    await expect(client.admin().topics.createOrUpdate({ topic: 'invoices' })).rejects.toThrow('failed to save');
    await expectProblem(/cannot write: .*EROFS/);
    files.fault = undefined;
    expect(await problems()).toEqual([]);
  });

  it('is reported while it cannot create the next segment of its log', async () => {
    const { files } = await startBroker();
    const send = await startSending();
    const size = 3000;
    files.fault = ({ path }) => (/commitlog\/0*[1-9]/.test(path) ? 'EACCES' : undefined);
    await eventually(
      'a refused send',
      () => send(size),
      (result) => result.includes('EACCES'),
      { pauseMs: 0 },
    );
    await expectProblem(/cannot write: .*EACCES/);
    files.fault = undefined;
    expect([await problems(), await send(size)]).toEqual([[], 'SEND_OK']);
  });

  it('is reported while a sync hangs, and for good after a sync has failed', async () => {
    const { files } = await startBroker({ flushDiskType: 'SYNC_FLUSH', syncFlushTimeout: 100 });
    const send = await startSending();
    const release = files.holdSyncs();
    cleanups.push(release);
    expect(await send()).toContain('responded with FLUSH_DISK_TIMEOUT');
    await awaitRefusals(/blocked/);
    await expectProblem(/the disk has blocked writes/);
    expect(await send()).toContain('busy');
    release();
    await problemsEnd();
    files.fault = ({ kind }) => (kind === 'sync' ? 'EIO' : undefined);
    expect(await send()).toContain('EIO');
    files.fault = undefined;
    await expectProblem(/the store has failed: .*EIO.* restart the broker/);
  });

  it('is reported while it lacks a slave, and so is a slave only while its disk is full', async () => {
    await startBroker({ brokerRole: 'SYNC_MASTER', inSyncReplicas: 2, haListenPort: await freeListenPort() });
    const send = await startSending();
    expect(await send()).toContain('in sync');
    await expectProblem(/master of broker-a .* in sync.*\. Start the missing slaves/);
    const { files } = await startBroker({ brokerRole: 'SLAVE', brokerId: 1, brokerPermission: 4 });
    await problemsEnd();
    expect(await send()).toBe('SEND_OK');
    files.space = { total: 100, free: 1 };
    await awaitRefusals(/full/);
    expect(await problems()).toContainEqual({
      kind: 'not-accepting',
      text: expect.stringMatching(/slave of broker-a .* is full/) as unknown,
    });
  });

  it('is not what a slave claims to be while it copies into its reserve, which is a problem of its own', async () => {
    await startBroker({ brokerRole: 'SYNC_MASTER', inSyncReplicas: 2, haListenPort: await freeListenPort() });
    const send = await startSending();
    const { files, lines } = await startBroker({ brokerRole: 'SLAVE', brokerId: 1 });
    await problemsEnd();
    const awaitLine = (words: string) => eventually(() => lines.some((line) => line.includes(words)));
    files.space = { total: 100, free: 7 };
    await awaitLine('still copies');
    const text = expect.stringMatching(
      /slave of broker-a .* will stop if its disk gets 95.0 % full\. The sends of a SYNC_MASTER then fail/,
    );
    expect([await send(), await problems()]).toEqual(['SEND_OK', [{ kind: 'slave-disk', text }]]);
    expect(lines.join()).not.toContain('writes are refused');
    files.space = { total: 100, free: 4 };
    await awaitLine('writes are refused');
    expect(await problems()).not.toContainEqual(expect.objectContaining({ kind: 'slave-disk' }));
    files.space = { total: 100, free: 50 };
    await problemsEnd();
  });

  it('is reported after it has stopped, as the broker program does when a sync has failed', async () => {
    await expectProblem(/^no broker is registered/);
    const { broker } = await startBroker();
    await startBroker({ brokerName: 'broker-b' });
    expect(await problems()).toEqual([]);
    await broker.stop(1000);
    await expectProblem(/^broker-a is not running. Find the cause in its log/);
  });

  it('is reported from wipeWritePerm until addWritePerm, after which the command says that all is well', async () => {
    await startBroker();
    await startBroker({ brokerName: 'broker-b' });
    const env = { NAMESRV_ADDR: namesrvAddr };
    await runLine('wipeWritePerm -b broker-b', { env });
    await expectProblem(/^the master of broker-b .* wipeWritePerm. Run "rocketmq addWritePerm -b broker-b"/);
    await runLine('addWritePerm -b broker-b', { env });
    expect(await runLine('problems', { env })).toMatchObject({ code: 0, stdout: '', stderr: 'rocketmq: no problems were found\n' });
  });

  it.each([
    [{ brokerPermission: 4 }, /forbidden by brokerPermission=4. Set brokerPermission=6/],
    [{ startAcceptSendRequestTimeStamp: Date.UTC(2100, 0) }, /until 2100-01-01.* remove startAcceptSendRequestTimeStamp/],
  ])('is reported with the setting %j', async (config, text) => {
    await startBroker(config);
    await expectProblem(text);
  });
});
