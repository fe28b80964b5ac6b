import { FakeClock } from 'rocketmq-core/internal/testing';
import { DatabaseUnavailableError } from '../../supervision/driver-errors.js';
import { runLeased, type KeyLease, type LeaseResult } from './key-lease.js';

const LEASE_MS = 9000;
const outage = () => Promise.reject(new DatabaseUnavailableError('down'));
const afterMicrotasks = () => new Promise((resolve) => process.nextTick(resolve));

/** Starts a call whose store answers each step as `answers` says at that moment. */
async function runningCall(renewForMs = Infinity) {
  const [clock, shutdown, steps] = [new FakeClock(), new AbortController(), [] as string[]];
  const answers: KeyLease = {
    acquire: () => Promise.resolve('acquired'),
    finish: () => Promise.resolve(),
    release: () => Promise.resolve(),
  };
  const startMs = clock.monotonic();
  const record = <T>(name: string, answer: T) => {
    steps.push(`${name} ${(clock.monotonic() - startMs) / 1000}`);
    return answer;
  };
  const lease: KeyLease = {
    acquire: () => record('acquire', answers.acquire()),
    finish: () => record('finish', answers.finish()),
    release: () => record('release', answers.release()),
  };
  const leasePolicy = { renewForMs, shutdown: shutdown.signal, onLost: () => record('lost', undefined) };
  let end!: (result?: Promise<void>) => void;
  const work = new Promise<void>((resolve) => (end = resolve));
  const result = runLeased(lease, { group: 'g', key: 'k', ttlMs: 1, leaseMs: LEASE_MS, leasePolicy }, () => work, clock).catch(String);
  const pass = async (seconds: number) => {
    await afterMicrotasks();
    for (let passed = 0; passed < seconds; passed += 1) await Promise.resolve(clock.advance(1000)).then(afterMicrotasks);
  };
  await pass(0);
  return { steps, answers, shutdown, end, result, pass };
}

describe('runLeased', () => {
  it('renews the lease until the work ends, and repeats a failed renewal sooner', async () => {
    const { steps, answers, end, result, pass } = await runningCall();
    answers.acquire = outage;
    await pass(3);
    answers.acquire = () => Promise.resolve('acquired');
    await pass(5);
    end();
    await pass(10);
    expect([await result, steps]).toEqual(['ran', ['acquire 0', 'acquire 3', 'acquire 4', 'acquire 7', 'finish 8']]);
  });

  it('stops renewing when the call has timed out', async () => {
    const { steps, pass } = await runningCall(7000);
    await pass(20);
    expect(steps).toEqual(['acquire 0', 'acquire 3', 'acquire 6']);
  });

  it('stops renewing at the shutdown, but does not release the key of the running call', async () => {
    const { steps, shutdown, pass } = await runningCall();
    shutdown.abort();
    await pass(20);
    expect(steps).toEqual(['acquire 0']);
  });

  it('reports once that another delivery has taken the key', async () => {
    const { steps, answers, pass } = await runningCall();
    answers.acquire = () => Promise.resolve({ leaseLeftMs: 1 });
    await pass(20);
    expect(steps).toEqual(['acquire 0', 'acquire 3', 'lost 3']);
  });

  it('releases the key of a failed call only after a running renewal has ended', async () => {
    const { steps, answers, end, result, pass } = await runningCall();
    let answer!: (result: LeaseResult) => void;
    answers.acquire = () => new Promise((resolve) => (answer = resolve));
    await pass(3);
    end(Promise.reject(new Error('declined')));
    await pass(1);
    answer('acquired');
    await pass(10);
    expect([await result, steps]).toEqual(['Error: declined', ['acquire 0', 'acquire 3', 'release 4']]);
  });

  it('releases the key of a failed call after a short outage', async () => {
    const { steps, answers, end, pass } = await runningCall();
    answers.release = outage;
    end(outage());
    await pass(1);
    answers.release = () => Promise.resolve();
    await pass(5);
    expect(steps).toEqual(['acquire 0', 'release 0', 'release 1', 'release 2']);
  });

  it.each([
    ['records a finished call after a short outage', 2, 'ran'],
    ['fails a finished call after an outage of more than five minutes', 301, 'DatabaseUnavailableError: down'],
  ])('%s', async (_, seconds, expected) => {
    const { answers, end, result, pass } = await runningCall();
    answers.finish = outage;
    end();
    await pass(seconds);
    answers.finish = () => Promise.resolve();
    await pass(1);
    expect(await result).toBe(expected);
  });
});
