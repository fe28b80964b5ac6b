import { FakeClock } from '../../../testing/index.js';
import type { TopicRouteData } from '../../protocol/index.js';
import { silentLogger } from '../../runtime/index.js';
import { FailoverLoop } from './failover-loop.js';
import { RouteTable } from './route-table.js';

function routeTo(master: string): TopicRouteData {
  const brokerAddrs = new Map([master, 'slave:1'].entries());
  const brokerDatas = [{ cluster: 'C', brokerName: 'set', brokerAddrs, enableActingMaster: false }];
  return { brokerDatas, queueDatas: [], filterServerTable: new Map() };
}

describe('FailoverLoop, while every send fails', () => {
  it.each([
    ['soon leaves a name server that keeps naming the old master', 'old:1', 1600],
    ['stays longer with one that has named a new master', 'new:1', 4200],
  ])('%s', async (_, named, expectedMs) => {
    const [clock, table] = [new FakeClock(), new RouteTable()];
    const startMs = clock.monotonic();
    const switchesMs: number[] = [];
    table.set('T', routeTo('old:1'));
    const loop = new FailoverLoop({
      table,
      fetchRoute: () => Promise.resolve(routeTo(named)),
      switchNameServer: () => switchesMs.push(clock.monotonic() - startMs),
      disconnect: () => undefined,
      clock,
      logger: silentLogger,
    });
    loop.start();
    while (clock.monotonic() - startMs < 5000) {
      loop.suspect('set');
      await clock.advance(200);
    }
    await loop.stop();
    expect(switchesMs[0]).toBe(expectedMs);
  });
});
