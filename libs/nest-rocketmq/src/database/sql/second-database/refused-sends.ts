import { isProxy } from 'node:util/types';
import { joinRefusal } from '../../../common/errors.js';
import { withExcusedRejection } from '../../../common/excused-rejection.js';
import type { RocketMQConnection } from '../../../connection/rocketmq.connection.js';
import type { UnitOfWork } from '../../unit-of-work/unit-of-work.js';

const NO_OUTBOX =
  'a send cannot join the transaction of a SqlIdempotencyStore, which has no outbox. If the store uses the database of RocketMQDatabaseModule, ' +
  'keep the keys in that module. Otherwise, send the message in database.outside(), or in database.afterCommit() if it may be lost';

/** Refuses the sends in the transactions of a store. Their messages would arrive before the commit, after a rollback, and again after a retry. */
export class RefusedSends {
  constructor(private readonly transactions: UnitOfWork) {}

  takesSends(): boolean {
    return this.transactions.managed !== undefined;
  }

  join<T>(sender: RocketMQConnection, _joined: unknown, alone: () => Promise<T>): Promise<T> {
    const { managed } = this.transactions;
    const refused = () => new Promise<T>(() => this.refuse());
    // The transaction reports its own failure, so a send that nobody awaits must not end the process as well.
    return withExcusedRejection(
      Promise.resolve(managed?.route(refused, alone) ?? alone()),
      () => managed?.status === 'failed',
      isProxy(sender),
    );
  }

  /** Fails the transaction, even if the listener catches the error. @throws JoinRefusedError */
  refuse(): never {
    const error = joinRefusal(NO_OUTBOX);
    this.transactions.managed?.fail(error);
    throw error;
  }
}
