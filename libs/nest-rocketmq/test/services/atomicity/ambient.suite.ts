import type * as Ambient from 'typeorm-transactional';
import { Arrivals } from '../../kit/listening.js';
import type { Library } from '../database/libraries.js';
import { insert } from '../database/ordinary-code.js';
import { requireFor } from '../database/versions.js';
import type { World } from '../database/world.js';
import { helpers, refusal } from './joining.suite.js';

function hooksOfMethods(world: World, rival: () => Library): void {
  const { start, written } = helpers(world, rival);

  /** A `@Transactional()` method that writes a row, and whose hooks report what another connection sees. */
  async function hookedMethod() {
    const ambient = (await requireFor('typeorm'))('typeorm-transactional') as typeof Ambient;
    const events = new Arrivals<string>();
    const method = (id: string, fails = false) =>
      ambient.runInTransaction(async () => {
        await world.library.ordinary.run(insert(id));
        ambient.runOnTransactionCommit(() => void written().then((ids) => events.add(`${id} committed: ${ids.join()}`)));
        ambient.runOnTransactionRollback((error) => events.add(`${id} rolled back: ${error.name}`));
        ambient.runOnTransactionComplete((error) => events.add(`${id} ended: ${error?.name}`));
        if (fails) throw new RangeError('declined');
      });
    // The package runs its hooks in the next round of the event loop, which precedes the response to a query.
    const andQuery = (running: Promise<unknown>) => running.catch(String).then(() => written());
    return { events, method, andQuery };
  }

  it('runs its commit hooks only after the real commit, without a warning', async () => {
    const { database, startupWarning } = await start();
    const { events, method, andQuery } = await hookedMethod();
    const early = await database.transaction(() => andQuery(method('a')).then(() => [...events.items]));
    await events.atLeast(2);
    expect([early, events.items, startupWarning]).toEqual([[], ['a ended: undefined', 'a committed: a'], undefined]);
  });

  it.each([
    ['the real transaction', false],
    ['an inner transaction around it', true],
  ])('runs its rollback hooks instead if %s rolls back', async (_, isInner) => {
    const { database } = await start();
    const { events, method, andQuery } = await hookedMethod();
    const failing = () => database.transaction(() => andQuery(method('a')).then(() => Promise.reject(refusal))).catch(String);
    await (isInner ? database.transaction(failing) : failing());
    await events.atLeast(2);
    expect(events.items).toEqual(['a rolled back: TransactionEndedError', 'a ended: TransactionEndedError']);
  });

  it('keeps the hooks of a method that fails, and of one that runs alone', async () => {
    const { database } = await start();
    const { events, method, andQuery } = await hookedMethod();
    await database.transaction(() => andQuery(method('a', true)));
    await method('b');
    await events.atLeast(4);
    expect(events.items).toEqual(['a rolled back: RangeError', 'a ended: RangeError', 'b ended: undefined', 'b committed: b']);
  });
}

/** Libraries whose `@Transactional()` keeps its own context. */
export function ambientDetails(world: World, rival: () => Library, name: string): void {
  describe('@Transactional()', () => {
    const { start, written } = helpers(world, rival);
    const transactional = (text: string) => world.library.write(undefined, text);

    it('does not draw the writes of the transaction into an audit that runs beside it', async () => {
      const { database } = await start();
      const work = async () => {
        await Promise.all([
          database.outside(() => transactional(insert('audit'))),
          transactional(insert('a')).then(() => transactional(insert('b'))),
        ]);
        throw refusal;
      };
      await expect(database.transaction(work)).rejects.toBe(refusal);
      expect(await written()).toEqual(['audit']);
    });

    if (name === 'typeOrmTransactional') hooksOfMethods(world, rival);

    it('undoes a method whose failure is caught with joinTransactions: false, or says at startup that it cannot', async () => {
      const { database, startupWarning } = await start({ joinTransactions: false });
      if (name === 'typeOrmTransactional') return expect(startupWarning).toContain('does not notify nest-rocketmq');
      await database.transaction(async () => {
        await transactional(insert('a'));
        const failing = world.library.ordinary.transactional?.((run) =>
          Promise.resolve(run(insert('b'))).then(() => Promise.reject(refusal)),
        );
        await expect(failing).rejects.toBe(refusal);
        await transactional(insert('c'));
      });
      expect(await written()).toEqual(['a', 'c']);
    });
  });
}
