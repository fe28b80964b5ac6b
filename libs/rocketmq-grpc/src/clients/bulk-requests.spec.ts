import { BulkRequests } from './bulk-requests.js';

const items = [...Array(2000).keys()];

describe('bulk requests', () => {
  it('of 100 clients all run, also after failures, and fewer than 3,000 at once', async () => {
    const bulk = new BulkRequests();
    const count = { begun: 0, running: 0, peak: 0 };
    const request = async (item: number) => {
      count.begun += 1;
      count.peak = Math.max(count.peak, (count.running += 1));
      await Promise.resolve();
      count.running -= 1;
      if (item === 0) throw new Error('refused');
    };
    await Promise.all(items.slice(0, 100).map(() => bulk.run(items.slice(0, 300), request)));
    expect(count.begun).toBe(30_000);
    expect(count.peak).toBeLessThan(3000);
  });

  it('of one client do not wait for those that hang', async () => {
    const bulk = new BulkRequests();
    for (let client = 0; client < 10; client++) void bulk.run(items, () => new Promise(() => undefined));
    const done: number[] = [];
    await bulk.run(items, (item) => Promise.resolve(done.push(item)));
    expect(done).toEqual(items);
  });
});
