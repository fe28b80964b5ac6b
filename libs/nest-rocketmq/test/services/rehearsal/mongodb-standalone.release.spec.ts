import { MongoOrders, RACE } from './mongo-orders.js';

describe('a rehearsal on a standalone MongoDB server', () => {
  const shop = new MongoOrders('standalone');
  const idempotent = { transaction: false };

  it('reports that both parts count as the last one, and passes the correction', async () => {
    await expect(shop.rehearse({ idempotent, pack: shop.searchParts })).rejects.toThrow(/shipments is 2 instead of 1.*a single update/s);
    expect((await shop.rehearse({ idempotent, pack: shop.countParts })).runs).toEqual([RACE]);
  });

  it('reports an upsert without a unique index, and passes it with one', async () => {
    await expect(shop.rehearse({ idempotent, pack: shop.upsertInto('totals') })).rejects.toThrow(
      /A: totals\.updateOne searches.*B: totals\.updateOne.*unique index/s,
    );
    expect(await shop.rehearse({ idempotent, pack: shop.upsertInto('uniqueTotals') })).toMatchObject({
      runs: [RACE],
      result: { sums: [3] },
    });
  });

  it('says that a rollback needs a replica set, and passes every fault if the write can be repeated', async () => {
    await expect(shop.rehearse({ idempotent, pack: shop.readAndSave }, { only: 'Packing.pack#1:fails-at-end' })).rejects.toThrow(
      /safe to repeat.*run it as a replica set/,
    );
    const pack = (sum: number) => shop.models.uniqueTotals.findOneAndUpdate({ customer: 'ada' }, { $max: { sum } }, { upsert: true });
    const { runs, result } = await shop.rehearse({ idempotent, pack }, { skip: ({ name }) => name.includes('#2') });
    const faults = ['redelivered', 'fails-at-statement', 'fails-at-end', 'concurrent', 'interleaved', 'overtaken'];
    expect([runs, result]).toMatchObject([faults.map((fault) => `Packing.pack#1:${fault}`), { sums: [2] }]);
  });
});
