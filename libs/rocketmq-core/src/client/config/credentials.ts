import { isPromise, messageOf, OperationFailed } from '../../base/index.js';
import { InvalidInput } from '../errors.js';

/** The keys of a user of the cluster. Requests are signed with them. As Java: SessionCredentials. */
export interface Credentials {
  /** The name of the user. */
  readonly accessKey: string;
  /** The password of the user. It is never sent. */
  readonly secretKey: string;
  /** For keys that a service issues for a limited time. */
  readonly securityToken?: string | undefined;
}

/** The keys, or a function that returns the keys to use now. */
export type CredentialsSource = Credentials | (() => Credentials);

/**
 * The keys of the options as a function, which printed settings do not reveal.
 * @throws InvalidInput for fixed keys that cannot be right. The keys of a function are checked with each call.
 */
export function resolveCredentials(source: CredentialsSource | undefined): (() => Credentials) | undefined {
  if (source === undefined) return undefined;
  if (typeof source === 'function') return () => checkedCredentials(currentOf(source));
  const checked = checkedCredentials(source);
  return () => checked;
}

function currentOf(source: () => Credentials): unknown {
  try {
    return source();
  } catch (error) {
    // JSON.parse quotes its input, which may be a file with the keys.
    const why = error instanceof SyntaxError ? error.name : messageOf(error);
    throw new OperationFailed('unavailable', `the credentials function failed: ${why}`, { retriable: true });
  }
}

function checkedCredentials(given: unknown): Credentials {
  if (isPromise(given)) {
    // Its keys are not used, so neither is its error.
    given.then(undefined, () => undefined);
    throw new InvalidInput(
      'credentials',
      'credentials must not be a promise or an async function: load the keys in advance, and return them synchronously',
    );
  }
  if (typeof given !== 'object' || given === null)
    throw new InvalidInput('credentials', 'credentials must be an object with accessKey and secretKey');
  const { accessKey, secretKey, securityToken } = given as Partial<Credentials>;
  const keys = { accessKey: keyOf('accessKey', accessKey), secretKey: keyOf('secretKey', secretKey) };
  return securityToken === undefined ? keys : { ...keys, securityToken: keyOf('securityToken', securityToken) };
}

/** Without spaces and line ends around the key, which come with a copied key or its file. As Java: SessionCredentials.updateContent. */
function keyOf(name: keyof Credentials, value: unknown): string {
  const field = `credentials.${name}`;
  if (value === undefined || value === null) throw new InvalidInput(field, `${field} is missing`);
  // Not the text of a number: YAML has removed the zeros in front of it.
  if (typeof value !== 'string') throw new InvalidInput(field, `${field} is of type ${typeof value}, but must be a string`);
  const key = value.trim();
  if (key === '') throw new InvalidInput(field, `${field} is empty`);
  // eslint-disable-next-line no-control-regex -- these are the characters that no key contains
  if (/[\u0000-\u001f\u007f]/.test(key)) throw new InvalidInput(field, `${field} contains a line break or another control character`);
  return key;
}
