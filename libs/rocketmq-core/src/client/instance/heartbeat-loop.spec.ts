import { FakeClock } from '../../../testing/index.js';
import { silentLogger } from '../../runtime/index.js';
import { ReachabilityTable } from './reachability-table.js';
import { HeartbeatLoop, type HeartbeatOptions } from './heartbeat-loop.js';

function create(overrides: Partial<HeartbeatOptions> = {}) {
  const clock = new FakeClock();
  const beats: string[] = [];
  const failing = new Set<string>();
  const loop = new HeartbeatLoop({
    clock,
    logger: silentLogger,
    periodMs: 30_000,
    brokers: () => [
      { brokerName: 'b', brokerId: 0, address: 'master:1' },
      { brokerName: 'b', brokerId: 1, address: 'slave:1' },
    ],
    hasConsumers: () => true,
    hasGroups: () => true,
    send: (address) => {
      beats.push(address);
      return failing.has(address) ? Promise.reject(new Error('down')) : Promise.resolve();
    },
    refusalOf: () => undefined,
    reachability: new ReachabilityTable(clock),
    ...overrides,
  });
  return { clock, beats, failing, loop };
}

describe('HeartbeatLoop', () => {
  it('tells every broker once per period', async () => {
    const { clock, beats, loop } = create();
    loop.start();
    await clock.advance(60_000);
    expect(beats).toEqual(['master:1', 'slave:1', 'master:1', 'slave:1']);
    await loop.stop();
    expect(clock.timerCount).toBe(0);
  });

  it('tells only masters when there are no consumers, and no broker when there are no groups', async () => {
    const producers = create({ hasConsumers: () => false });
    await producers.loop.beat();
    expect(producers.beats).toEqual(['master:1']);
    const nothing = create({ hasGroups: () => false });
    await nothing.loop.beat();
    expect(nothing.beats).toEqual([]);
  });

  it('does not let a broker that is down hold up the others', async () => {
    const { beats, failing, loop } = create();
    failing.add('master:1');
    await loop.beat();
    expect(beats).toEqual(['master:1', 'slave:1']);
  });

  it('tells a broker again after its connection was lost, every second until it answers', async () => {
    const { clock, beats, failing, loop } = create();
    failing.add('master:1');
    loop.lost('master:1', 'closed');
    loop.lost('master:1', 'closed');
    await clock.advance(2000);
    expect(beats).toEqual(['master:1', 'master:1']);
    failing.clear();
    await clock.advance(10_000);
    expect(beats).toEqual(['master:1', 'master:1', 'master:1']);
    expect(clock.timerCount).toBe(0);
  });

  it('reports a broker that never answered as unreachable, and repeats the heartbeat until it answers', async () => {
    const reachability = new ReachabilityTable(new FakeClock());
    const { clock, failing, loop } = create({ reachability, hasConsumers: () => false });
    failing.add('master:1');
    await loop.beat();
    expect([reachability.state, reachability.unreachable]).toEqual([
      'disconnected',
      [{ address: 'master:1', answers: false, reason: 'down' }],
    ]);
    failing.clear();
    await clock.advance(1000);
    expect([reachability.state, reachability.unreachable]).toEqual(['connected', []]);
  });

  it('repeats the heartbeat less often after a minute without success', async () => {
    const { clock, beats, failing, loop } = create({ hasConsumers: () => false });
    failing.add('master:1');
    await loop.beat();
    await clock.advance(60_000);
    const inFirstMinute = beats.length;
    await clock.advance(60_000);
    expect([inFirstMinute, beats.length - inFirstMinute]).toEqual([60, 6]);
  });

  it('tells new brokers once', async () => {
    const { beats, loop } = create();
    await loop.beatNew();
    await loop.beatNew();
    expect(beats).toEqual(['master:1', 'slave:1']);
  });

  it('sends one heartbeat for all calls that arrive while another heartbeat is under way', async () => {
    const answer = Promise.withResolvers<void>();
    const beats: string[] = [];
    const send = (address: string) => {
      beats.push(address);
      return answer.promise;
    };
    const { clock, loop } = create({ send, hasConsumers: () => false });
    const first = loop.beat();
    await clock.settle();
    const later = [loop.beat(), loop.register('master:1'), loop.beat(), loop.beat()];
    answer.resolve();
    await Promise.all([first, ...later]);
    expect(beats).toEqual(['master:1', 'master:1']);
  });

  it('sends another heartbeat for a group that joins again while its unregistration is waiting', async () => {
    const { beats, loop } = create({ hasConsumers: () => false });
    const unregister = () => Promise.resolve(void beats.push('unregistration'));
    await Promise.all([loop.beat(), loop.unregisterAt('master:1', unregister), loop.beat()]);
    expect(beats).toEqual(['master:1', 'unregistration', 'master:1']);
  });

  it('keeps beats and what must not meet them apart', async () => {
    const order: string[] = [];
    const { loop } = create({
      send: async () => {
        order.push('begin');
        await Promise.resolve();
        order.push('end');
      },
      hasConsumers: () => false,
    });
    const beat = loop.beat();
    await loop.between('master:1', () => Promise.resolve(order.push('task')));
    await beat;
    expect(order).toEqual(['begin', 'end', 'task']);
  });

  it('lets a silent broker hold up no other broker', async () => {
    const beats: string[] = [];
    const silence = Promise.withResolvers<void>();
    const { clock, loop } = create({
      send: (address) => {
        beats.push(address);
        return address === 'slave:1' ? silence.promise : Promise.resolve();
      },
    });
    loop.lost('slave:1', 'closed');
    await clock.advance(1000);
    expect(beats).toEqual(['slave:1']);
    const all = loop.beat();
    await loop.between('master:1', () => Promise.resolve(beats.push('task')));
    expect(beats).toEqual(['slave:1', 'master:1', 'task']);
    silence.resolve();
    await all;
    expect(beats).toEqual(['slave:1', 'master:1', 'task', 'slave:1']);
  });

  it('forgets a lost address that is no broker, and leaves no timer behind when it stops', async () => {
    const { clock, beats, loop } = create();
    loop.lost('name-server:9876', 'closed');
    await clock.advance(5000);
    expect(beats).toEqual([]);
    loop.lost('master:1', 'closed');
    await loop.stop();
    expect(clock.timerCount).toBe(0);
  });
});

describe('the record of outages', () => {
  it('names only the broker that was away, and ends a long outage with the first answer', async () => {
    const { clock, failing, loop } = create();
    const firstMs = clock.monotonic();
    failing.add('master:1');
    loop.lost('master:1', 'closed');
    await clock.advance(65_000);
    failing.clear();
    await clock.advance(10_000);
    expect([loop.outages.of('b'), loop.outages.of('other')]).toEqual([[{ firstMs, lastMs: firstMs + 70_000 }], []]);
    await loop.stop();
  });
});
