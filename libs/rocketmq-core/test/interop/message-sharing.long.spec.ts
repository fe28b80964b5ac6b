import { Inbox } from '../client/cluster.js';
import { receiveAll, SharingScene, sharingScenes, textOf } from '../client/message-sharing.suite.js';
import { apacheServers, type Cluster } from './clusters.js';

describe.each([
  { engine: 'default', conf: {} },
  { engine: 'RocksDB', conf: { popConsumerKVServiceInit: true, popConsumerKVServiceEnable: true } },
])('consumers that share messages, on the $engine engine of Apache 5.5.1', ({ engine, conf }) => {
  let cluster: Cluster;

  beforeAll(async () => {
    cluster = await (apacheServers.find(({ title }) => title === 'Apache 5.5.1') as (typeof apacheServers)[number]).start({ conf });
  }, 240_000);

  afterAll(() => cluster.stop(), 240_000);

  // our-client.spec.ts plays them on the default engine.
  if (engine !== 'default') it.each(sharingScenes)('$title', ({ play }) => play({ namesrvAddr: cluster.nameServers }), 240_000);

  // Apache ignores an acknowledgement with any handle but the newest, and delivers the message again.
  it('keeps a message for a call that takes longer than the invisible time, and acknowledges it for good', async () => {
    const invisibleTimeMs = 10_000;
    const scene = await new SharingScene({ namesrvAddr: cluster.nameServers }, 'renewed').start();
    const clock = await new SharingScene({ namesrvAddr: cluster.nameServers }, 'clock').start();
    try {
      // A message that is never acknowledged comes again after each invisible time, as the other one would.
      const watch = await clock.simple({ invisibleTimeMs });
      const calls = new Inbox<string>();
      const ended = new Inbox<boolean>();
      await scene.member({
        invisibleTimeMs,
        onMessage: async (message, { signal }) => {
          calls.add(textOf(message));
          await clock.send(['tick']);
          await receiveAll(watch, 2);
          ended.add(signal.aborted);
        },
      });
      await scene.send(['long']);
      expect(await ended.until(1)).toEqual([false]);
      await receiveAll(watch, 2);
      expect(calls.items).toEqual(['long']);
    } finally {
      await Promise.all([scene.stop(), clock.stop()]);
    }
  }, 240_000);
});
