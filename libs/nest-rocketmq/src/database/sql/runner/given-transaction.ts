import { InvalidInput } from 'rocketmq-core/client';
import type { DatabaseAdapter, Query } from '../base/database-adapter.js';

const UNKNOWN =
  'the database adapter does not know this transaction object. Pass an open transaction of the library for which the adapter was created, ' +
  'or make the call without one in database.transaction()';
/** How V8 reports a missing member. A driver that uses `fetch` reports a failure of the network with a TypeError too. */
const MISSING_MEMBER = /is not a function|^Cannot (read|destructure) propert/;

/** Runs statements in a transaction object of the application. An adapter takes any object for one of its library, and then misses a member. */
export function queryOnGiven<Tx>(adapter: DatabaseAdapter<Tx>, transaction: Tx): Query {
  return async (text, values = []) => {
    try {
      return await adapter.query(transaction, text, values);
    } catch (error) {
      const { name, message } = Object(error) as Partial<Error>;
      if (name !== 'TypeError' || !MISSING_MEMBER.test(String(message))) throw error;
      throw Object.assign(new InvalidInput('transaction', UNKNOWN), { cause: error });
    }
  };
}
