import type { Random } from '../runtime/index.js';
import type { User } from './user.js';

const MARK = 'deleted:';

/**
 * Takes the place of the deleted first administrator, whom the settings would otherwise create again at each start and promotion. It has the form of a
 * disabled user without rights, so that slaves and backups keep it like any other user.
 */
export const tombstoneOf = (username: string, random: Random): User => ({
  username,
  password: MARK + random.bytes(16).toString('hex'),
  userType: 'Normal',
  userStatus: 'disable',
  policies: [],
});

export const unlessDeleted = (user: User | undefined): User | undefined =>
  user?.userStatus === 'disable' && user.password.startsWith(MARK) ? undefined : user;
