import { createHash } from 'node:crypto';
import type { JavaMessage } from '../kit/java-driver-lines.js';
import { JavaDriver } from '../kit/java-driver.js';
import { itInLongSet } from '../kit/sizes.js';
import { type Cluster, clientVersions, playsEveryScene, servers } from './clusters.js';
import { javaClientProperties } from './scenarios/short-settings.js';

const bodyOf = (key: string, size = 0): Buffer => Buffer.from(key.padEnd(size, ' '));
const md5 = (body: Buffer): string => createHash('md5').update(body).digest('hex');
const keysOf = (messages: readonly JavaMessage[]): string[] => messages.map(({ keys }) => keys ?? '').sort();
const numbered = (prefix: string, count: number, first = 0): string[] =>
  Array.from({ length: count }, (_, at) => `${prefix}-${first + at}`);
const place = ({ brokerName, queueId, queueOffset }: { brokerName: string; queueId: number; queueOffset: number }): string =>
  `${brokerName}:${queueId}:${queueOffset}`;

describe.each(servers)('$title with Java clients', (server) => {
  let cluster: Cluster;
  const drivers = new Map<string, JavaDriver>();
  const driverOf = (version: string): JavaDriver => {
    const driver = drivers.get(version);
    if (driver === undefined) throw new Error(`no driver ${version}`);
    return driver;
  };

  beforeAll(async () => {
    cluster = await server.start();
    const started = await Promise.all(
      clientVersions.map((version) => JavaDriver.start(version, cluster.nameServers, javaClientProperties)),
    );
    for (const [at, version] of clientVersions.entries()) {
      const driver = started[at];
      if (driver === undefined) continue;
      drivers.set(version, driver);
      await driver.producer({ name: 'p', compressOver: 1000 });
    }
  }, 240_000);

  afterAll(async () => {
    await Promise.all([...drivers.values()].map((driver) => driver.stop()));
    await cluster.stop();
  }, 240_000);

  describe.each(clientVersions)('%s', (version) => {
    const named = (what: string): string => `${what}-${version.replaceAll('.', '-')}`;

    it('sends in every way, and one consumer receives all as it was sent', async () => {
      const driver = driverOf(version);
      const topic = named('every-way');
      const common = { name: 'p', topic, tags: 'A,B', properties: { colour: 'grün', 'a b=c': '\t1 2' } };
      const sync = await driver.send({ ...common, mode: 'sync', prefix: 'sync', count: 20 });
      const async = await driver.send({ ...common, mode: 'async', prefix: 'async', count: 20 });
      const chosen = await driver.send({ ...common, mode: 'selector', prefix: 'chosen', count: 5, queueId: 2 });
      const batch = await driver.send({ ...common, mode: 'batch', prefix: 'batch', count: 7 });
      const big = await driver.send({ ...common, mode: 'sync', prefix: 'big', count: 2, size: 100_000 });
      await driver.send({ ...common, mode: 'oneway', prefix: 'oneway', count: 20 });
      for (const { failures } of [sync, async, chosen, batch, big]) expect(failures).toEqual([]);
      const acknowledged = [...sync.results, ...async.results, ...chosen.results, ...big.results];
      expect(acknowledged).toHaveLength(47);
      expect(new Set(acknowledged.map(place)).size).toBe(47);
      expect(chosen.results.map(({ queueId }) => queueId)).toEqual([2, 2, 2, 2, 2]);
      expect(batch.results).toMatchObject([{ status: 'SEND_OK', msgId: expect.stringMatching(/^[0-9A-F]+(,[0-9A-F]+){6}$/) }]);

      const consumer = named('c');
      await driver.routed(topic);
      await driver.consumer({ name: consumer, group: named('every-way-group'), topic });
      await driver.until('all received', () => driver.received(consumer).length >= 74);
      const received = driver.received(consumer);
      const sentKeys = [
        ...numbered('sync', 20),
        ...numbered('async', 20),
        ...numbered('chosen', 5),
        ...numbered('batch', 7),
        ...numbered('big', 2),
        ...numbered('oneway', 20),
      ];
      expect(keysOf(received)).toEqual(sentKeys.sort());
      for (const message of received) {
        const key = message.keys ?? '';
        const body = bodyOf(key, key.startsWith('big') ? 100_000 : 0);
        const tags = Number(key.split('-')[1]) % 2 === 0 ? 'A' : 'B';
        expect(message).toMatchObject({
          topic,
          tags,
          bodyLength: body.length,
          bodyMd5: md5(body),
          reconsumeTimes: 0,
          properties: { colour: 'grün', 'a b=c': '\t1 2' },
        });
      }
      for (const result of acknowledged) {
        expect(result.status).toBe('SEND_OK');
        const message = received.find(({ keys }) => keys === result.keys);
        expect(message).toMatchObject({
          msgId: result.msgId,
          brokerName: result.brokerName,
          queueId: result.queueId,
          queueOffset: result.queueOffset,
        });
      }
      expect(batch.results[0]?.msgId.split(',').sort()).toEqual(
        received
          .filter(({ keys }) => keys?.startsWith('batch') === true)
          .map(({ msgId }) => msgId)
          .sort(),
      );
      await driver.stopConsumer(consumer);
    }, 240_000);

    if (!playsEveryScene(version)) return;

    it('filters by tag', async () => {
      const driver = driverOf(version);
      const topic = named('tags');
      await driver.send({ name: 'p', topic, prefix: 'tagged', count: 30, tags: 'A,B,C' });
      const consumer = named('tag-c');
      await driver.routed(topic);
      await driver.consumer({ name: consumer, group: named('tag-group'), topic, expression: 'A || C' });
      await driver.until('all received', () => driver.received(consumer).length >= 20);
      await driver.send({ name: 'p', topic, prefix: 'late', count: 3, tags: 'B,A,B' });
      await driver.until('the late one', () => driver.received(consumer).some(({ keys }) => keys === 'late-1'));
      expect(driver.received(consumer).filter(({ tags }) => tags === 'B')).toEqual([]);
      expect(driver.received(consumer)).toHaveLength(21);
      await driver.stopConsumer(consumer);
    }, 240_000);

    it('pulls, searches, commits and asks for offsets', async () => {
      const driver = driverOf(version);
      const topic = named('pull');
      // Of the consumer of the test before: a broker takes offsets only of groups that it knows.
      const group = named('tag-group');
      const { results } = await driver.send({ name: 'p', topic, mode: 'selector', queueId: 1, prefix: 'pulled', count: 50 });
      expect(results.map(({ queueOffset }) => queueOffset)).toEqual(Array.from({ length: 50 }, (_, at) => at));
      const all = await driver.pullAll(50, { topic, queueId: 1 });
      expect(all.map(({ keys }) => keys)).toEqual(numbered('pulled', 50));
      expect(await driver.responseSizes({ topic, queueId: 1, batch: 50 })).toEqual([32, 18]);
      const some = await driver.pull({ topic, queueId: 1, from: 40, count: 5 });
      expect(some.map(({ queueOffset }) => queueOffset)).toEqual([40, 41, 42, 43, 44]);
      expect(await driver.pull({ topic, queueId: 1, from: 50 })).toEqual([]);
      expect(await driver.pull({ topic, queueId: 1, from: 500 })).toEqual([]);

      const time = all[20]?.storeTimestamp ?? 0;
      const firstAtTime = all.find(({ storeTimestamp }) => storeTimestamp >= time)?.queueOffset;
      await driver.commit({ group, topic, queueId: 1, offset: 33 });
      const queues = await driver.offsets(topic, { group, time });
      expect(queues.map(({ queueId, min, max }) => ({ queueId, min, max }))).toEqual(
        [0, 1, 2, 3].map((queueId) => ({ queueId, min: 0, max: queueId === 1 ? 50 : 0 })),
      );
      const [unused, used] = queues;
      expect(used).toMatchObject({ atTime: firstAtTime, committed: 33, earliest: all[0]?.storeTimestamp });
      // For a queue that is still empty ours answers its first offset, Apache that there is none.
      if (server.isOurs) expect(unused?.committed).toBe(0);
      else expect(unused?.committed).toBeLessThan(0);
    }, 240_000);

    it('shares the queues among the consumers of a group and takes over those of one that left', async () => {
      const driver = driverOf(version);
      const topic = named('shared');
      const group = named('shared-group');
      const names = [named('s1'), named('s2'), named('s3')];
      await driver.send({ name: 'p', topic, prefix: 'shared-first', count: 8 });
      await driver.routed(topic);
      for (const name of names) await driver.consumer({ name, group, topic });
      const byName = (prefix: string): JavaMessage[][] =>
        names.map((name) => driver.received(name).filter(({ keys }) => keys?.startsWith(`${prefix}-`) === true));
      const isComplete = (prefix: string, count: number): boolean => new Set(keysOf(byName(prefix).flat())).size === count;
      // The broker tells the members when another joins; each round reaches every queue.
      // While the queues change hands a message may be seen twice, or all of them by one member: rounds are sent until one is shared as it should be.
      const isShared = (prefix: string): boolean => {
        const members = byName(prefix);
        const queues = members.flatMap((messages) => [...new Set(messages.map(({ queueId }) => queueId))]);
        return members.every(({ length }) => length > 0) && members.flat().length === 40 && queues.sort().join() === '0,1,2,3';
      };
      const sendRound = async (prefix: string): Promise<void> => {
        await driver.send({ name: 'p', topic, prefix, count: 40 });
        await driver.until(prefix, () => isComplete(prefix, 40));
      };
      let rounds = 0;
      do await sendRound(`shared-${rounds}`);
      while (!isShared(`shared-${rounds}`) && ++rounds < 50);
      expect(rounds).toBeLessThan(50);

      await driver.stopConsumer(names[1] ?? '');
      await driver.stopConsumer(names[2] ?? '');
      await driver.send({ name: 'p', topic, prefix: 'shared-alone', count: 8 });
      const alone = (): JavaMessage[] => driver.received(names[0] ?? '').filter(({ keys }) => keys?.startsWith('shared-alone') === true);
      await driver.until('all at the one left', () => new Set(keysOf(alone())).size === 8);
      await driver.stopConsumer(names[0] ?? '');
    }, 240_000);

    it('consumes in order with locked queues', async () => {
      const driver = driverOf(version);
      const topic = named('ordered');
      const consumer = named('o');
      await driver.send({ name: 'p', topic, prefix: 'ordered', count: 40 });
      await driver.routed(topic);
      await driver.consumer({ name: consumer, group: named('ordered-group'), topic, listener: 'orderly' });
      const keys = () => new Set(driver.received(consumer).map(({ keys }) => keys));
      await driver.until('all received', () => keys().size === 40);
      // A producer whose send was slow leaves out a queue or sends again: how many lie in each is not for sure, their order is.
      for (const queueId of [0, 1, 2, 3]) {
        const offsets = driver
          .received(consumer)
          .filter((message) => message.queueId === queueId)
          .map(({ queueOffset }) => queueOffset);
        expect(offsets.length).toBeGreaterThan(1);
        expect(offsets).toEqual(offsets.map((_, at) => at));
      }
      await driver.stopConsumer(consumer);
    }, 240_000);

    it('broadcasts to every consumer', async () => {
      const driver = driverOf(version);
      const topic = named('everybody');
      const names = [named('b1'), named('b2')];
      await driver.send({ name: 'p', topic, prefix: 'everybody', count: 8 });
      await driver.routed(topic);
      for (const name of names) await driver.consumer({ name, group: named('everybody-group'), topic, model: 'broadcasting' });
      await driver.until('all at both', () => names.every((name) => driver.received(name).length >= 8));
      for (const name of names) {
        expect(keysOf(driver.received(name))).toEqual(numbered('everybody', 8));
        await driver.stopConsumer(name);
      }
    }, 240_000);

    it('sends and sends heartbeats over the VIP channel', async () => {
      const driver = driverOf(version);
      const topic = named('vip');
      await driver.producer({ name: 'vip', vip: true });
      const { results, failures } = await driver.send({ name: 'vip', topic, prefix: 'vip', count: 5 });
      expect(failures).toEqual([]);
      expect(results.map(({ status }) => status)).toEqual(Array(5).fill('SEND_OK'));
      await driver.stopProducer('vip');
      expect(await driver.pullAll(5, { topic })).toHaveLength(5);
    }, 240_000);
  });

  itInLongSet(
    'keeps its promises to all of them while the broker is restarted',
    async () => {
      const topic = 'restarted';
      const [one, two, three] = clientVersions.map(driverOf);
      if (one === undefined || two === undefined || three === undefined) throw new Error('three drivers are needed');
      const all = [one, two, three];
      await one.send({ name: 'p', topic, prefix: 'before', count: 4 });
      await one.routed(topic);
      // One group of three client versions.
      for (const [at, driver] of all.entries()) await driver.consumer({ name: `restarted-${at}`, group: 'restarted-group', topic });
      const sending = all.map((driver, at) => driver.send({ name: 'p', topic, prefix: `restarted-${at}`, count: 300, pauseMs: 10 }));
      await Promise.race(all.map((driver, at) => driver.until('the first messages', () => driver.received(`restarted-${at}`).length > 20)));
      await cluster.restartBroker();
      const sent = await Promise.all(sending);
      // Once more, so that each sender has met the new broker.
      for (const [at, driver] of all.entries()) {
        const { results } = await driver.send({ name: 'p', topic, prefix: `after-${at}`, count: 10 });
        expect(results).toHaveLength(10);
      }
      const acknowledged = sent.flatMap(({ results }) => results.map(({ keys }) => keys));
      const expected = [...acknowledged, ...all.flatMap((_, at) => numbered(`after-${at}`, 10))];
      const received = (): Set<string> =>
        new Set(all.flatMap((driver, at) => driver.received(`restarted-${at}`).map(({ keys }) => keys ?? '')));
      const isComplete = (): boolean => {
        const seen = received();
        return expected.every((key) => seen.has(key));
      };
      await Promise.race(all.map((driver) => driver.until('every acknowledged message', isComplete)));
      expect(acknowledged.length).toBeGreaterThan(0);
      for (const [at, driver] of all.entries()) await driver.stopConsumer(`restarted-${at}`);
    },
    240_000,
  );
});
