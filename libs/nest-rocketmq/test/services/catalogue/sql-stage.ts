import { randomUUID } from 'node:crypto';
import { CommandHandler, CqrsModule, EventsHandler } from '@nestjs/cqrs';
import type { DataSource, EntityManager } from 'typeorm';
import { insert } from '../database/ordinary-code.js';
import type { World } from '../database/world.js';
import { decline, failing, stageOf, type Stage } from './catalogue.js';

interface Queryable {
  query(text: string): Promise<unknown>;
}

/** A command or an event of `@nestjs/cqrs`, which brings the work of its handler. */
export class Task {
  constructor(readonly work: () => Promise<unknown>) {}
}

@CommandHandler(Task)
class TaskRunner {
  execute({ work }: Task): Promise<unknown> {
    return work();
  }
}

@EventsHandler(Task)
class TaskListener {
  handle({ work }: Task): Promise<unknown> {
    return work();
  }
}

export const write = (client: Queryable): Promise<unknown> => client.query(insert(randomUUID()));
export const read = (client: Queryable): Promise<unknown> => client.query('SELECT 1');

export interface Sql {
  readonly world: World;
  /** It is the pool of the library, which is a DataSource only in a world of TypeORM. */
  readonly source: DataSource;
  /** Runs the work in a callback that has written, and that fails afterwards. */
  readonly rolledBack: (work: (manager: EntityManager) => unknown) => Promise<void>;
}

export async function startOn(world: World): Promise<Stage & Sql> {
  const service = await world.start({ imports: [CqrsModule.forRoot()], providers: [TaskRunner, TaskListener] });
  const source = world.library.adapter.pool as DataSource;
  const published = () => service.outboxSent().then(() => world.published<string>());
  const rolledBack: Sql['rolledBack'] = (work) =>
    failing(
      source.transaction(async (manager) => {
        await write(manager);
        await work(manager);
        await decline();
      }),
    );
  return { ...stageOf(service, world.topic, published), world, source, rolledBack };
}
