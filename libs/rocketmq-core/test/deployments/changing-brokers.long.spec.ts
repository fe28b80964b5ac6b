import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { silentLogger, sleep, SystemClock } from '../../src/runtime/index.js';
import { eventually } from '../../testing/eventually.js';
import { Cluster } from '../client/cluster.js';
import { numbered, SharingScene } from '../client/message-sharing.suite.js';
import { keepAway, met, Versions } from './mixed-members.suite.js';

const TOPIC = 'orders';
const refunds = numbered(8, 'refund');

describe.each(['queue', 'message'] as const)('the subscriber of a tag reaches a broker late (%s)', (loadBalancing) => {
  let cluster: Cluster;
  let scene: SharingScene;
  let versions: Versions;
  const start = (name: string, tags: string) => versions.start(name, tags, { loadBalancing }, { pollNameServerIntervalMs: 500 });

  beforeEach(async () => {
    cluster = await Cluster.withFixedPort();
    // The clients rightly report the broker that these tests stop.
    scene = await new SharingScene({ namesrvAddr: cluster.namesrvAddr, pollNameServerIntervalMs: 500, logger: silentLogger }, TOPIC).start(
      2,
    );
    versions = new Versions(scene);
  });
  afterEach(async () => {
    await scene.stop();
    await cluster.stop();
  });

  async function restart(whileDown: () => unknown): Promise<void> {
    const listenPort = Number(cluster.broker().address.split(':')[1]);
    await cluster.stopBroker();
    await whileDown();
    await cluster.startBroker({ brokerName: 'broker-a', listenPort });
  }

  /** The old member has time to skip the refunds before their subscriber arrives. The timers are fake. */
  async function expectRefunds(arrive: () => Promise<void>): Promise<void> {
    await scene.send(refunds, { tags: 'refunded' });
    await sleep(new SystemClock(), 5000);
    await arrive();
    await versions.reached(refunds, 'new');
    expect(await scene.deadLetters(0)).toEqual([]);
  }

  it('keeps its messages at an added broker', async () => {
    const next = await start('new', 'paid || refunded');
    await met(await start('old', 'paid'), next);
    const arrive = keepAway(scene, next);
    await cluster.startBroker({ brokerName: 'broker-b' });
    await scene.admin.topics.createOrUpdate({ topic: TOPIC, readQueueNums: 2, writeQueueNums: 2 }, 'all');
    await sleep(new SystemClock(), 1000);
    await expectRefunds(arrive);
  });

  it('keeps its messages at a restarted broker that has forgotten the members', async () => {
    const next = await start('new', 'paid || refunded');
    await met(await start('old', 'paid'), next);
    const arrive = keepAway(scene, next);
    const file = join(cluster['folder'], 'broker-a', 'config', 'consumerParties.json');
    await restart(() => rmSync(file));
    await expectRefunds(arrive);
  });

  it('keeps its messages from a member that starts after the restart of the broker', async () => {
    const arrive = keepAway(scene, await start('new', 'paid || refunded'));
    await restart(() => undefined);
    await start('old', 'paid');
    await expectRefunds(arrive);
  });

  it('is not waited for when it has left before the restart', async () => {
    const next = await start('new', 'paid || refunded');
    await next.shutdown();
    await restart(() => undefined);
    await start('old', 'paid');
    await scene.send(refunds, { tags: 'refunded' });
    await eventually(async () => (await scene.admin.groups.lag(TOPIC, TOPIC)) === 0);
    expect(await scene.deadLetters(0)).toEqual([]);
  });
});
