// Sends with a sharding key outside a transaction. `ordered-sends.suite.ts` has the programs that need several processes or an outage, and runs them on
// every database: the backlog of other keys, the first message of a topic, and the time limits.
import { randomBytes } from 'node:crypto';
import { signal } from '../../kit/listening.js';
import { KEY, type Case } from './catalogue.js';
import type { Sql } from './sql-stage.js';

export const keyedCases: readonly Case<Sql>[] = [
  [
    'a direct send after a commit with its key',
    { delivered: ['placed', 'paid'] },
    ({ source, send }) => source.transaction(() => send('placed', KEY)).then(() => send('paid', KEY)),
  ],
  [
    'a direct send while an open import has added another key',
    { delivered: ['viewed'] },
    async ({ source, outbox, topic, send }) => {
      const added = signal();
      const sent = signal();
      const importing = source.transaction(async (manager) => {
        await outbox.add(manager, topic, 'imported', { shardingKey: 'import' });
        added.fire();
        await sent.fired;
        await manager.query('SELECT 1 / 0');
      });
      await added.fired;
      await send('viewed', KEY);
      sent.fire();
      await expect(importing).rejects.toThrow('division by zero');
    },
  ],
  [
    'a direct send that another service follows, on a topic that uses the outbox',
    { delivered: ['imported', 'placed', 'paid'] },
    async ({ source, database, send }) => {
      await source.transaction(() => send('imported', KEY));
      await send('placed', KEY);
      // The other service knows nothing of the outbox.
      await database.outside(() => send('paid', KEY));
    },
  ],
  [
    'a direct send that is too large, after a commit with its key',
    { delivered: ['placed', 'shipped'] },
    async ({ source, template, topic, warnings, send }) => {
      await source.transaction(() => send('placed', KEY));
      await expect(template.send(topic, randomBytes(5 << 20), KEY)).rejects.toThrow('exceeds');
      expect(warnings.splice(0)).toEqual([expect.stringContaining('a request was refused')]);
      await send('shipped', KEY);
    },
  ],
];
