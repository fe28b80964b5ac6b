import { type BrokerFailure, isCallRefused, isInvalidInput, isNoPermission, isOperationFailed, ResponseCode } from 'rocketmq-core/client';
import type { ErrorCode, Failure, Problem } from '../api/index.js';

/** Refuses an HTTP request. The viewer sees the message. */
export class ApiError extends Error {
  override readonly name = 'ApiError';

  constructor(
    readonly code: ErrorCode,
    message: string,
    readonly field?: string,
  ) {
    super(message);
  }
}

const refusals: Readonly<Record<number, ErrorCode>> = {
  [ResponseCode.TOPIC_NOT_EXIST]: 'not-found',
  [ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST]: 'not-found',
  [ResponseCode.REQUEST_CODE_NOT_SUPPORTED]: 'unsupported',
};

/** What a viewer may learn about an error. */
export function failureOf(error: unknown): Failure {
  if (error instanceof ApiError) return { code: error.code, message: error.message, field: error.field };
  if (!isOperationFailed(error)) return { code: 'internal', message: 'an unexpected error occurred in the console' };
  const { message, reason } = error;
  if (isInvalidInput(error)) return { code: 'invalid-input', message, field: error.field };
  if (isCallRefused(error) && error.retriable) return { code: 'broker-unreachable', message };
  const code = isCallRefused(error) ? refusals[error.responseCode] : undefined;
  if (isNoPermission(error)) return { code: 'no-permission', message };
  return { code: code ?? (reason === 'refused' ? 'refused' : 'broker-unreachable'), message };
}

export const problemOf = (source: string, error: unknown): Problem => ({ source, ...failureOf(error) });

interface WithFailures {
  readonly failures: readonly Pick<BrokerFailure, 'brokerName' | 'error'>[];
}

/** One problem for each broker, however many of the results lack it. */
export function problemsOf(...results: readonly WithFailures[]): Problem[] {
  const errors = new Map(results.flatMap(({ failures }) => failures.map(({ brokerName, error }) => [brokerName, error])));
  return [...errors].map(([brokerName, error]) => problemOf(brokerName, error));
}

/** For a result on which a change depends. @throws the error of the first missing broker */
export function complete<T extends WithFailures>(result: T): T {
  const [failure] = result.failures;
  if (failure !== undefined) throw failure.error;
  return result;
}
