import { OperationFailed } from '../base/index.js';
import type { Logger } from '../runtime/index.js';
import { configuredAs, withConfiguredPassword } from './configured-password.js';
import type { SavedUsers } from './saved-users.js';
import { initialUsers, isFirstAdministrator, POLICY_REMEDY, refusesPolicies, secretRotation, type AccessSettings } from './settings.js';
import { unlessDeleted } from './tombstone.js';
import { newUserOf, type NewUser } from './user-changes.js';
import type { User } from './user.js';
import { voidPolicies } from './void-policies.js';

export interface OpenOptions {
  /** Users to create beside those of the settings. */
  readonly more?: readonly NewUser[] | undefined;
  /** Whether the users will be replaced by those of a master. */
  readonly isSlave?: boolean;
  /** Whether a running server is changing its role. Policies that it has copied as a slave must not end a failover. */
  readonly isRoleChange?: boolean;
}

/** Reads the users, and brings them in line with the settings. */
export async function openUsers(users: SavedUsers, settings: AccessSettings, options: OpenOptions, logger?: Logger): Promise<void> {
  const { more = [], isSlave = false, isRoleChange = false } = options;
  const isFirst = ({ username }: User) => isFirstAdministrator(username, settings);
  const ofSettings = initialUsers(settings).map((user) => (isFirst(user) ? configuredAs(user, user.password) : user));
  const initial = [...ofSettings, ...more.map(newUserOf)];
  // Before they are saved, so that a refused migration leaves nothing behind.
  if (!isRoleChange) refuseIgnoredPolicies(initial, settings);
  await users.load(initial);
  if (!isRoleChange) refuseIgnoredPolicies(users.table.all(), settings);
  await saveRotatedSecret(users, settings);
  if (logger !== undefined) warnOfKeptPasswords(users, initial, logger);
  const first = ofSettings.find(isFirst);
  if (first !== undefined) await saveConfiguredPassword(users, first, !isSlave, logger);
  if (logger !== undefined) warnOfVoidPolicies(users.table.all(), settings, logger);
  if (!settings.authenticationEnabled || users.table.all().length > 0) return;
  throw new OperationFailed(
    'refused',
    'authenticationEnabled=true, but no users are defined. Add the line:\n  initAuthenticationUser={"username":"admin","password":"..."}',
  );
}

const restrictedOf = (users: readonly User[]): User[] =>
  users.filter(({ userType, policies }) => userType === 'Normal' && policies.length > 0);

function refuseIgnoredPolicies(users: readonly User[], settings: AccessSettings): void {
  const [user] = refusesPolicies(settings) ? restrictedOf(users) : [];
  if (user === undefined) return;
  throw new OperationFailed('refused', `the user ${user.username} has policies, but authorizationEnabled is not set: ${POLICY_REMEDY}`);
}

/** It runs at each promotion too. So the master has saved the new secret once all replicas sign with it, and its slaves copy that. */
async function saveRotatedSecret(users: SavedUsers, settings: AccessSettings): Promise<void> {
  const rotation = secretRotation(settings);
  if (rotation === undefined) return;
  const { accessKey, secretKey, alternateKey } = rotation;
  await users.change(accessKey, (user) => (user?.password === alternateKey ? { ...user, password: secretKey } : user));
}

/** Without a record of the earlier setting, either password may be the newer one. */
function warnOfKeptPasswords(users: SavedUsers, initial: readonly User[], logger: Logger): void {
  for (const { username, password } of initial) {
    const saved = unlessDeleted(users.table.find(username));
    if (saved === undefined || saved.password === password || saved.configured !== undefined) continue;
    const text =
      'the saved password of a user differs from the configured password and remains in effect: change it with rocketmq updateUser';
    logger.log('warn', text, { username });
  }
}

async function saveConfiguredPassword(users: SavedUsers, { username, password }: User, isMaster: boolean, logger?: Logger): Promise<void> {
  const saved = unlessDeleted(users.table.find(username));
  if (saved === undefined) return;
  const changed = withConfiguredPassword(saved, password, isMaster);
  const saving = users.change(username, () => changed);
  // A broker with a full disk must still start. The next start writes the same record.
  if (changed.password === saved.password) return saving.catch(() => undefined);
  await saving;
  logger?.log('info', 'the new password in initAuthenticationUser has replaced the saved one', { username });
}

/** Saved and migrated policies are only named: a server that started with them has to start again. */
function warnOfVoidPolicies(users: readonly User[], settings: AccessSettings, logger: Logger): void {
  const restricted = restrictedOf(users);
  if (!settings.authenticationEnabled && settings.authorizationEnabled === undefined && restricted.length > 0) {
    const text = 'policies have no effect, so all users have full access: set authenticationEnabled=true and authorizationEnabled=true';
    logger.log('warn', text, { users: restricted.length });
  }
  for (const user of users) {
    const problems = voidPolicies(user);
    if (problems.length > 0) logger.log('warn', 'a user has policies that have no effect', { username: user.username, problems });
  }
}
