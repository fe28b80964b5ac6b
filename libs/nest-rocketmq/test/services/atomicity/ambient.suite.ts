import type { Library } from '../database/libraries.js';
import { insert } from '../database/ordinary-code.js';
import type { World } from '../database/world.js';
import { helpers, refusal } from './joining.suite.js';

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
