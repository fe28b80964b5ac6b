import { Logger } from '@nestjs/common';
import type { ModulesContainer } from '@nestjs/core';
import { StoreConfigurationError } from '../../common/errors.js';

interface Candidate {
  readonly isTransactionActive?: () => unknown;
  readonly manager?: { readonly queryRunner?: { readonly isTransactionActive?: unknown } };
}

/** Asks the providers through which nestjs-cls and typeorm-transactional show a transaction. Neither is a dependency, so names identify them. */
function isInTransaction(instance: unknown): boolean {
  const candidate = Object(instance) as Candidate;
  const type = Reflect.getPrototypeOf(candidate)?.constructor as { readonly name: string } | undefined;
  if (type?.name === 'TransactionHost') return candidate.isTransactionActive?.() === true;
  return type?.name === 'DataSource' && candidate.manager?.queryRunner?.isTransactionActive === true;
}

const textOf = (method: string) =>
  `${method} was called in a transaction that the stand-in database has not opened, so the stand-in cannot follow its rollback. ` +
  'Open the transaction with database.transaction(), or replace standInDatabase with RocketMQDatabaseModule and a real database';

/** Reports the transactions whose end MemoryDatabase cannot observe. */
export class MemoryLimits {
  private readonly reported = new Set<string>();

  constructor(private readonly modules: ModulesContainer) {}

  /** Logs an error once for each method, because the logger of Nest's testing module hides warnings. */
  report(method: string): void {
    if (!this.reported.has(method)) new Logger('RocketMQTestingModule').error(textOf(method));
    this.reported.add(method);
  }

  refuse(method: string): never {
    throw new StoreConfigurationError(textOf(method));
  }

  /** A real database would find the transaction of a surrounding `@Transactional()` method. */
  reportSurrounding(method: string): void {
    const instances = [...this.modules.values()].flatMap(({ providers }) =>
      [...providers.values()].map(({ instance }): unknown => instance),
    );
    if (instances.some(isInTransaction)) this.report(method);
  }
}
