import type { BrokerConfig } from '../../src/broker/index.js';
import type { MemoryFileSystem } from '../../testing/memory-file-system.js';
import { A, newBroker, scheduler, startBroker, startNameServers } from './named-brokers.js';
import { consume, send, startClient } from './named-clients.js';

beforeEach(startNameServers);

const start = (config: Partial<BrokerConfig>, files: MemoryFileSystem) => scheduler.until(newBroker(A, config, files).broker.start());

describe('timerWheelEnable=false', () => {
  const [on, off] = [
    { timerWheelEnable: true, mappedFileSizeTimerLog: 65_536 },
    { timerWheelEnable: false, mappedFileSizeTimerLog: 65_536 },
  ];

  async function storeWithTimer({ isRecalled = false, waitMs = 1000 } = {}) {
    const { broker, files } = await startBroker(A, { ...on, recallMessageEnable: true });
    await scheduler.until(send('none', 0));
    const instance = await scheduler.until(startClient());
    const producer = instance.producer({ group: 'P' });
    await scheduler.until(producer.start());
    const { recallHandle = '' } = await scheduler.until(producer.send({ topic: 'T', body: 'reminder', delayMs: 45_000 }));
    if (isRecalled) await scheduler.until(producer.recall('T', recallHandle));
    await scheduler.until(instance.shutdown(1000));
    await scheduler.advance(waitMs);
    await scheduler.until(broker.stop(1000));
    return files;
  }

  it('is refused while a timer message is pending, which the next start with the timer delivers', async () => {
    const files = await storeWithTimer();
    await expect(start(off, files)).rejects.toThrow('keep timerWheelEnable=true until');
    await scheduler.advance(60_000);
    await expect(start(off, files)).rejects.toThrow('keep timerWheelEnable=true until');
    await start(on, files);
    const received: string[] = [];
    await scheduler.until(consume(received));
    await scheduler.advance(5000);
    expect(received).toEqual(['reminder']);
  });

  it.each([
    ['delivered', { waitMs: 50_000 }],
    ['recalled', { isRecalled: true }],
  ])('starts without a warning once the message has been %s', async (_, fate) => {
    const { broker, warnings } = await startBroker(A, off, await storeWithTimer(fate));
    expect([broker.readiness().status, warnings]).toEqual(['up', []]);
  });
});

describe('a master without controller mode', () => {
  it('refuses the store of a replica until it has left its set', async () => {
    const { files } = newBroker(A);
    files.makeFolderSync('/store');
    const paths = ['/store/brokerIdentity', '/store/epochFileCheckpoint'];
    for (const path of paths) files.openSync(path, 'create').closeSync();
    await expect(start({}, files)).rejects.toThrow(/Set enableControllerMode=true.*delete brokerIdentity/);
    for (const path of paths) files.removeSync(path);
    const { broker, warnings } = await startBroker(A, {}, files);
    expect([broker.readiness().status, warnings]).toEqual(['up', []]);
  });
});
