import { FakeClock } from 'rocketmq-core/internal/testing';
import { CopyLeases, FIRST_LEASE_MS } from './copy-leases.js';

describe('the lease of a copy', () => {
  it('never lapses during a transaction of a day, needs few renewals, and leaves no timer behind', async () => {
    const clock = new FakeClock();
    let hiddenUntilMs = FIRST_LEASE_MS;
    const margins: number[] = [];
    const leases = new CopyLeases(clock, (_, lengthMs) => {
      margins.push(hiddenUntilMs - clock.monotonic());
      hiddenUntilMs = clock.monotonic() + lengthMs;
    });
    leases.add(['a']);
    await clock.advance(86_400_000);
    leases.delete(['a']);
    expect(Math.min(...margins)).toBeGreaterThanOrEqual(FIRST_LEASE_MS / 2);
    expect(hiddenUntilMs).toBeGreaterThan(clock.monotonic());
    expect(margins.length).toBeLessThan(20);
    expect(clock.timerCount).toBe(0);
  });
});
