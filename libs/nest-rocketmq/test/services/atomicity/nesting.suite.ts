// A commit keeps every write that the code has seen succeed, except for those of the nested transactions that it has seen fail.
import { seedsOf } from '../../../../rocketmq-core/test/kit/seeds.js';
import { SEARCH_TIMEOUT_MS, searches } from '../../../../rocketmq-core/test/kit/sizes.js';
import { signal } from '../../kit/listening.js';
import type { Library } from '../database/libraries.js';
import { insert } from '../database/ordinary-code.js';
import { execute, select, type Service } from '../database/service.js';
import { usesOldest } from '../database/versions.js';
import type { World } from '../database/world.js';
import {
  all,
  caught,
  duplicate,
  fail,
  nested,
  nestedPrograms,
  NestedRun,
  notAwaited,
  sequence,
  write,
  writeInFunction,
  type Code,
} from './nested-programs.js';

const PROGRAMS = 40;
const PUT = {
  postgres: 'CREATE OR REPLACE FUNCTION put(x text) RETURNS int AS $$ INSERT INTO writes VALUES (x) RETURNING 1 $$ LANGUAGE sql',
  mysql: 'CREATE FUNCTION IF NOT EXISTS put(x text) RETURNS int DETERMINISTIC BEGIN INSERT INTO writes VALUES (x); RETURN 1; END',
};
const [a, b, c, d] = [write('a'), write('b'), write('c'), write('d')];

function event() {
  const { fire, fired } = signal();
  return { fire: () => Promise.resolve(fire()), wait: () => fired };
}

/** Runs `parallel` in the middle of a nested transaction, but outside its callback. */
function beside(parallel: Code, before: Code, after: Code): Code {
  const [begun, done] = [event(), event()];
  const other: Code = (place) => sequence(begun.wait, parallel)(place).finally(done.fire);
  return all(caught(nested(before, begun.fire, done.wait, after)), other);
}

export function nestingContract(world: World, rival: () => Library, dialect: keyof typeof PUT): void {
  describe('a nested transaction', () => {
    let service: Service;
    beforeEach(async () => (service = await world.start({ relay: false })));

    function refusedAsParallel() {
      const text = world.library.ordinary.suspendsParent === true ? 'is open on this transaction' : 'code that ran in parallel';
      return { rows: [], error: expect.stringContaining(text) as unknown };
    }

    async function outcomeOf(...steps: Code[]) {
      await execute(rival(), 'DELETE FROM writes', insert('taken'));
      const run = new NestedRun(world.library);
      const error = await service.database.transaction((tx) => run.start(sequence(...steps), tx)).then(() => undefined, String);
      await run.ended();
      const rows = await select<{ id: string }>(rival(), `SELECT id FROM writes WHERE id <> 'taken'`);
      return { error, rows: rows.map(({ id }) => id).sort(), expected: error === undefined ? run.expected : [] };
    }

    it('may fail through several levels', async () => {
      expect(await outcomeOf(a, caught(nested(b, nested(c, fail))), d)).toMatchObject({ rows: ['a', 'd'] });
    });

    it('undoes the statements that were queued when it failed', async () => {
      expect(await outcomeOf(a, caught(nested(all(duplicate, b, c, write('e')))), d)).toMatchObject({ rows: ['a', 'd'] });
    });

    it('cannot write after its rollback', async () => {
      const [undone, tried] = [event(), event()];
      const late = sequence(undone.wait, caught(b), tried.fire);
      expect(await outcomeOf(a, caught(nested(all(late, fail))), undone.fire, tried.wait, c)).toMatchObject({ rows: ['a', 'c'] });
    });

    it('does not undo a parallel write after a transaction inside it has ended', async () => {
      expect(await outcomeOf(beside(a, nested(b), fail))).toMatchObject(refusedAsParallel());
    });

    it('does not undo what a parallel SELECT has written', async () => {
      await execute(rival(), PUT[dialect]);
      expect(await outcomeOf(beside(writeInFunction('a'), b, fail))).toMatchObject(refusedAsParallel());
    });

    it('does not undo the parent that it has outlived', async () => {
      const [begun, released, failed] = [event(), event(), event()];
      const child = notAwaited(caught(nested(begun.fire, released.wait, fail)), failed.fire);
      const { rows, error } = await outcomeOf(caught(nested(a, child, begun.wait)), released.fire, failed.wait);
      expect(rows).toEqual(error === undefined ? ['a'] : []);
    });

    it('commits nothing when it is still running at the failure of the outer transaction', async () => {
      const begun = event();
      expect(await outcomeOf(a, all(nested(nested(b, begun.fire)), sequence(begun.wait, fail)))).toMatchObject({ rows: [] });
    });

    if (dialect === 'postgres')
      describe('whose savepoint cannot be released after an ignored error', () => {
        const ignoring = nested(b, caught(nested(c, caught(duplicate))), d);
        // After a failed release, TypeORM 0.3.20 rolls back one level too many. The whole transaction must then fail.
        const miscounts = () => usesOldest && world.library.loaded?.[0] === 'typeorm';
        const cannotRecover = () => miscounts() || world.library.ordinary.queuesSavepoints === true;
        const failed = { rows: [], error: expect.any(String) as unknown };

        it('undoes only its own writes', async () => {
          expect(await outcomeOf(a, ignoring)).toMatchObject(cannotRecover() ? failed : { rows: ['a', 'b', 'd'] });
        });

        it('does not commit the outer transaction', async () => {
          expect(await outcomeOf(a, ignoring, fail)).toMatchObject({ rows: [] });
        });

        it('does not undo a parallel write', async () => {
          expect(await outcomeOf(beside(a, b, caught(duplicate)))).toMatchObject(cannotRecover() ? failed : refusedAsParallel());
        });
      });

    it(
      'keeps exactly the successful writes of generated programs',
      async () => {
        let [commits, runs] = [0, 0];
        for (const seed of seedsOf(searches.nesting))
          for (const { text, code } of await nestedPrograms(seed, PROGRAMS, world.library.ordinary.queuesSavepoints !== true)) {
            runs += 1;
            const { rows, expected, error } = await outcomeOf(a, code, b);
            expect({ text, error, rows }).toEqual({ text, error, rows: expected });
            if (error === undefined) commits += 1;
          }
        expect(commits).toBeGreaterThan(runs / 4);
      },
      SEARCH_TIMEOUT_MS,
    );
  });
}
