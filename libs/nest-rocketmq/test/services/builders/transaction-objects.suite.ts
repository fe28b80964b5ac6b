// What a library's transaction objects offer, with and without a callback.
import { signal } from '../../kit/listening.js';
import { insert } from '../database/ordinary-code.js';
import type { TransactionObjects } from '../database/transaction-objects.js';
import type { World } from '../database/world.js';
import { only, refusal, stageOn } from './stage.js';

export function transactionObjects(world: World, objects: () => TransactionObjects): void {
  it('follows a callback from its first line, and takes its object for outbox.add and timers', async () => {
    const { effect, setTimer, outbox, results } = await stageOn(world);
    const run = (name: string, isCommit: boolean) =>
      objects().withCallback(async (transaction) => {
        await effect(name);
        await objects().write(transaction, name);
        await outbox.add(transaction, world.topic, `${name} added`, { shardingKey: 'k' });
        await setTimer(`${name} named`, transaction);
        if (!isCommit) throw refusal;
      });
    await run('kept', true);
    await expect(run('undone', false)).rejects.toBe(refusal);
    expect(await results()).toEqual({ ...only('kept'), sent: ['kept', 'kept added'], timers: ['kept', 'kept named'] });
  });

  it('refuses an unknown transaction object with a typed error', async () => {
    const { outbox, setTimer } = await stageOn(world);
    const typed = { name: 'InvalidInput', message: expect.stringContaining('database.transaction') };
    for (const unknown of [{}, 'trx', { isTransaction: true }]) {
      await expect(outbox.add(unknown, world.topic, 'a')).rejects.toMatchObject(typed);
      await expect(setTimer('a', unknown)).rejects.toMatchObject(typed);
    }
  });
}

export function transactionsByHand(world: World, objects: () => TransactionObjects): void {
  it.each(['alone', 'in database.transaction'])('follows a transaction without a callback once it is used, %s', async (where) => {
    const { begin, end, write } = objects();
    const { database, effect, timers, setTimer, results } = await stageOn(world);
    const run = async (name: string, isCommit: boolean) => {
      const transaction = await begin();
      await write(transaction, name);
      await effect(name);
      await timers.cancel(isCommit ? 'paid' : 'unpaid');
      await end(transaction, isCommit);
    };
    const runBoth = async () => {
      await run('kept', true);
      await run('undone', false);
    };
    await setTimer('paid');
    await setTimer('unpaid');
    await (where === 'alone' ? runBoth() : database.transaction(runBoth));
    expect(await results()).toEqual({ ...only('kept'), timers: ['kept', 'unpaid'] });
  });

  it('follows the code that uses a transaction from a helper', async () => {
    const { begin, end, write } = objects();
    const { effect, results } = await stageOn(world);
    const helper = async () => {
      await Promise.resolve();
      return { transaction: await begin() };
    };
    const { transaction } = await helper();
    await write(transaction, 'undone');
    await effect('undone');
    await end(transaction, false);
    expect(await results()).toEqual(only());
  });

  it('lets the effects of a caller stand when the function that it has started rolls back after a write', async () => {
    const { begin, end, write } = objects();
    const { effect, results } = await stageOn(world);
    const written = signal();
    const sent = signal();
    const handler = async () => {
      const transaction = await begin();
      await write(transaction, 'undone');
      written.fire();
      await sent.fired;
      await effect('undone');
      await end(transaction, false);
    };
    const handled = handler();
    await written.fired;
    await effect('caller');
    sent.fire();
    await handled;
    await world.execute(insert('caller'));
    expect(await results()).toEqual(only('caller'));
  });

  it('refuses the object of a transaction that has ended', async () => {
    const { begin, end } = objects();
    const { outbox, results } = await stageOn(world);
    const transaction = await begin();
    await end(transaction, false);
    await expect(outbox.add(transaction, world.topic, 'late')).rejects.toThrow(/ended|rolled back/);
    expect(await results()).toEqual(only());
  });
}
