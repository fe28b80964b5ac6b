import { createHash } from 'node:crypto';
import type { User } from './user.js';

const digestOf = (password: string): string => createHash('sha256').update(password).digest('hex');

/** For a user that the settings create, or whose earlier setting is unknown. */
export const configuredAs = (user: User, password: string): User => ({ ...user, configured: { digest: digestOf(password) } });

/**
 * Applies the password in the settings if it has changed since the last start, so that an unchanged setting never undoes `updateUser`.
 * A slave would lose the change with its next copy, so it waits for its promotion. By then another master may have applied the same setting, or an
 * administrator may have chosen yet another password. The change is therefore dropped once the password that it was meant to replace is gone.
 * @returns `user` itself when there is nothing to save
 */
export function withConfiguredPassword(user: User, password: string, isMaster: boolean): User {
  if (user.configured === undefined) return configuredAs(user, password);
  const [digest, saved] = [digestOf(password), digestOf(user.password)];
  const isNew = user.configured.digest !== digest;
  const replaces = isNew ? saved : user.configured.replaces;
  if (!isMaster) return isNew ? { ...user, configured: { digest, replaces } } : user;
  if (replaces === undefined) return user;
  return configuredAs(replaces === saved ? { ...user, password } : user, password);
}
