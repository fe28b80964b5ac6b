import { unjoinedSends } from '../../backend/unjoined-sends.suite.js';
import { signal } from '../../listening.js';
import type { Begin, Run } from '../database/ordinary-code.js';
import type { World } from '../database/world.js';
import { refusal } from './joining.suite.js';

/** A transaction that is begun by hand is noticed once its code has used it. */
const afterRead = (begin: Begin) => (work: () => Promise<void>) => begin(async (run) => void (await run('SELECT 1'), await work()));

export function unjoinedSqlSends(world: World): void {
  const options = { isolationLevel: 'READ COMMITTED' } as const;

  unjoinedSends(async () => {
    const service = await world.start(options);
    const { transactions, transactional, isByHand, isByHandUnseen } = world.library.ordinary;
    const ways = [transactions, transactional ?? []].flat().map((begin) => {
      const isManual = isByHand?.(begin) === true;
      return { begin: isManual ? afterRead(begin) : begin, isManual, isAmbient: begin === transactional };
    });
    const { database, template, warnings } = service;
    const published = () => service.outboxSent().then(() => world.published());
    return {
      database,
      template,
      warnings,
      topic: world.topic,
      published,
      ways: ways.filter(({ isManual }) => !(isManual && isByHandUnseen)),
    };
  });

  it('logs no warning once a statement has ended the transaction or made it read-only', async () => {
    const { template, warnings } = await world.start(options);
    // MySQL cannot change the access mode of an open transaction, and commits implicitly before DDL.
    const statements = ['/* by hand */ COMMIT', world.dialect === 'postgres' ? 'SET TRANSACTION READ ONLY' : 'DROP TABLE IF EXISTS absent'];
    for (const begin of world.library.ordinary.transactions)
      for (const text of statements)
        await begin(async (run) => {
          await run('SELECT 1');
          await run(text);
          await template.send(world.topic, 1);
        });
    expect(warnings).toEqual([]);
  });

  it('warns about a database.transaction inside a transaction of the library alone, unless it joins that transaction', async () => {
    const service = await world.start(options);
    const { transactions, transactional } = world.library.ordinary;
    const work = async () => {
      await service.database.transaction(() => service.template.send(world.topic, 1));
      throw refusal;
    };
    await expect(afterRead(transactional ?? transactions[0]!)(work)).rejects.toBe(refusal);
    await service.outboxSent();
    expect([await world.published(), service.warnings]).toEqual(
      transactional === undefined ? [[1], [expect.stringContaining('does not join the transaction')]] : [[], []],
    );
  });
}

export function sendsOnConnections(world: World): void {
  const start = () => world.start({ isolationLevel: 'READ COMMITTED' });

  it('logs no warning in a transaction that is begun by hand as read-only', async () => {
    const { template, warnings } = await start();
    const other = world.dialect === 'mysql' ? ['SET TRANSACTION READ ONLY', 'BEGIN'] : ['BEGIN; SET LOCAL transaction_read_only = on'];
    for (const texts of [['START TRANSACTION READ ONLY'], other])
      await world.library.ordinary.session(async (run) => {
        for (const text of [...texts, 'SELECT 1']) await run(text);
        await template.send(world.topic, 1);
        await run('COMMIT');
      });
    expect(warnings).toEqual([]);
  });

  it('logs no warning in a session that is read-only by default, but warns again once its connection has returned to the pool', async () => {
    const { database, template, warnings } = await start();
    const sendIn = async (run: Run) => {
      for (const text of ['BEGIN', 'SELECT 1']) await run(text);
      await template.send(world.topic, 1);
      await run('COMMIT');
    };
    const [readOnly, writable] =
      world.dialect === 'mysql'
        ? ['SET SESSION TRANSACTION READ ONLY', 'SET SESSION TRANSACTION READ WRITE']
        : ['SET default_transaction_read_only = on', 'RESET default_transaction_read_only'];
    await world.library.ordinary.session(async (run) => {
      await run(readOnly);
      await sendIn(run);
      await sendIn(run);
      await run(writable);
    });
    // A callback of the driver can run in the context of an unrelated transaction of the module.
    await world.library.ordinary.session(async (run) => {
      await database.transaction(() => run(readOnly));
      await sendIn(run);
      await run(writable);
    });
    expect(warnings).toEqual([]);
    await world.library.ordinary.session(sendIn);
    expect(warnings).toEqual([expect.stringContaining('does not join the transaction')]);
  });

  it('logs no warning for a send that starts beside a transaction on a connection that its caller holds', async () => {
    const { template, warnings } = await start();
    const [used, sent] = [signal(), signal()];
    const save = async (run: Run) => {
      await run('BEGIN');
      await run('SELECT 1');
      used.fire();
      await sent.fired;
      await run('COMMIT');
    };
    const send = () => template.send(world.topic, 1);
    await world.library.ordinary.session(
      async (run) => void (await Promise.all([save(run), send(), used.fired.then(send).then(() => sent.fire())])),
    );
    expect(warnings).toEqual([]);
  });
}

export function sendsInInnerHooks(world: World): void {
  it('logs no warning in the commit hook of an independent inner transaction', async () => {
    const { template, warnings } = await world.start({ isolationLevel: 'READ COMMITTED' });
    const { transactions, transactional = transactions[0]! } = world.library.ordinary;
    warnings.length = 0;
    await transactional(
      () => new Promise((sent) => void world.library.afterInnerCommit!(() => sent(template.send(world.topic, 1).then(() => undefined)))),
    );
    expect([await world.published(), warnings]).toEqual([[1], []]);
  });
}

export function suspendedSends(world: World): void {
  it('logs no warning for a send in a method that suspends the transaction, but warns about a send after that method', async () => {
    const { template, warnings } = await world.start({ isolationLevel: 'READ COMMITTED' });
    const { transactions, transactional = transactions[0]! } = world.library.ordinary;
    warnings.length = 0;
    const work = async () => {
      await world.library.suspend!(() => template.send(world.topic, 1));
      expect(warnings).toEqual([]);
      await template.send(world.topic, 1);
      throw refusal;
    };
    await expect(transactional(work)).rejects.toBe(refusal);
    expect([await world.published(), warnings]).toEqual([[1, 1], [expect.stringContaining('does not join the transaction')]]);
  });
}
