import { eventually } from '../../testing/eventually.js';
import { numbered, SharingScene } from '../client/message-sharing.suite.js';
import { keepAway, met, mixedMembers, Versions } from '../deployments/mixed-members.suite.js';
import { apache, type Cluster } from './clusters.js';

describe('members that differ at Apache 5.5.1', () => {
  let cluster: Cluster;
  let sceneCount = 0;
  const newScene = (queueCount: number) => new SharingScene({ namesrvAddr: cluster.nameServers }, `mixed${sceneCount++}`).start(queueCount);

  beforeAll(async () => void (cluster = await apache('5.5.1').start()), 240_000);
  afterAll(() => cluster.stop(), 240_000);

  it.concurrent.each(mixedMembers)('%s', async (_, queueCount, play) => {
    const scene = await newScene(queueCount);
    await play(scene).finally(() => scene.stop());
  });

  it('forwards more running calls than the broker has threads for administration', async () => {
    const scene = await newScene(16);
    const versions = new Versions(scene);
    let release = (): void => undefined;
    const released = new Promise<void>((resolve) => (release = resolve));
    try {
      const next = await versions.start('b', 'refunded', { concurrency: 64, onMessage: () => released });
      const old = await versions.start('a', 'paid');
      await met(old, next);
      await eventually(() => old.figures().filter(({ queue }) => queue.topic === scene.name).length === 8);
      await scene.send(numbered(64), { tags: 'refunded' });
      // The old member sends one request at a time, so its 32 messages can only run together if no request waits for its call.
      await eventually(() => next.runningListeners === 64);
      release();
      await eventually(async () => (await scene.admin.groups.lag(scene.name, scene.name)) === 0);
    } finally {
      release();
      await scene.stop();
    }
  });

  it('keeps the messages of a member that returns late after a restart of the broker', async () => {
    const scene = await newScene(2);
    const versions = new Versions(scene);
    try {
      const next = await versions.start('new', 'paid || refunded');
      const old = await versions.start('old', 'paid');
      await met(old, next);
      const arrive = keepAway(scene, next);
      await cluster.restartBroker();
      await scene.send(numbered(4), { tags: 'refunded' });
      const held = () => Promise.resolve(old.figures().reduce((sum, { heldCount }) => sum + heldCount, 0));
      await eventually('the old member holds refunds', held, (count) => count > 0, { timeoutMs: 60_000 });
      await arrive();
      await versions.reached(numbered(4), 'new');
    } finally {
      await scene.stop();
    }
  });
});
