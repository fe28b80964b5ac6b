import { EventEmitter, once } from 'node:events';
import { FakeClock } from 'rocketmq-core/internal/testing';
import { ReadCache } from '../../src/server/cluster/read-cache.js';
import { Survey } from '../../src/server/cluster/survey.js';

describe('a survey', () => {
  it('returns the known results after three seconds, and replaces them when it has finished in the background', async () => {
    const clock = new FakeClock();
    const survey = new Survey<number>('members', new ReadCache(clock), clock);
    await survey.read((note) => {
      note('deleted', 0);
      return Promise.resolve(0);
    });
    const slowGroup = new EventEmitter();
    const read = async () => {
      const results = await survey.read(async (note) => {
        note('fast', 1);
        await once(slowGroup, 'response');
        note('slow', 2);
        return 1000;
      });
      return Object.fromEntries(results);
    };
    const early = read();
    await clock.advance(3000);
    expect(await early).toEqual({ deleted: 0, fast: 1 });
    slowGroup.emit('response');
    await clock.advance(1);
    expect(await read()).toEqual({ fast: 1, slow: 2 });
  });
});
