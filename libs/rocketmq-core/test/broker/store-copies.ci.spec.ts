import { replaceFile } from '../../src/broker/replicas/replace-file.js';
import { MemoryFileSystem } from '../../testing/memory-file-system.js';
import { A, B, CLIENT, network, NS1, NS2, scheduler, startBroker, startNameServers } from './named-brokers.js';
import { consume, send } from './named-clients.js';

beforeEach(startNameServers);

describe('a store and its copy', () => {
  const WARNING = expect.stringContaining("another store has served this broker's name") as unknown;
  const copyOf = (files: MemoryFileSystem) => files.picture('everything', network.random);

  async function run(host: string, files: MemoryFileSystem): Promise<string[]> {
    const { broker, warnings } = await startBroker(host, {}, files);
    await scheduler.advance(1000);
    await scheduler.until(broker.stop(1000));
    return warnings.filter((text) => text.includes('another store'));
  }

  it.each([
    ['while the master was stopped', true, 0],
    ['while the master was running', false, 0],
    ['several restarts ago', true, 3],
  ])('skip nothing if the copy was taken %s', async (_, isStopped, restarts) => {
    const received: string[] = [];
    const first = await startBroker(A);
    const { files } = first;
    const early = await scheduler.until(send('early', 2));
    const firstConsumer = await scheduler.until(consume(received));
    await scheduler.advance(1000);
    await scheduler.until(firstConsumer.shutdown(1000));
    await scheduler.advance(6000);
    if (isStopped) await scheduler.until(first.broker.stop(1000));
    const copy = copyOf(files);
    for (let count = 0; count < restarts; count += 1) await run(A, files);
    const { broker } = isStopped ? await startBroker(A, {}, files) : first;
    const backlog = await scheduler.until(send('backlog', 8));
    await scheduler.until(broker.stop(1000));

    const standby = await startBroker(B, {}, copy);
    const diverted = await scheduler.until(send('diverted', 6));
    const consumer = await scheduler.until(consume(received));
    await scheduler.advance(1000);
    await scheduler.until(standby.broker.stop(1000));
    await startBroker(A, {}, files);
    await scheduler.advance(30_000);
    await scheduler.until(consumer.shutdown(1000));
    expect(received).toEqual([...early, ...diverted, ...backlog]);
  });

  it.each(['stopped', 'killed'])('skip nothing if a consumer has read past the end of a copy when the master is %s', async (how) => {
    const received: string[] = [];
    const { broker, files, clock } = await startBroker(A);
    await scheduler.until(send('early', 2));
    const copy = copyOf(files);
    const consumer = await scheduler.until(consume(received));
    await scheduler.until(send('later', 4));
    await scheduler.advance(how === 'killed' ? 40_000 : 1000);
    network.cut(CLIENT, B);
    if (how === 'killed') network.kill(A, clock);
    else await scheduler.until(broker.stop(1000));
    await startBroker(B, {}, copy);
    const diverted = await scheduler.until(send('diverted', 6, '10.0.2.2'));
    network.heal();
    await scheduler.advance(60_000);
    await scheduler.until(consumer.shutdown(1000));
    expect(received.slice(-6)).toEqual(diverted);
  });

  it.each([
    ['one name server', [NS2], 2],
    ['any name server', [NS1, NS2], 40],
  ])('count as one after starts that did not reach %s', async (_, hosts, starts) => {
    const files = new MemoryFileSystem();
    await run(A, files);
    for (const host of hosts) network.cut(B, host);
    for (let count = 0; count < starts; count += 1) await run(B, files);
    expect(await run(A, files)).toEqual([]);
  });

  it('count as one after a crash between the recording of a start and its registration', async () => {
    const files = new MemoryFileSystem();
    await run(A, files);
    const starts = `1@${A}:10911\n${files.readFileSync('/store/storeStarts')?.toString()}`;
    await scheduler.until(replaceFile(files, '/store/storeStarts', starts));
    expect(await run(A, files)).toEqual([]);
  });

  it('count as two if both come from a release that recorded no starts', async () => {
    const files = new MemoryFileSystem();
    await run(A, files);
    files.removeSync('/store/storeStarts');
    const copy = copyOf(files);
    await run(A, files);
    expect([await run(A, files), await run(B, copy), await run(A, files)]).toEqual([[], [WARNING], [WARNING]]);
  });
});
