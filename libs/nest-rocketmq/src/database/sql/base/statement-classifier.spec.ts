import { parseStatement, savepointOf, tablesOf } from './statement-classifier.js';
import { checkedIsolationLevel } from '../../../receiving/idempotency/isolation-level.js';

describe('parseStatement', () => {
  it.each([
    ['postgres', '/* trace */ -- note\n  commit;', 'commit'],
    ['postgres', 'begin isolation level serializable', 'begin'],
    ['postgres', 'ROLLBACK WORK TO SAVEPOINT a', 'rollback to'],
    ['postgres', '(SELECT 1) UNION (SELECT 2)', 'read'],
    ['postgres', 'WITH gone AS (DELETE FROM a RETURNING *) SELECT * FROM gone', 'write'],
    ['postgres', 'TRUNCATE a', 'write'],
    ['postgres', `INSERT INTO a VALUES ('; COMMIT')`, 'write'],
    ['postgres', `INSERT INTO a VALUES (E'\\'; COMMIT')`, 'write'],
    ['postgres', `INSERT INTO a VALUES ('\\'); COMMIT`, 'script'],
    ['postgres', 'DO $body$ BEGIN PERFORM 1; END $body$;', 'write'],
    ['postgres', 'DO $func_9f2$ BEGIN PERFORM 1; END $func_9f2$;', 'write'],
    ['postgres', 'SELECT $1$; COMMIT', 'script'],
    ['postgres', 'SELECT 1; DELETE FROM a', 'write'],
    ['postgres', 'BEGIN; DELETE FROM a; COMMIT', 'script'],
    ['mysql', `INSERT INTO a VALUES ('it\\'s; COMMIT', "; END")`, 'write'],
    ['mysql', 'DELETE FROM a; # ; \n DROP TABLE a', 'script'],
    ['mysql', 'truncate a', 'committing'],
    ['mysql', 'CREATE TEMPORARY TABLE a (id int)', 'write'],
    ['mysql', 'SET autocommit = 1', 'characteristics'],
    ['mysql', 'CALL settle(?)', 'procedure'],
    ['mysql', 'SET FOREIGN_KEY_CHECKS = 1', 'cleanup'],
    ['mysql', 'SET @id = next_id()', 'write'],
    ['mysql', 'DELETE FROM a; DELETE FROM b', 'procedure'],
    ['mysql', 'DO RELEASE_LOCK(?)', 'cleanup'],
  ] as const)('reads the %s statement %j as %s', (dialect, text, kind) => expect(parseStatement(dialect, text).kind).toBe(kind));

  it.each([
    ['`order-1`', 'ORDER-1'],
    ['"a -- b"', 'A -- B'],
    ['订单', '订单'],
    ['/* route */ sp1 # route', 'SP1'],
    [`sp1 /* ${'route '.repeat(30)} */`, 'SP1'],
  ])('finds the whole name of the savepoint in ROLLBACK TO %s', (text, name) => {
    expect(savepointOf(parseStatement('mysql', `ROLLBACK TO ${text}`))).toBe(name);
  });

  it('finds the same savepoint with and without quotes', () => {
    const names = ['SAVEPOINT sp1', 'release savepoint "sp1";', 'ROLLBACK TO `SP1`'].map((text) =>
      savepointOf(parseStatement('mysql', text)),
    );
    expect(names).toEqual(['SP1', 'SP1', 'SP1']);
  });
});

describe('tablesOf', () => {
  it.each([
    ['SELECT 1 FROM a x, shop."B" AS y, c JOIN `d` ON true ORDER BY 1, 2', ['a', 'b', 'c', 'd']],
    ['UPDATE ONLY a SET n = 1, m = 2', ['a']],
    ['INSERT INTO a(n, m) VALUES (1, 2) ON CONFLICT (n) DO UPDATE SET m = 2', ['a']],
  ])('finds the tables of %s', (text, tables) => expect(tablesOf(text)).toEqual(tables));
});

describe('checkedIsolationLevel', () => {
  it.each(['READ COMMITTED', 'read committed', 'ReadCommitted', 'READ_COMMITTED'])('accepts %s', (text) =>
    expect(checkedIsolationLevel(text)).toBe('READ COMMITTED'),
  );

  it('refuses anything else', () => expect(() => checkedIsolationLevel('SERIALIZABLE; DROP TABLE a')).toThrow('must be one of'));
});
