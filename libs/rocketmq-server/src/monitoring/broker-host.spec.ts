import type { Broker, BrokerHealth } from 'rocketmq-core/broker';
import { BrokerHost } from './broker-host.js';

function setUp(readiness: BrokerHealth, givesReasons?: boolean) {
  const failures: ((reason: string) => void)[] = [];
  const broker = { readiness: () => readiness, onFailure: (listener: (reason: string) => void) => failures.push(listener) };
  const host = new BrokerHost(broker as unknown as Broker, givesReasons);
  return { host, fail: (reason: string) => failures.forEach((listener) => listener(reason)) };
}

describe('BrokerHost', () => {
  it('calls a broker alive that is not ready yet', () => {
    const { host } = setUp({ status: 'down', reason: 'the broker is starting' });
    expect(host.health()).toEqual({ status: 'up' });
    expect(host.readiness()).toEqual({ status: 'down', reason: 'the broker is starting' });
  });

  it('calls a broker dead whose store has failed', () => {
    const { host, fail } = setUp({ status: 'up' });
    expect(host.health()).toEqual({ status: 'up' });
    fail('fdatasync: EIO');
    expect(host.health()).toEqual({ status: 'down', reason: 'the store has failed: fdatasync: EIO' });
  });

  it('keeps the reasons from callers that need no login', () => {
    const { host, fail } = setUp({ status: 'down', reason: 'the broker is starting' }, false);
    fail('fdatasync: EIO');
    expect([host.health(), host.readiness()]).toEqual([{ status: 'down' }, { status: 'down' }]);
  });
});
