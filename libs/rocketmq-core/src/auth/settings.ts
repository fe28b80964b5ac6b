import { bool, int, MIB, text, unlessSet, type Setting, type SettingsOf } from '../base/index.js';
import type { User } from './user.js';

/** JSON with two texts. @returns undefined for anything else */
function pairOf(json: string, nameKey: string, secretKey: string): readonly [name: string, secret: string] | undefined {
  let value: unknown;
  try {
    value = JSON.parse(json);
  } catch {
    return undefined;
  }
  const { [nameKey]: name, [secretKey]: secret } = (value ?? {}) as Readonly<Record<string, unknown>>;
  return typeof name === 'string' && typeof secret === 'string' && name.trim() !== '' && secret !== '' ? [name, secret] : undefined;
}

const HIDDEN = '******';

const secretText = (doc: string): Setting<string> => ({ ...text('', doc), secret: true, print: (value) => (value === '' ? '' : HIDDEN) });

/** A name and a secret as JSON, as Apache writes them. */
function secretPair(nameKey: string, secretKey: string, doc: string): Setting<string> {
  return {
    ...secretText(doc),
    accepts: `{"${nameKey}":"...","${secretKey}":"..."}`,
    parse: (value) => (value === '' || pairOf(value, nameKey, secretKey) !== undefined ? value : undefined),
  };
}

/** Access control of a server, with Apache's names (AuthConfig). Those that Java does not have are marked. */
export const accessSettings = {
  authenticationEnabled: bool(false, 'Whether clients must sign their requests with a username and password.'),
  authorizationEnabled: unlessSet(
    bool(
      false,
      "Whether requests are checked against the user's policies. Requires authenticationEnabled. If empty, every user has full access, and a server with authenticationEnabled refuses to accept a policy or to start with one.",
    ),
  ),
  initAuthenticationUser: secretPair(
    'username',
    'password',
    'The first super user, which is created at startup. A change of the password takes effect at the next start.',
  ),
  innerClientAuthenticationCredentials: secretPair(
    'accessKey',
    'secretKey',
    'The credentials with which this server signs its requests to other servers. The same user is created here as a super user unless it already exists.',
  ),
  innerClientAlternateSecretKey: secretText(
    "A second secretKey that is accepted for the user in innerClientAuthenticationCredentials while the cluster's secret is being rotated. Apache RocketMQ does not have this setting.",
  ),
  authConfigPath: text(
    '',
    'Directory under which the users are stored, in config/auth.json. If empty, a broker uses its store folder, and a name server keeps them in memory.',
  ),
  authenticationWhitelist: text('', 'Comma-separated request codes that are exempt from authentication.'),
  authorizationWhitelist: text('', 'Comma-separated request codes that are exempt from authorization.'),
  loginTimeout: int(
    10_000,
    'Time after which a new connection is closed if the server has not accepted any of its requests. Apache RocketMQ does not have this setting.',
    { unit: 'ms', min: 100 },
  ),
  loginFrameSizeMax: int(
    5 * MIB,
    'Maximum frame size on a connection that has not sent a signed request yet. The limit is never lower than the maximum message size. Apache RocketMQ does not have this setting.',
    { unit: 'bytes', min: 1024 },
  ),
  loginRequestsMax: int(
    16,
    'Maximum number of pending requests on a connection before its first signed request. Apache RocketMQ does not have this setting.',
    { min: 1 },
  ),
} as const;

export type AccessSettings = SettingsOf<typeof accessSettings>;

/** @returns why the settings contradict each other, or undefined */
export function accessProblem(settings: AccessSettings): string | undefined {
  if (settings.innerClientAlternateSecretKey !== '' && innerCredentials(settings) === undefined)
    return 'innerClientAlternateSecretKey requires innerClientAuthenticationCredentials, which specifies the user that the key belongs to';
  if (settings.authenticationEnabled) return whitelistProblem(settings) ?? initialUserProblem(initialUsers(settings));
  if (!settings.authorizationEnabled) return undefined;
  return 'authorizationEnabled=true requires authenticationEnabled=true: unsigned requests do not identify a user';
}

/** Whether the operator requires logins, but has not said what becomes of policies. */
export const refusesPolicies = (settings: Pick<AccessSettings, 'authenticationEnabled' | 'authorizationEnabled'>): boolean =>
  settings.authenticationEnabled && settings.authorizationEnabled === undefined;

export const POLICY_REMEDY =
  'set authorizationEnabled=true to enforce policies, or authorizationEnabled=false to store them without effect';

/** The white lists of RocketMQ 4.x held addresses, and those of Apache's proxy hold names. */
function whitelistProblem(settings: AccessSettings): string | undefined {
  const isWrong = (list: string) => list.split(',').some((code) => !/^\d*$/.test(code.trim()));
  const key = (['authenticationWhitelist', 'authorizationWhitelist'] as const).find((one) => isWrong(settings[one]));
  return key && `${key}=${settings[key]} is invalid: expected request codes separated by commas, as in 105,106`;
}

function initialUserProblem(users: readonly User[]): string | undefined {
  const copied = users.find(({ password }) => password === '...');
  if (copied !== undefined) return `the password of ${copied.username} is the placeholder from the example: choose your own password`;
  const [first, inner] = users;
  if (inner === undefined || first?.username !== inner.username || first.password === inner.password) return undefined;
  return `initAuthenticationUser and innerClientAuthenticationCredentials specify different passwords for the user ${inner.username}`;
}

/** The super users that the settings create. */
export function initialUsers(settings: AccessSettings): User[] {
  const pairs = [
    pairOf(settings.initAuthenticationUser, 'username', 'password'),
    pairOf(settings.innerClientAuthenticationCredentials, 'accessKey', 'secretKey'),
  ];
  return pairs.flatMap((pair) => (pair === undefined ? [] : [superUser(...pair)]));
}

/** The user with which the servers sign does not count, because they cannot work without it. */
export const isFirstAdministrator = (username: string, settings: AccessSettings): boolean =>
  username === initialUsers(settings)[0]?.username && username !== innerCredentials(settings)?.accessKey;

const superUser = (username: string, password: string): User => ({
  username,
  password,
  userType: 'Super',
  userStatus: 'enable',
  policies: [],
});

/** The keys with which the server signs its own requests. */
export function innerCredentials(settings: AccessSettings): { readonly accessKey: string; readonly secretKey: string } | undefined {
  const pair = pairOf(settings.innerClientAuthenticationCredentials, 'accessKey', 'secretKey');
  return pair && { accessKey: pair[0], secretKey: pair[1] };
}

/** A change of the secret of the cluster, during which its user may sign with either secret. */
export interface SecretRotation {
  readonly accessKey: string;
  readonly secretKey: string;
  readonly alternateKey: string;
}

export function secretRotation(settings: AccessSettings): SecretRotation | undefined {
  const [keys, alternateKey] = [innerCredentials(settings), settings.innerClientAlternateSecretKey];
  return keys === undefined || alternateKey === '' ? undefined : { ...keys, alternateKey };
}
