import type { DataSource, TransactionCommitEvent } from 'typeorm';
import type { World } from '../database/world.js';

export function commitSubscriber(world: World): void {
  it.each([
    { end: 'commits', effects: [1], published: [1, 2, 3] },
    { end: 'rolls back', effects: [], published: [] },
  ])('$end the writes and messages of a beforeTransactionCommit subscriber with the transaction', async ({ end, ...expected }) => {
    const service = await world.start();
    const source = world.library.adapter.pool as DataSource;
    const options = { shardingKey: 'k' };
    let own: unknown;
    const beforeTransactionCommit = async ({ manager }: TransactionCommitEvent) => {
      if (manager !== own) return;
      await source.query('INSERT INTO effects VALUES (1)');
      await service.outbox.add(manager, world.topic, 2, options);
      await service.template.send(world.topic, 3, options);
      if (end === 'rolls back') throw new Error(end);
    };
    source.subscribers.push({ beforeTransactionCommit });
    const outcome = await service.database
      .transaction(async (manager) => {
        own = manager;
        await service.template.send(world.topic, 1, options);
        return 'commits';
      })
      .catch((error: Error) => error.message)
      .finally(() => source.subscribers.pop());
    await service.outboxSent();
    expect({ outcome, effects: await service.effects(), published: await world.published() }).toEqual({ outcome: end, ...expected });
  });
}
