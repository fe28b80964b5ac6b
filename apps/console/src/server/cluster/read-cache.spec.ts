import { FakeClock } from 'rocketmq-core/internal/testing';
import { ReadCache } from './read-cache.js';

describe('ReadCache', () => {
  const clock = new FakeClock();
  let cache: ReadCache;
  let loads: number;
  const read = () =>
    cache.read(
      'key',
      () => Promise.resolve(++loads),
      () => 100,
    );

  beforeEach(() => {
    cache = new ReadCache(clock);
    loads = 0;
  });

  it('shares a read until its result expires', async () => {
    expect(await Promise.all([read(), read()])).toEqual([1, 1]);
    clock.skip(99);
    expect(await read()).toBe(1);
    clock.skip(1);
    expect(await read()).toBe(2);
  });

  it('keeps neither an error nor a read that began before a change', async () => {
    await expect(cache.read('key', () => Promise.reject(new Error('away')))).rejects.toThrow('away');
    const before = read();
    cache.clear();
    expect([await before, await read()]).toEqual([1, 2]);
  });
});
