import { itInLongSet } from '../../../../rocketmq-core/test/kit/sizes.js';
import { MongoOrders, RACE } from './mongo-orders.js';

const SKEW = /result\.shipments is 0 instead of 1.*A: parts\.insertOne.*B: COMMIT.*A: COMMIT\nEach transaction read its own snapshot/s;

describe('a rehearsal on a MongoDB replica set', () => {
  const shop = new MongoOrders(1);
  const sendOne = () => shop.template.send('parts', 1);

  it('reports a search for the last part', () => expect(shop.rehearse({ pack: shop.searchParts })).rejects.toThrow(SKEW));

  it('passes an upsert with a unique index, and lists the faults that it has not rehearsed', async () => {
    const notes: string[] = [];
    const report = await shop.rehearse({ pack: shop.upsertInto('uniqueTotals') }, { only: RACE, log: (text) => notes.push(text) });
    expect(report).toMatchObject({ runs: [RACE], result: { sums: [3] } });
    expect(notes.join()).toContain('- MongoDB: no run has tested a failover');
    expect(notes.join()).not.toMatch(/upserts|cannot be held/);
  });

  itInLongSet('reports an upsert without a unique index', () =>
    expect(shop.rehearse({ pack: shop.upsertInto('totals') })).rejects.toThrow(/result\.sums.*totals\.updateOne.*unique index/s),
  );

  itInLongSet('passes every fault if the parts are counted in one document', async () => {
    const pack = (part: number) => shop.countParts(part).then(() => shop.template.send('packed', part));
    const { runs, result } = await shop.rehearse({ pack }, { compareWithoutTransaction: true, skip: ({ name }) => name.includes('#2') });
    const failures = ['at-statement', 'before-send', 'after-send', 'at-end'].map((moment) => `fails-${moment}`);
    const faults = ['redelivered', ...failures, 'concurrent', 'interleaved', 'overtaken'];
    expect(runs).toEqual(['without-transaction', ...faults.map((fault) => `Packing.pack#1:${fault}`)]);
    expect(result).toMatchObject({ parts: 2, shipments: 1 });
  });

  itInLongSet('passes the search at SERIALIZABLE, and a save that conflicts', async () => {
    expect((await shop.rehearse({ pack: shop.searchParts, idempotent: { isolationLevel: 'SERIALIZABLE' } })).runs).toEqual([RACE]);
    expect((await shop.rehearse({ pack: shop.readAndSave })).runs).toEqual([RACE]);
  });

  itInLongSet('holds the commit of a transaction that the listener opens itself', async () => {
    const pack = (part: number) => shop.database.transaction(() => shop.searchParts(part));
    await expect(shop.rehearse({ pack, idempotent: false })).rejects.toThrow(SKEW);
    const upsert = (sum: number) =>
      shop.connection.transaction((session) =>
        shop.models.totals.updateOne({ customer: 'ada' }, { $inc: { sum } }, { upsert: true, session }),
      );
    await expect(shop.rehearse({ pack: upsert, idempotent: false })).rejects.toThrow(/B: COMMIT\s+A: COMMIT.*unique index/s);
  });

  itInLongSet('passes a caught failure that ends the transaction, and notes an upsert that had no rival', async () => {
    const [only, notes] = ['Packing.pack#1:fails-at-statement', Array<string>()];
    const pack = (part: number) =>
      shop
        .upsertInto('totals')(part)
        .then(() => shop.models.parts.create({ _id: part }).catch(String));
    expect((await shop.rehearse({ pack, act: sendOne }, { only, log: (text) => notes.push(text) })).runs).toEqual([only]);
    expect(notes.join()).toContain('Packing.pack: the listener upserts by a field other than _id');
  });

  itInLongSet('reports a request that writes and sends without a transaction, and passes its correction', async () => {
    const selection = { skip: ({ listener }: { listener: string }) => listener !== 'act' };
    const act = () => sendOne().then(() => shop.models.parts.create({ _id: 1 }));
    const wrong = () => act().then(sendOne);
    const correct = () => shop.database.transaction(act).then(sendOne);
    await expect(shop.rehearse({ pack: shop.readAndSave, act: wrong }, selection)).rejects.toThrow('a send failed after a write');
    expect(await shop.rehearse({ pack: shop.readAndSave, act: correct }, selection)).toMatchObject({ runs: [], result: { packed: 2 } });
  });

  itInLongSet('reports a save that overwrites the update of a request, unless it runs in a transaction', async () => {
    const code = { pack: shop.readAndSave, act: () => sendOne().then(() => shop.models.orders.updateOne({}, { $inc: { packed: 10 } })) };
    await expect(shop.rehearse({ ...code, idempotent: false })).rejects.toThrow('result.packed is 1 instead of 11');
    expect((await shop.rehearse(code)).runs).toEqual([RACE]);
  });
});
