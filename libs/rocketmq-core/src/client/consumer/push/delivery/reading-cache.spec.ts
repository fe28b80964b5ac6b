import { FakeClock } from '../../../../../testing/index.js';
import { ReadingCache } from './reading-cache.js';

describe('ReadingCache', () => {
  it('shares a slow reading, and counts its lifetime from the response', async () => {
    const clock = new FakeClock();
    const cache = new ReadingCache<string>(clock, 1000);
    const again = () => cache.get('broker-a', () => Promise.resolve('second'));
    const response = Promise.withResolvers<string>();
    const first = cache.get('broker-a', () => response.promise);
    await clock.advance(5000);
    const concurrent = again();
    response.resolve('first');
    expect([await first, await concurrent]).toEqual(['first', 'first']);
    await clock.advance(1000);
    expect(await again()).toBe('first');
    await clock.advance(1);
    expect(await again()).toBe('second');
  });

  it('keeps the previous reading of the same key when a request fails', async () => {
    const clock = new FakeClock();
    const cache = new ReadingCache<string>(clock, 1000);
    const fail = () => Promise.reject(new Error('the broker is busy'));
    await cache.get('broker-a', () => Promise.resolve('first'));
    await clock.advance(2000);
    expect([await cache.get('broker-a', fail), await cache.get('broker-b', fail)]).toEqual(['first', undefined]);
  });
});
