import type { ReceivedMessage } from '../../src/client/index.js';
import { eventually } from '../../testing/eventually.js';
import { Cluster } from '../client/cluster.js';
import { numbered, SharingScene, textOf } from '../client/message-sharing.suite.js';

it('limits what repeats behind a failing key, names the key, and goes on when it succeeds', async () => {
  const cluster = await Cluster.start();
  const scene = await new SharingScene({ namesrvAddr: cluster.namesrvAddr }, 'accounts').start(1);
  try {
    await scene.send(['bad'], { shardingKey: 'account-7', tags: 'booked' });
    await scene.send(numbered(30, 'filtered'), { shardingKey: 'other', tags: 'ignored' });
    await scene.send(numbered(50), { shardingKey: 'other', tags: 'booked' });
    const done: string[] = [];
    let isFixed = false;
    const consumer = await scene.member({
      loadBalancing: 'queue',
      orderly: true,
      orderBy: 'key',
      consumeConcurrentlyMaxSpan: 20,
      subscriptions: new Map([['accounts', 'booked']]),
      onMessage: (message: ReceivedMessage) =>
        textOf(message) === 'bad' && !isFixed ? { retry: true, delayMs: 2000 } : void done.push(textOf(message)),
    });
    const problems = () => Promise.resolve(consumer.problems);
    const [problem] = await eventually('a problem', problems, (all) => all.length > 0, { timeoutMs: 30_000 });
    expect(problem?.cause).toMatch(/the key "account-7" is holding back .* is blocked/);
    expect(done).toEqual(numbered(19));
    isFixed = true;
    await eventually(() => done.length === 51);
    expect(consumer.problems).toEqual([]);
  } finally {
    await scene.stop();
    await cluster.stop();
  }
});
