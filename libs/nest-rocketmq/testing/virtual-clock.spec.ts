/** @jest-environment <rootDir>/tools/jest/environment.mjs */
import { jest } from '@jest/globals';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { unlessFrozen } from './fake-timers.js';
import { VirtualClock } from './virtual-clock.js';

async function socketPair(): Promise<[Socket, Socket]> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const near = connect((server.address() as AddressInfo).port, '127.0.0.1');
  const [[far]] = (await Promise.all([once(server, 'connection'), once(near, 'connect')])) as [[Socket], unknown];
  server.close();
  return [near, far];
}

const block = () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 50);

afterEach(() => {
  jest.useRealTimers();
  jest.restoreAllMocks();
});

it('keeps its monotonic time when fake timers also replace the method of the real performance object', () => {
  const clock = new VirtualClock();
  const beforeMs = clock.monotonic();

  jest.spyOn(performance, 'now').mockReturnValue(0);
  jest.useFakeTimers();

  expect(clock.monotonic()).toBeGreaterThanOrEqual(beforeMs);
});

describe.each([5000, 3_600_000])('an advance of %d ms', (ms) => {
  it('does not time out a series of requests that has begun before it', async () => {
    const clock = new VirtualClock();
    const [near, far] = await socketPair();
    far.setNoDelay().pipe(far);
    const expired: number[] = [];
    const sendRequests = async () => {
      for (let request = 0; request < 100; request += 1) {
        const timeout = clock.timeline.upkeep.after(1000, () => expired.push(request), 'timeout');
        clock.nextTurn(() => near.write('?'));
        await once(near, 'data');
        timeout.cancel();
      }
    };

    await Promise.all([sendRequests(), clock.advance(ms)]);
    near.destroy();
    far.destroy();

    expect(expired).toEqual([]);
  });
});

it('waits only once for traffic that never pauses, and waits again after a pause or in the next advance', async () => {
  const clock = new VirtualClock();
  let turnsLeft = 0;
  const send = (): void => ((turnsLeft -= 1) > 0 ? clock.nextTurn(send) : undefined);
  /** Takes one step after traffic of each length, and returns whether that traffic had ended before the step. */
  const waitsForTraffic = async (...lengths: number[]) => {
    const waited: boolean[] = [];
    for (const step of lengths.keys()) clock.after(1000 * step + 999, () => waited.push(turnsLeft <= 0));
    await clock.advance(1000 * lengths.length, () => {
      if (turnsLeft <= 0) clock.nextTurn(send);
      turnsLeft = lengths.shift() ?? turnsLeft;
      return Promise.resolve();
    });
    return waited;
  };

  expect(await waitsForTraffic(Infinity, 100, 0, 100, Infinity)).toEqual([false, false, true, true, false]);
  expect(await waitsForTraffic(100)).toEqual([true]);
});

it('lets fake timers that advance run for a moment after each step', async () => {
  jest.useFakeTimers({ advanceTimers: true });
  const clock = new VirtualClock();
  const finish = jest.fn();
  clock.after(1000, () => setTimeout(finish, 100));

  await clock.advance(1000);

  expect(finish).toHaveBeenCalledTimes(1);
});

it('spends no fake time before its first step', async () => {
  jest.useFakeTimers();
  const clock = new VirtualClock();

  await expect(unlessFrozen(clock.advance(0))).resolves.toBeUndefined();
});

describe.each(['events', 'upkeep'] as const)('a timeout on the test clock for %s', (purpose) => {
  it('expires only after the input that arrived while the event loop was blocked', async () => {
    const clock = new VirtualClock().timeline[purpose];
    const [near, far] = await socketPair();
    const order: string[] = [];
    far.on('data', () => order.push('input'));
    await new Promise(setImmediate);

    const expired = new Promise((resolve) => clock.after(1, () => resolve(order.push('timeout')), 'timeout'));
    near.write('answer');
    block();
    await expired;
    near.destroy();
    far.destroy();

    expect(order).toEqual(['input', 'timeout']);
  });

  it('expires after a blocked event loop although the test has since installed fake timers', async () => {
    const clock = new VirtualClock().timeline[purpose];
    const expired = new Promise((resolve) => clock.after(1, () => resolve('expired'), 'timeout'));

    jest.useFakeTimers();
    block();

    await expect(expired).resolves.toBe('expired');
  });

  it('expires while the test advances its fake timers', () => {
    jest.useFakeTimers();
    const onTimeout = jest.fn();
    new VirtualClock().timeline[purpose].after(5000, onTimeout, 'timeout');

    jest.advanceTimersByTime(5000);

    expect(onTimeout).toHaveBeenCalledTimes(1);
  });

  it('expires as soon as the test has advanced the clock by its length', async () => {
    const clock = new VirtualClock();
    const expired: number[] = [];
    for (const ms of [60_000, 3_600_000]) clock.timeline[purpose].after(ms, () => expired.push(ms), 'timeout');

    await clock.advance(60_000);
    clock.end();

    expect(expired).toEqual([60_000]);
  });
});
