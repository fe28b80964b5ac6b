import { coalesced } from '../outbox/coalesced.js';

describe('coalesced commands', () => {
  it('gives a caller that arrives during a command the result of a later one, even if the first fails', async () => {
    const late: Promise<[string, number]>[] = [];
    const ask = coalesced((items: string[]): Promise<string> => {
      if (items[0] !== 'a') return Promise.resolve(items.join());
      late.push(ask('b'), ask('c'));
      return Promise.reject(new Error('down'));
    });
    await expect(ask('a')).rejects.toThrow('down');
    expect((await Promise.all(late)).flat()).toEqual(['b,c', 0, 'b,c', 1]);
  });
});
