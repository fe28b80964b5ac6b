// JSON would write the enumerable fields of an error. They lack its message, but may hold a statement with its parameters, or a request with its token.
import { withoutPasswords } from 'rocketmq-core/internal/base';
import { isError } from '../common/errors.js';
import { queryErrorText, withoutQuotedValues, withQueryCause } from '../common/query-errors.js';

/** Axios and gaxios have `config`, got has `options` and `timings`, and ky and Octokit have `request`. */
export const isOfHttpClient = (error: Error): boolean => 'config' in error || 'request' in error || 'timings' in error;

/** The exceptions of Nest, recognized by their methods: another copy of Nest has other classes. */
export interface NestException {
  getError?(): unknown;
  getStatus?(): number;
  getResponse?(): unknown;
}

/** @returns undefined for content that JSON cannot write, such as the cyclic response of an HTTP client */
function plainContentOf(exception: Error, content: unknown): unknown {
  function replacer(this: Readonly<Record<string, unknown>>, key: string, value: unknown): unknown {
    if (typeof value === 'string') return withoutPasswords(withoutQuotedValues(withQueryCause(value, exception)));
    return this[key] === exception ? undefined : withPlainErrors.call(this, key, value);
  }
  try {
    return JSON.parse(JSON.stringify(content, replacer));
  } catch {
    return undefined;
  }
}

/** What Nest sends to the client of an exception, under the names of the exception's own fields. Its `cause` and its options stay private. */
function publicFieldsOf(error: Error & NestException): object | undefined {
  if (typeof error.getError === 'function') return { error: plainContentOf(error, error.getError()) };
  if (typeof error.getStatus !== 'function' || typeof error.getResponse !== 'function') return undefined;
  return { status: error.getStatus(), response: plainContentOf(error, error.getResponse()) };
}

export function plainErrorOf(error: Error & { readonly code?: unknown }): object {
  const { name, code } = error;
  const message = withoutPasswords(queryErrorText(error) ?? withQueryCause(typeof error.message === 'string' ? error.message : '', error));
  return { name, message, ...((typeof code === 'string' || typeof code === 'number') && { code }), ...publicFieldsOf(error) };
}

/** An error of the application may choose its own form with `toJSON`. */
export const needsPlainForm = (value: unknown): value is Error =>
  isError(value) && (!('toJSON' in value) || isOfHttpClient(value) || queryErrorText(value) !== undefined);

/** A replacer for `JSON.stringify`, which has applied `toJSON` to the value already. */
export function withPlainErrors(this: Readonly<Record<string, unknown>>, key: string, value: unknown): unknown {
  const error = [this[key], value].find(needsPlainForm);
  return error === undefined ? value : plainErrorOf(error);
}
