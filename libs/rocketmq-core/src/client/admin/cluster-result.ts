import { isOperationFailed, isProtocolViolation } from '../../base/index.js';
import { isCallRefused } from '../errors.js';
import type { WithNotices } from './notices.js';

export interface BrokerAddress {
  readonly brokerName: string;
  /** `host:port` */
  readonly address: string;
}

/** A broker that did not answer, or refused a request. */
export interface BrokerFailure extends BrokerAddress {
  readonly error: Error;
}

/** The answers of several brokers. A broker that the name servers no longer list is not among the failures, but among the notices. */
export interface ClusterResult<T> extends WithNotices {
  readonly items: readonly T[];
  /** The brokers whose share of `items` is missing or incomplete. */
  readonly failures: readonly BrokerFailure[];
}

/** Requests that one step of a call has in flight. */
const CONCURRENCY = 16;

/** @throws the error itself when the broker is not its cause: an abort, or a programming error */
export function brokerFailure({ brokerName, address }: BrokerAddress, error: unknown): BrokerFailure {
  if (isProtocolViolation(error) || (isOperationFailed(error) && error.reason !== 'aborted')) return { brokerName, address, error };
  throw error;
}

/** Joins the answers in the order of the brokers. @throws OperationFailed `aborted` */
export async function acrossBrokers<B extends BrokerAddress, T>(
  brokers: readonly B[],
  ask: (broker: B) => Promise<readonly T[]>,
): Promise<ClusterResult<T>> {
  const results = await mapConcurrently(brokers, async (broker): Promise<ClusterResult<T>> => {
    try {
      return { items: await ask(broker), failures: [] };
    } catch (error) {
      return { items: [], failures: [brokerFailure(broker, error)] };
    }
  });
  return { items: results.flatMap(({ items }) => items), failures: results.flatMap(({ failures }) => failures) };
}

/** Keeps the order of the items, and starts no further call after an error. */
export async function mapConcurrently<T, R>(items: readonly T[], map: (item: T) => Promise<R>): Promise<R[]> {
  const results: R[] = [];
  // The workers share a generator, which closes when the loop of one of them throws.
  const entries = (function* () {
    yield* items.entries();
  })();
  const work = async () => {
    for (const [index, item] of entries) results[index] = await map(item);
  };
  await Promise.all(Array.from({ length: Math.min(CONCURRENCY, items.length) }, work));
  return results;
}

/** For requests that report an empty result by a response code. */
export async function unlessRefusedWith<T>(code: number, answer: Promise<T>): Promise<T | undefined> {
  try {
    return await answer;
  } catch (error) {
    if (isCallRefused(error) && error.responseCode === code) return undefined;
    throw error;
  }
}

/** For `catch`: ignores every refusal of a server. */
export function unlessCallRefused(error: unknown): undefined {
  if (!isCallRefused(error)) throw error;
  return undefined;
}
