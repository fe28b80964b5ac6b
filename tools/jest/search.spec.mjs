import { searchEnvironment } from './search.mjs';

describe('the size and the seed of a run', () => {
  it('are quick and 1 by default', () => {
    expect(searchEnvironment({})).toEqual({ TEST_SIZE: 'quick', TEST_SEED: '1' });
  });

  it('follow TEST_SIZE and TEST_SEED', () => {
    expect(searchEnvironment({ TEST_SIZE: 'long', TEST_SEED: '7' })).toEqual({ TEST_SIZE: 'long', TEST_SEED: '7' });
  });

  it('use the same seed for every run of CI', () => {
    expect(searchEnvironment({ TEST_SIZE: 'ci' })).toEqual({ TEST_SIZE: 'ci', TEST_SEED: '1' });
  });

  it('use a new seed for each long run', () => {
    const seeds = Array.from({ length: 3 }, () => searchEnvironment({ TEST_SIZE: 'long' }).TEST_SEED);
    expect(new Set(seeds).size).toBeGreaterThan(1);
  });

  it.each([{ TEST_SIZE: 'huge' }, { TEST_SEED: '-1' }, { TEST_SEED: '1000000000' }, { TEST_FACTOR: '0.5' }])('refuse %j', (env) => {
    const [[name, value]] = Object.entries(env);
    expect(() => searchEnvironment(env)).toThrow(`${name} is "${value}"`);
  });
});
