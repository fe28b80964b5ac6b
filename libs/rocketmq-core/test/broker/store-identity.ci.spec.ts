import { ABSENT_BROKERS, AbsentBrokers, GetBrokerClusterInfo } from '../../src/protocol/index.js';
import type { ByteStream } from '../../src/remoting/index.js';
import { sleep } from '../../src/runtime/index.js';
import { MemoryFileSystem } from '../../testing/memory-file-system.js';
import {
  A,
  B,
  CLIENT,
  client,
  limits,
  masters,
  nameServerWarnings,
  network,
  NS1,
  NS2,
  refusedFor,
  restartNameServer,
  scheduler,
  startBroker,
  startNameServers,
} from './named-brokers.js';
import { consume, send, startClient } from './named-clients.js';

beforeEach(startNameServers);

describe('a master whose name was used by a broker with an empty store', () => {
  it.each([
    ['at its old address', A, false],
    ['at a new address', '10.0.0.3', false],
    ['at a new address after a refusal', '10.0.0.3', true],
  ])('delivers its whole backlog when it returns %s', async (_, host, isRefused) => {
    const received: string[] = [];
    const { broker, files } = await startBroker(A);
    const early = await scheduler.until(send('early', 2));
    const firstConsumer = await scheduler.until(consume(received));
    await scheduler.advance(1000);
    await scheduler.until(firstConsumer.shutdown(1000));
    const backlog = await scheduler.until(send('backlog', 8));
    await scheduler.until(broker.stop(1000));

    const stray = await startBroker(B);
    const diverted = await scheduler.until(send('diverted', 6));
    const consumer = await scheduler.until(consume(received));
    await scheduler.advance(1000);
    const refused = isRefused ? (await startBroker(host, {}, files)).broker : undefined;
    await scheduler.until(stray.broker.stop(1000));
    await scheduler.advance(6000);
    expect(refused?.readiness()).toEqual(refused && refusedFor(B));
    if (refused !== undefined) await scheduler.until(refused.stop(1000));

    await startBroker(host, {}, files);
    await scheduler.advance(30_000);
    await scheduler.until(consumer.shutdown(1000));
    expect(received).toEqual([...early, ...diverted, ...backlog]);
    expect(files.existsSync('/store/displaced')).toBe(false);
  });

  it('delivers its whole backlog to a consumer that was cut off for minutes', async () => {
    const received: string[] = [];
    const { broker, files } = await startBroker(A);
    const early = await scheduler.until(send('early', 2));
    const firstConsumer = await scheduler.until(consume(received));
    await scheduler.advance(1000);
    await scheduler.until(firstConsumer.shutdown(1000));
    const backlog = await scheduler.until(send('backlog', 8));
    await scheduler.until(broker.stop(1000));
    const stray = await startBroker(B);
    const diverted = await scheduler.until(send('diverted', 6));
    const consumer = await scheduler.until(consume(received));
    await scheduler.advance(1000);
    network.cut(CLIENT, A);
    await scheduler.until(stray.broker.stop(1000));
    await startBroker(A, {}, files);
    await scheduler.advance(400_000);
    network.heal();
    await scheduler.advance(60_000);
    await scheduler.until(consumer.shutdown(1000));
    expect(received).toEqual([...early, ...diverted, ...backlog]);
  });

  it.each([
    ['has only moved and moved back', false, []],
    ['has reported the other store once', true, [expect.stringContaining("another store has served this broker's name")]],
  ])('repeats nothing after a lost connection if it %s', async (_, isStray, expectedWarnings) => {
    const { broker, files } = await startBroker(A);
    await scheduler.until(broker.stop(1000));
    await scheduler.until((await startBroker(B, {}, isStray ? undefined : files)).broker.stop(1000));
    const { clock, warnings } = await startBroker(A, {}, files);
    const sent = await scheduler.until(send('order', 40));
    const received: string[] = [];
    const streams: ByteStream[] = [];
    const instance = await scheduler.until(startClient(streams));
    const onMessage = ({ body }: { body: Buffer }) => sleep(clock, 500).then(() => void received.push(body.toString()));
    await scheduler.until(instance.pushConsumer({ group: 'G', subscriptions: new Map([['T', '*']]), orderly: true, onMessage }).start());
    await scheduler.advance(3000);
    for (const stream of [...streams]) stream.destroy();
    await scheduler.advance(60_000);
    await scheduler.until(instance.shutdown(1000));
    expect([received, warnings]).toEqual([sent, expectedWarnings]);
  });

  it.each(['an offset that its own client has set', 'a time'])('lets a new group start at %s', async (start) => {
    const { broker, files } = await startBroker(A);
    await scheduler.until(send('old', 3));
    await scheduler.until(broker.stop(1000));
    await scheduler.until((await startBroker(B)).broker.stop(1000));
    const { clock } = await startBroker(A, {}, files);
    await scheduler.advance(1000);
    const from = { consumeFromWhere: 'CONSUME_FROM_TIMESTAMP', consumeTimestamp: clock.now() } as const;
    const wanted = await scheduler.until(send('new', 2));

    const instance = await scheduler.until(startClient());
    const { groups, offsets } = instance.admin();
    await scheduler.until(groups.createOrUpdate({ groupName: 'G' }, 'all'));
    if (start !== 'a time') await scheduler.until(offsets.commit('G', { topic: 'T', brokerName: 'b', queueId: 0 }, 3));
    const received: string[] = [];
    const onMessage = ({ body }: { body: Buffer }) => void received.push(body.toString());
    await scheduler.until(instance.pushConsumer({ ...from, group: 'G', subscriptions: new Map([['T', '*']]), onMessage }).start());
    await scheduler.advance(30_000);
    await scheduler.until(instance.shutdown(1000));
    expect(received).toEqual(wanted);
  });
});

describe('a slave that is promoted while its master runs', () => {
  async function promote() {
    const old = await startBroker(A);
    const slave = await startBroker(B, { brokerRole: 'SLAVE', brokerId: 1 });
    await scheduler.until(slave.broker.stop(1000));
    return { old, next: await startBroker(B, {}, slave.files) };
  }

  it.each([0, 1])('takes over once the master has stopped, after %d restarts of its own', async (restarts) => {
    const { old, next: first } = await promote();
    if (restarts > 0) await scheduler.until(first.broker.stop(1000));
    const next = restarts > 0 ? await startBroker(B, {}, first.files) : first;
    await restartNameServer();
    await scheduler.advance(20_000);
    expect([next.broker.readiness(), await masters()]).toEqual([refusedFor(A), [A, A]]);
    expect(next.warnings.filter((text) => /name/.test(text))).toEqual([
      'this broker is out of service because another master has its name',
    ]);
    await scheduler.until(old.broker.stop(1000));
    await scheduler.advance(6000);
    expect([next.broker.readiness().status, await masters()]).toEqual(['up', [B, B]]);
  });

  it('stays out of a name server that has lost the master', async () => {
    await promote();
    network.cut(A, NS2);
    await restartNameServer();
    await scheduler.advance(20_000);
    expect(await masters()).toEqual([A, undefined]);
  });

  it('is refused for good like any other master once it has had the name', async () => {
    const { old, next } = await promote();
    await scheduler.until(old.broker.stop(1000));
    await scheduler.advance(6000);
    await scheduler.until(next.broker.stop(1000));
    const successor = await startBroker(A);
    await startBroker(B, {}, next.files);
    await scheduler.until(successor.broker.stop(1000));
    await scheduler.advance(20_000);
    expect(await masters()).toEqual([undefined, undefined]);
  });
});

describe('a stopped broker', () => {
  async function absentBrokers(): Promise<string[]> {
    await scheduler.advance(2000);
    const options = { ...limits, ext: new Map([[ABSENT_BROKERS, 'true']]) };
    const { ext } = await scheduler.until(client.invoke(`${NS1}:9876`, GetBrokerClusterInfo, {}, options));
    return AbsentBrokers.decode(ext.get(ABSENT_BROKERS) ?? '').brokers.map(({ brokerName }) => brokerName);
  }

  it.each([
    ['is forgotten when its store returns under another name', true, []],
    ['is remembered when another store takes its address', false, ['b']],
  ])('%s', async (_, isSameStore, absent) => {
    await startBroker(B, { brokerName: 'other' });
    const { broker, files } = await startBroker(A);
    await scheduler.until(broker.stop(1000));
    await startBroker(A, { brokerName: 'renamed' }, isSameStore ? files : undefined);
    expect(await absentBrokers()).toEqual(absent);
  });

  it('is remembered if an older copy of its store starts under another name', async () => {
    await startBroker(B, { brokerName: 'other' });
    const { broker, files } = await startBroker(A);
    await scheduler.until(broker.stop(1000));
    const copy = files.picture('everything', network.random);
    await scheduler.until((await startBroker(A, {}, files)).broker.stop(1000));
    await startBroker(A, { brokerName: 'copy' }, copy);
    expect(await absentBrokers()).toEqual(['b']);
  });

  it('is reported as renamed, with a warning about sharding keys, after starts that the name server has missed', async () => {
    await startBroker(B, { brokerName: 'other' });
    const { broker, files } = await startBroker(A);
    await scheduler.until(broker.stop(1000));
    await scheduler.until((await startBroker(A, { namesrvAddr: `${NS2}:9876` }, files)).broker.stop(1000));
    await startBroker(A, { brokerName: 'renamed' }, files);
    expect(await absentBrokers()).toEqual([]);
    expect(nameServerWarnings).toContainEqual(expect.stringContaining('sharding keys may move'));
  });

  it('is remembered if a copy of its store was already running under another name', async () => {
    const { broker, files } = await startBroker(A);
    const copy = new MemoryFileSystem();
    copy.makeFolderSync('/store');
    const file = copy.openSync('/store/storeId', 'create');
    file.writeSync(files.readFileSync('/store/storeId') ?? Buffer.alloc(0), 0);
    file.closeSync();
    await startBroker(B, { brokerName: 'copy' }, copy);
    await scheduler.until(broker.stop(1000));
    await scheduler.advance(40_000);
    expect(await absentBrokers()).toEqual(['b']);
  });
});
