import { eventually } from '../../testing/eventually.js';
import { JavaDriver } from '../kit/java-driver.js';
import { JavaTools } from '../kit/java-tools.js';
import { type Cluster, clientVersions, servers } from './clusters.js';

/** Rows of a printed table as cells, without its head. */
const rows = (printed: string): string[][] =>
  printed
    .split('\n')
    .filter((line) => line.trim() !== '' && !line.startsWith('#'))
    .map((line) => line.trim().split(/\s{2,}|(?<=\S)\s(?=\S)/));

describe.each(servers)('$title with mqadmin', (server) => {
  let cluster: Cluster;
  let driver: JavaDriver;
  const tools = new Map<string, JavaTools>();
  const mqadmin = async (version: string, ...args: string[]): Promise<string> => {
    const tool = tools.get(version);
    if (tool === undefined) throw new Error(`no tools ${version}`);
    const printed = await tool.run(...args);
    return printed.replaceAll(/^.* WARN .*\n/gm, '');
  };

  beforeAll(async () => {
    cluster = await server.start();
    const [started] = await Promise.all([
      JavaDriver.start('5.5.1', cluster.nameServers),
      ...clientVersions.map(async (version) => tools.set(version, await JavaTools.start(version, cluster.nameServers))),
    ]);
    driver = started;
    await driver.producer({ name: 'p' });
  }, 240_000);

  afterAll(async () => {
    await Promise.all([driver.stop(), ...[...tools.values()].map((tool) => tool.stop())]);
    await cluster.stop();
  }, 240_000);

  describe.each(clientVersions)('%s', (version) => {
    const named = (what: string): string => `${what}-${version.replaceAll('.', '-')}`;
    // fastjson prints numbers as keys.
    const route = async (topic: string): Promise<unknown> =>
      JSON.parse((await mqadmin(version, 'topicRoute', '-t', topic)).replaceAll(/\b0:/g, '"0":')) as unknown;

    it('lists the cluster', async () => {
      const printed = await mqadmin(version, 'clusterList');
      // 5.5 renamed a figure that the tools of 4.9 look for; ours sends it under both names.
      if (version !== '4.9.8' || server.isOurs) expect(printed).not.toContain('Exception');
      const row = rows(printed).find(([name]) => name === 'DefaultCluster');
      expect(row?.slice(0, 4)).toEqual(['DefaultCluster', 'broker-a', '0', cluster.brokerAddress]);
      expect(row?.[4]).toMatch(/\S/);
    }, 240_000);

    it('creates, shows, fills and deletes a topic', async () => {
      const topic = named('made');
      const created = await mqadmin(version, 'updateTopic', '-c', 'DefaultCluster', '-t', topic, '-r', '6', '-w', '3');
      expect(created).toContain(`create topic to ${cluster.brokerAddress} success.`);
      expect(created).toContain(`topicName=${topic}, readQueueNums=6, writeQueueNums=3, perm=RW-`);
      await driver.routed(topic);

      expect(rows(await mqadmin(version, 'topicList')).flat()).toContain(topic);
      const inCluster = rows(await mqadmin(version, 'topicList', '-c'));
      expect(inCluster).toContainEqual(['DefaultCluster', topic]);

      expect(await route(topic)).toMatchObject({
        brokerDatas: [{ brokerAddrs: { 0: cluster.brokerAddress }, brokerName: 'broker-a', cluster: 'DefaultCluster' }],
        queueDatas: [{ brokerName: 'broker-a', perm: 6, readQueueNums: 6, writeQueueNums: 3 }],
      });

      const { failures } = await driver.send({ name: 'p', topic, prefix: topic, count: 9 });
      expect(failures).toEqual([]);
      const status = await eventually(
        'all in the queues',
        async () => rows(await mqadmin(version, 'topicStatus', '-t', topic)).filter(([name]) => name === 'broker-a'),
        (lines) => lines.reduce((sum, cells) => sum + Number(cells[3]), 0) >= 9,
      );
      expect(status.map((cells) => cells.slice(0, 4))).toEqual(
        [0, 1, 2, 3, 4, 5].map((queueId) => ['broker-a', String(queueId), '0', queueId < 3 ? '3' : '0']),
      );
      expect(status[0]?.slice(4).join(' ')).toMatch(/^\d{4}-\d\d-\d\d \d\d:\d\d:\d\d,\d{3}$/);

      const again = await mqadmin(version, 'updateTopic', '-b', cluster.brokerAddress, '-t', topic, '-r', '8', '-w', '8', '-p', '4');
      expect(again).toContain('readQueueNums=8, writeQueueNums=8, perm=R--');
      // A registration on its way would bring the topic back after its end.
      await eventually(
        'the change in the route',
        () => route(topic),
        (changed) => JSON.stringify(changed).includes('"readQueueNums":8'),
      );

      expect(await mqadmin(version, 'deleteTopic', '-c', 'DefaultCluster', '-t', topic)).toContain(
        `delete topic [${topic}] from NameServer success.`,
      );
      await eventually(
        'the list without the topic',
        async () => rows(await mqadmin(version, 'topicList')).flat(),
        (names) => !names.includes(topic),
      );
      expect(await mqadmin(version, 'topicRoute', '-t', topic)).toContain('CODE: 17');
    }, 240_000);

    it('creates a subscription group', async () => {
      const group = named('made-group');
      const created = await mqadmin(version, 'updateSubGroup', '-b', cluster.brokerAddress, '-g', group, '-q', '2', '-r', '5');
      expect(created).toContain(`create subscription group to ${cluster.brokerAddress} success.`);
      expect(created).toMatch(new RegExp(`SubscriptionGroupConfig.*groupName=${group}.*retryQueueNums=2, retryMaxTimes=5`));
    }, 240_000);

    if (version !== '4.9.8') {
      it('makes a Java consumer pop, and shows its progress', async () => {
        const [topic, group] = [named('popped'), named('poppers')];
        await mqadmin(version, 'updateTopic', '-c', 'DefaultCluster', '-t', topic, '-r', '1', '-w', '1');
        await mqadmin(version, 'updateSubGroup', '-c', 'DefaultCluster', '-g', group);
        const printed = await mqadmin(version, 'setConsumeMode', '-c', 'DefaultCluster', '-t', topic, '-g', group, '-m', 'POP');
        expect(printed).toContain(`set consume mode to ${cluster.brokerAddress} success.`);
        await driver.routed(topic);
        /** The end of the queue, the committed offset, the lag, and the messages in flight. */
        const progress = (expected: string) =>
          eventually(
            `the progress ${expected}`,
            async () => rows(await mqadmin(version, 'consumerProgress', '-g', group)).find(([name]) => name === topic),
            (cells) => cells?.slice(3, 7).join(' ') === expected,
          );
        // Two members share the one queue.
        for (const name of [`${group}-a`, `${group}-b`]) await driver.consumer({ name, group, topic, clientRebalance: false });
        let count = 0;
        await eventually(
          'a message at each member',
          () => driver.send({ name: 'p', topic, prefix: 'm', first: count++ }),
          () => driver.received(`${group}-a`).length > 0 && driver.received(`${group}-b`).length > 0,
        );
        await progress(`${count} ${count} 0 0`);
        await Promise.all([driver.stopConsumer(`${group}-a`), driver.stopConsumer(`${group}-b`)]);
        if (!server.isOurs) return;

        // Apache shows no lag for messages in flight.
        await driver.consumer({ name: group, group, topic, clientRebalance: false, failTimes: 1, delayLevel: 15 });
        await driver.send({ name: 'p', topic, prefix: 'failing', count: 2 });
        await progress(`${count + 2} ${count} 2 2`);
        await driver.stopConsumer(group);
      }, 240_000);
    }

    it('shows the state of the broker', async () => {
      const printed = await mqadmin(version, 'brokerStatus', '-b', cluster.brokerAddress);
      const status = new Map([...printed.matchAll(/^(\S+?) *: (.*)$/gm)].map(([, key, value]) => [key, value]));
      const keys = [
        'bootTimestamp',
        'brokerVersionDesc',
        'commitLogMaxOffset',
        'commitLogMinOffset',
        'putTps',
        'getTotalTps',
        'msgPutTotalTodayNow',
        'runtime',
      ];
      expect([...status.keys()]).toEqual(expect.arrayContaining(keys));
      expect(status.get('bootTimestamp')).toMatch(/^\d{13}$/);
      expect(Number(status.get('commitLogMaxOffset'))).toBeGreaterThan(0);
    }, 240_000);
  });
});
