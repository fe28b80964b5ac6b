import { unjoinedSends } from '../../backend/unjoined-sends.suite.js';
import type { World } from '../database/world.js';
import { refusal } from './joining.suite.js';

export function unjoinedSqlSends(world: World): void {
  const options = { isolationLevel: 'READ COMMITTED' } as const;

  unjoinedSends(async (rocketmq) => {
    const service = await world.start({ ...options, rocketmq });
    const { transactions, transactional = [], isByHand, isByHandUnseen } = world.library.ordinary;
    const ways = [transactions, transactional].flat().map((begin) => ({ begin, isManual: isByHand?.(begin) === true }));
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

  it('warns about a database.transaction inside a transaction of the library alone, unless it joins that transaction', async () => {
    const service = await world.start({ ...options, rocketmq: { defaults: '0.6' } });
    const { transactions, transactional } = world.library.ordinary;
    const work = async () => {
      await service.database.transaction(() => service.template.send(world.topic, 1));
      throw refusal;
    };
    await expect((transactional ?? transactions[0]!)(work)).rejects.toBe(refusal);
    await service.outboxSent();
    expect([await world.published(), service.warnings]).toEqual(
      transactional === undefined ? [[1], [expect.stringContaining('does not join the transaction')]] : [[], []],
    );
  });
}

export function suspendedSends(world: World): void {
  it('logs no warning for a send in a method that suspends the transaction, but warns about a send after that method', async () => {
    const { template, warnings } = await world.start({ isolationLevel: 'READ COMMITTED', rocketmq: { defaults: '0.6' } });
    const work = async () => {
      await world.library.suspend!(() => template.send(world.topic, 1));
      expect(warnings).toEqual([]);
      await template.send(world.topic, 1);
      throw refusal;
    };
    await expect(world.library.ordinary.transactional!(work)).rejects.toBe(refusal);
    expect([await world.published(), warnings]).toEqual([[1, 1], [expect.stringContaining('does not join the transaction')]]);
  });
}
