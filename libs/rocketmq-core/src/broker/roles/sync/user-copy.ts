import { innerCredentials, isSealed, policiesOf, unseal, userOf, usernameOf, type SavedUsers, type User } from '../../../auth/index.js';
import { isOperationFailed, messageOf, OperationFailed } from '../../../base/index.js';
import { AuthListAcl, AuthListUser, decodeAclList, decodeUserList, type AclInfo, type UserInfo } from '../../../protocol/index.js';
import type { BrokerConfig } from '../../config/broker-config.js';
import type { Call } from '../replica-calls.js';

/** Apache takes a resource with a star inside, such as `Topic:*_test`, as a plain name, which no topic or group can have. */
const MATCHES_NOTHING = /\*.*[^*]$/;

/**
 * Replaces users and policies by those of the master. Trouble with one user, or with the policies, does not hold up the other changes: a user that
 * the master has disabled must not go on here. Where the master withholds passwords, known users keep theirs and new ones are left out.
 * @throws OperationFailed `refused` when the copy is incomplete, with another reason when the master does not answer
 */
export async function copyUsers(call: Call, users: SavedUsers, config: BrokerConfig): Promise<void> {
  const listed = await fetchUsers(call, config);
  // An empty table would lock every client out.
  if (listed.length === 0)
    throw new OperationFailed('refused', 'the master has no users: set authenticationEnabled=true on the master as well');
  const problems = new Set<string>();
  const acls = await fetchAcls(call).catch((error: unknown) => {
    if (isOperationFailed(error) && error.reason !== 'refused') throw error;
    // An Apache master that checks only logins may have no store for policies.
    if (config.authorizationEnabled)
      problems.add(`failed to copy the access policies, so the previous ones stay in effect: ${messageOf(error)}`);
    return undefined;
  });
  const copies = listed.flatMap((info) => {
    const known = users.table.find(info.username ?? '');
    const user = withPassword(info, known, problems);
    if (user === undefined) return [];
    const policies = acls === undefined ? (known?.policies ?? []) : readPolicies(acls.get(user.username), problems);
    return [{ ...known, ...user, policies }];
  });
  await users.replaceAll(copies);
  if (problems.size > 0) throw new OperationFailed('refused', [...problems].join('; '));
}

/** Errors do not quote the body, which has passwords. */
async function fetchUsers(call: Call, config: BrokerConfig): Promise<readonly UserInfo[]> {
  const { body } = await call(AuthListUser, { sealed: true });
  if (body === undefined || body.length === 0) return [];
  try {
    return decodeUserList(isSealed(body) ? unsealed(body, config) : body);
  } catch {
    throw new OperationFailed('refused', 'failed to read the list of users');
  }
}

/** The master seals with the password that it has saved, which during a rotation may be either secret. */
function unsealed(body: Buffer, config: BrokerConfig): Buffer {
  try {
    return unseal(body, innerCredentials(config)?.secretKey ?? '');
  } catch (error) {
    if (config.innerClientAlternateSecretKey === '') throw error;
    return unseal(body, config.innerClientAlternateSecretKey);
  }
}

/** By the name of the user. */
async function fetchAcls(call: Call): Promise<ReadonlyMap<string | undefined, AclInfo>> {
  const { body } = await call(AuthListAcl, {});
  const acls = body === undefined || body.length === 0 ? [] : decodeAclList(body);
  return new Map(acls.map((acl) => [usernameOf(acl.subject), acl]));
}

/** @returns undefined when the user has to be left out */
function withPassword(info: UserInfo, known: User | undefined, problems: Set<string>): Omit<User, 'policies'> | undefined {
  if (!info.password)
    problems.add(
      'the master withholds the passwords: make the user in innerClientAuthenticationCredentials a super user there, or set the passwords on every broker',
    );
  const password = info.password || known?.password;
  try {
    return password === undefined ? undefined : userOf({ ...info, password });
  } catch (error) {
    problems.add(messageOf(error));
    return undefined;
  }
}

/** One unreadable policy takes all policies from its user, because it may be a `Deny`. */
function readPolicies(acl: AclInfo | undefined, problems: Set<string>): User['policies'] {
  const policies = (acl?.policies ?? [])
    .map((policy) => ({ ...policy, entries: (policy.entries ?? []).filter(({ resource = '' }) => !MATCHES_NOTHING.test(resource)) }))
    .filter(({ entries }) => entries.length > 0);
  try {
    return policiesOf({ policies });
  } catch (error) {
    problems.add(`${acl?.subject ?? ''} has no permissions on this broker: ${messageOf(error)}`);
    return [];
  }
}
