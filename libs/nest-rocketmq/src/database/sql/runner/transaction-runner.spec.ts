import { sleep } from 'rocketmq-core/internal/runtime';
import { FakeClock } from 'rocketmq-core/internal/testing';
import type { DatabaseAdapter } from '../base/database-adapter.js';
import { ListenerShare } from '../../../receiving/idempotency/conflict-limiter.js';
import { TransactionRunner } from './transaction-runner.js';

const adapterOn = (pool: object, poolSize: number | undefined): DatabaseAdapter<string> => ({
  dialect: 'postgres',
  pool,
  poolSize,
  transaction: (work) => work('transaction'),
  query: () => Promise.resolve([]),
});

describe('TransactionRunner', () => {
  it.each([
    [1, 1, true],
    [3, 2, true],
    [3, 1, false],
    [5, 4, true],
    [5, 3, false],
    [undefined, 9, true],
    [10, 7, false],
    [40, 36, true],
    [40, 30, false],
  ])('lets all runners on a pool of %s open %s transactions together, if joinTransactions is %s', async (size, limit, joinTransactions) => {
    const [pool, clock] = [{}, new FakeClock()];
    let open = 0;
    for (let at = 0; at < 50; at += 1)
      void new TransactionRunner(adapterOn(pool, size), { joinTransactions }, clock).run(() => new Promise(() => (open += 1)));
    await new TransactionRunner(adapterOn(pool, size), { joinTransactions }, clock).maintain((query) => query('SELECT 1'));
    expect(open).toBe(limit);
  });

  it.each([
    [3, [1]],
    [4, [1, 1]],
    [5, [2, 1]],
    [10, [7, 1]],
    [40, [27, 1, 1, 1]],
  ])('serves a request and another listener on a pool of %s while slow listeners hold %j slots', async (size, held) => {
    const runner = new TransactionRunner(adapterOn({}, size), { joinTransactions: true }, new FakeClock());
    const shares = held.map(() => new ListenerShare());
    for (const share of shares)
      for (let at = 0; at < 50; at += 1) void runner.run(() => new Promise(() => undefined), { isListener: true, share });
    await runner.run(() => Promise.resolve());
    await runner.run(() => Promise.resolve(), { isListener: true, share: new ListenerShare() });
    expect(shares.map(({ open }) => open)).toEqual(held);
  });

  it('keeps the lower limit of a pool if the statements of one of its runners do not join', async () => {
    const [pool, clock] = [{}, new FakeClock()];
    let open = 0;
    const runners = [false, true].map((joinTransactions) => new TransactionRunner(adapterOn(pool, 10), { joinTransactions }, clock));
    for (const runner of runners) for (let at = 0; at < 10; at += 1) void runner.run(() => new Promise(() => (open += 1)));
    await clock.advance(1);
    expect(open).toBe(7);
  });

  it.each([1, 2])('lets listeners take turns at the only slot of a pool of %s', async (size) => {
    const runner = new TransactionRunner(adapterOn({}, size), { joinTransactions: true }, new FakeClock());
    const shares = { a: new ListenerShare(), b: new ListenerShare() };
    const order: string[] = [];
    const run = (name: 'a' | 'b') => runner.run(() => Promise.resolve(order.push(name)), { isListener: true, share: shares[name] });
    await Promise.all((['a', 'a', 'a', 'b', 'b'] as const).map(run));
    expect(order.join('')).toBe('ababa');
  });

  it.each([
    ['postgres', '40001', true],
    ['postgres', '40P01', true],
    ['postgres', 40001, false],
    ['postgres', 1213, false],
    ['mysql', 1213, true],
    ['mysql', 40001, false],
  ] as const)('decides whether a custom adapter for %s reports a conflict with the bare code %j', async (dialect, code, isOfDatabase) => {
    const error = Object.assign(new Error('failed'), { code });
    const causes: unknown[] = [];
    const runner = new TransactionRunner({ ...adapterOn({}, 10), dialect }, { onFailure: (cause) => causes.push(cause) }, new FakeClock());
    await expect(runner.run(() => Promise.reject(error))).rejects.toBe(error);
    expect(causes).toEqual([isOfDatabase ? error : undefined]);
  });

  it('lets a request go before the backlog of a listener, without starving that listener', async () => {
    const runner = new TransactionRunner(adapterOn({}, 10), { transactionsMax: 1 }, new FakeClock());
    const order: string[] = [];
    const run = (name: string) => runner.run(() => Promise.resolve(order.push(name)), { isListener: name.startsWith('message') });
    await Promise.all(['message 1', 'message 2', 'message 3', 'request 1', 'request 2'].map(run));
    expect(order).toEqual(['message 1', 'request 1', 'message 2', 'request 2', 'message 3']);
  });

  it.each([
    [4000, 'committed'],
    [6000, 'failed'],
  ])('treats a COMMIT that ends %s ms after the time limit as %s', async (lateMs, expected) => {
    const clock = new FakeClock();
    const transaction: DatabaseAdapter<string>['transaction'] = async (work) => {
      const result = await work('transaction');
      await sleep(clock, 1000 + lateMs);
      return result;
    };
    const runner = new TransactionRunner({ ...adapterOn({}, 10), transaction }, {}, clock);
    const outcome = runner.run(() => Promise.resolve('committed'), { timeoutMs: 1000 }).catch(() => 'failed');
    await clock.advance(1);
    await clock.advance(10_000);
    expect(await outcome).toBe(expected);
  });

  it.each([
    [5, 0, 0],
    [3, 10_000, 0],
    [4, 10_000, 1],
  ])('makes %s requests to a pool that fails after %s ms and has %s dead connections', async (expected, afterMs, dead) => {
    const clock = new FakeClock();
    let requests = 0;
    const transaction: DatabaseAdapter<string>['transaction'] = async (work) => {
      requests += 1;
      if (requests <= dead) return work('transaction');
      await sleep(clock, afterMs);
      throw new Error('timeout exceeded when trying to connect');
    };
    const runner = new TransactionRunner({ ...adapterOn({}, 10), transaction }, {}, clock);
    const claim = () => Promise.reject(new Error('Connection terminated unexpectedly'));
    const outcome = runner.runOnce(claim, () => Promise.resolve());
    await clock.advance(0);
    await clock.advance(60_000);
    expect(await outcome).toMatchObject({ error: { name: 'DatabaseUnavailableError' } });
    expect(requests).toBe(expected);
  });

  it('applies one limit to all requests for a connection, and reports the reason of the driver', async () => {
    const clock = new FakeClock();
    const cause = new Error('connect ECONNREFUSED 127.0.0.1:3306');
    const transaction = () => sleep(clock, 29_000).then(() => Promise.reject(cause));
    const runner = new TransactionRunner({ ...adapterOn({}, 10), transaction }, {}, clock);
    const errors: unknown[] = [];
    void runner.run(() => Promise.resolve()).catch((error: unknown) => errors.push(error));
    await clock.advance(0);
    await clock.advance(29_999);
    expect([errors, runner.waits.problem]).toEqual([[], expect.stringContaining(cause.message)]);
    await clock.advance(1);
    expect(errors.map(String)).toEqual([
      `DatabaseUnavailableError: timed out after 30000 ms waiting for a database connection: the pool is exhausted, or the database is not responding (${cause.message})`,
    ]);
    expect(errors[0]).toHaveProperty('cause', cause);
  });

  it('reports an outage to callers that wait for a slot, until the pool connects again', async () => {
    const clock = new FakeClock();
    let isDown = true;
    const transaction: DatabaseAdapter<string>['transaction'] = (work) =>
      isDown ? sleep(clock, 20_000).then(() => Promise.reject(new Error('connect ECONNREFUSED'))) : work('transaction');
    const runner = new TransactionRunner({ ...adapterOn({}, 10), transaction }, { transactionsMax: 1 }, clock);
    const run = () => runner.run(() => sleep(clock, 40_000)).catch(String);
    const duringOutage = Promise.all([run(), run(), run()]);
    await clock.advance(0);
    await clock.advance(60_000);
    expect(await duringOutage).toEqual(Array(3).fill(expect.stringContaining('ECONNREFUSED')));
    isDown = false;
    const afterOutage = Promise.all([run(), run()]);
    await clock.advance(0);
    await clock.advance(60_000);
    expect(await afterOutage).toEqual([undefined, expect.stringContaining('transactionsMax')]);
  });

  it.each([
    ['fails', 'DatabaseUnavailableError'],
    ['connects', 'committed'],
  ])('makes no further request and starts no listener when the pool %s after the shutdown', async (end, ofOtherCaller) => {
    const clock = new FakeClock();
    let [requests, calls] = [0, 0];
    const transaction: DatabaseAdapter<string>['transaction'] = async (work) => {
      requests += 1;
      await sleep(clock, 1000);
      if (end === 'fails') throw new Error('Unable to start a transaction in the given time');
      return work('transaction');
    };
    const runner = new TransactionRunner({ ...adapterOn({}, 10), transaction }, { transactionsMax: 2 }, clock);
    const outcomes = [
      runner.run(() => Promise.resolve('committed')),
      ...[1, 2, 3].map(() => runner.run(() => Promise.resolve((calls += 1)), { isListener: true })),
    ].map((outcome) => outcome.catch((error: unknown) => (error as Error).name));
    await clock.advance(0);
    await runner.abortListeners();
    await clock.advance(60_000);
    expect(await Promise.all(outcomes)).toEqual([ofOtherCaller, ...Array<string>(3).fill('DatabaseUnavailableError')]);
    expect({ requests, calls }).toEqual({ requests: 2, calls: 0 });
  });

  it('still replaces a dead connection for a transaction that begins in a later shutdown hook', async () => {
    const clock = new FakeClock();
    let requests = 0;
    const transaction: DatabaseAdapter<string>['transaction'] = (work) =>
      (requests += 1) === 1 ? Promise.reject(new Error('Connection terminated unexpectedly')) : work('transaction');
    const runner = new TransactionRunner({ ...adapterOn({}, 10), transaction }, {}, clock);
    await runner.abortListeners();
    await clock.advance(1);
    expect(await runner.run(() => Promise.resolve('committed'))).toBe('committed');
  });

  it('does not count the wait for a locked key toward the wait for the next connection', async () => {
    const clock = new FakeClock();
    const transaction: DatabaseAdapter<string>['transaction'] = (work) => sleep(clock, 10_000).then(() => work('transaction'));
    const runner = new TransactionRunner({ ...adapterOn({}, 10), transaction }, {}, clock);
    let claims = 0;
    const claim = async () => {
      claims += 1;
      if (claims > 1) return {};
      await sleep(clock, 25_000);
      throw new Error('Deadlock found when trying to get lock');
    };
    const outcome = runner.runOnce(claim, () => Promise.resolve());
    await clock.advance(0);
    await clock.advance(60_000);
    expect(await outcome).toBe('ran');
  });

  it('reports a long wait, ends it at the limit, and gives the slot to the next caller', async () => {
    const clock = new FakeClock();
    const runner = new TransactionRunner(adapterOn({}, 10), { transactionsMax: 1 }, clock);
    const end = await new Promise<() => void>((begun) => void runner.run(() => new Promise<void>((resolve) => begun(resolve))));
    const late = runner.run(() => Promise.resolve('late')).catch(String);
    expect(runner.waits.problem).toBeUndefined();
    await clock.advance(5000);
    expect(runner.waits.problem).toContain('transactionsMax');
    await clock.advance(25_000);
    expect(await late).toContain('DatabaseUnavailableError: timed out after 30000 ms waiting for a database connection');
    expect(runner.waits.problem).toBeUndefined();
    end();
    expect(await runner.run(() => Promise.resolve(runner.current))).toBe('transaction');
  });
});
