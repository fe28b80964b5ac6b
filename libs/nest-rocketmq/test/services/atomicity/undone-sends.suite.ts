// A rollback withdraws messages that are still in memory. MySQL 8 would keep a gap lock on the outbox if a savepoint undid one of its rows.
import { held } from '../database/dialect.suite.js';
import type { Service } from '../database/service.js';
import type { World } from '../database/world.js';

type Work = (transaction: unknown) => Promise<unknown>;

export function undoneSends(world: World): void {
  describe.each(['template.send', 'outbox.add'])('a message from %s in an inner transaction', (method) => {
    let service: Service;
    beforeEach(async () => (service = await world.start({ relay: false })));

    const inModule = (work: Work) => service.database.transaction(work);
    const inLibrary = (work: Work): Promise<unknown> => {
      const { adapter, ordinary } = world.library;
      if (method === 'outbox.add') return adapter.transaction(work);
      // A transaction that is begun by hand has to be used before a send certainly belongs to it.
      return (ordinary.transactions.find((begin) => ordinary.isByHand?.(begin) !== true) ?? inModule)(
        async () => void (await work(undefined)),
      );
    };
    const options = { shardingKey: 'k' };
    const send = (payload: unknown) => (tx: unknown) =>
      method === 'outbox.add'
        ? service.outbox.add(tx, world.topic, payload, options)
        : service.template.send(world.topic, payload, options);
    const failAfter = (open: typeof inModule, work: Work) =>
      expect(open((tx) => work(tx).then(() => Promise.reject(new Error('sold out'))))).rejects.toThrow('sold out');

    async function relayed() {
      await (await world.start()).outboxSent();
      return (await world.testing.published(world.topic)).map(({ body }) => String(body));
    }

    it('does not block other senders after it has been rolled back', async () => {
      const last = await held((hold) =>
        inModule(async (tx) => {
          await send(2)(tx);
          for (const open of [inLibrary, inModule]) await failAfter(open, send('undone'));
          await hold();
        }),
      );
      await inModule(send(1));
      await last.end();
      expect(await relayed()).toEqual(['1', '2']);
    });

    if (method === 'outbox.add')
      it('belongs to its transaction object even outside the asynchronous context', async () => {
        await inModule(async (tx) => {
          await service.database.outside(async () => await send(1)(tx));
          await send(2)(tx);
        });
        expect(await relayed()).toEqual(['1', '2']);
      });

    it('keeps its place and its content, unless a transaction around it fails', async () => {
      const reused = Buffer.from('2');
      await inModule(async (tx) => {
        await send(1)(tx);
        await inLibrary(send(reused));
        reused.write('x');
        await failAfter(inModule, () => inModule(send('undone')));
        await send(3)(tx);
      });
      expect(await relayed()).toEqual(['1', '2', '3']);
    });
  });
}
