import type { Clock, Logger } from '../runtime/index.js';
import { FollowedUsers } from './followed-users.js';
import { serverAccess, type ServerAccess, type ServerAccessOptions } from './server-access.js';
import type { UserFile } from './user-file.js';

export type WatchedAccess = Pick<ServerAccess, 'control' | 'mayRead' | 'signing'>;

interface WatchedAccessOptions extends Pick<ServerAccessOptions, 'settings' | 'cluster'> {
  readonly file: UserFile;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Access control with the users of a server in another process of this machine. */
export function watchedAccess({ settings, cluster, file, clock, logger }: WatchedAccessOptions): WatchedAccess {
  const followed = { users: new FollowedUsers(file, clock, logger), includes: () => settings.authenticationEnabled };
  return serverAccess({ settings, cluster, source: file, followed });
}
