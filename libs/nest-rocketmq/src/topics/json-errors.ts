// JSON would write the enumerable fields of an error. They lack its message, but may hold a statement with its parameters, or a request with its token.
import { withoutPasswords } from 'rocketmq-core/internal/base';
import { isError } from '../common/errors.js';
import { queryErrorText, withQueryCause } from '../common/query-errors.js';

/** Axios and gaxios have `config`, got has `options` and `timings`, and ky and Octokit have `request`. */
export const isOfHttpClient = (error: Error): boolean => 'config' in error || 'request' in error || 'timings' in error;

export function plainErrorOf(error: Error & { readonly code?: unknown }): object {
  const { name, code } = error;
  const message = withoutPasswords(queryErrorText(error) ?? withQueryCause(typeof error.message === 'string' ? error.message : '', error));
  return { name, message, ...((typeof code === 'string' || typeof code === 'number') && { code }) };
}

/** An error of the application may choose its own form with `toJSON`. */
export const needsPlainForm = (value: unknown): value is Error =>
  isError(value) && (!('toJSON' in value) || isOfHttpClient(value) || queryErrorText(value) !== undefined);

/** A replacer for `JSON.stringify`, which has applied `toJSON` to the value already. */
export function withPlainErrors(this: Readonly<Record<string, unknown>>, key: string, value: unknown): unknown {
  const error = [this[key], value].find(needsPlainForm);
  return error === undefined ? value : plainErrorOf(error);
}
