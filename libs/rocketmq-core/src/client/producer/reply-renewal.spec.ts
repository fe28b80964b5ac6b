import { FakeClock } from '../../../testing/index.js';
import { ReplyRenewal } from './reply-renewal.js';

function afterLostConnection(waitingCount: number, broker: 'responding' | 'unreachable' | 'silent' = 'responding') {
  const clock = new FakeClock();
  const renewed: string[] = [];
  const renewal = new ReplyRenewal({
    clientId: 'client',
    groups: { producerGroups: ['shop'] },
    replies: { size: waitingCount },
    remoting: { isConnected: () => broker !== 'unreachable' },
    heartbeats: {
      sessionAt: () => (broker === 'responding' ? 2 : undefined),
      silenceAt: () => (broker === 'silent' ? 'timed out' : undefined),
      beatAfter: (_, task) => task(),
    },
    calls: { ignoresReasons: (address) => address === 'apache:1', unregister: (address) => Promise.resolve(void renewed.push(address)) },
    mqClientApiTimeoutMs: 3000,
    clock,
  });
  for (const address of ['apache:1', 'ours:1']) renewal.connectionLost(address);
  return { clock, renewed, renewal };
}

describe('ReplyRenewal', () => {
  it('renews at most once a second, and for the last time when the old connection must have expired', async () => {
    const { clock, renewed, renewal } = afterLostConnection(1);
    const counts = [];
    for (const pauseMs of [0, 500, 500, 600_000, 600_000]) {
      await clock.advance(pauseMs);
      await renewal.beforeRequest();
      counts.push(renewed.length);
    }
    expect(counts).toEqual([1, 1, 2, 3, 3]);
  });

  it.each(['unreachable', 'silent'] as const)('does not delay a request for a broker that is %s', (broker) => {
    expect(afterLostConnection(1, broker).renewal.beforeRequest()).toBeUndefined();
  });

  it('keeps the registration while other requests wait, until a reply is missing', async () => {
    const { renewed, renewal } = afterLostConnection(2);
    await renewal.beforeRequest();
    expect(renewed).toEqual([]);
    renewal.renew();
    expect(renewed).toEqual(['apache:1']);
  });
});
