import { messageOf } from '../base/index.js';
import type { Clock, Logger } from '../runtime/index.js';
import type { UserFile } from './user-file.js';
import { UserTable } from './user-table.js';

/** File systems record times in ticks, so a file that is younger than this may change again without getting a new time. */
const TICK_MS = 50;

/**
 * The users of another server on this machine. That server saves a change before it acknowledges it, and each lookup here checks the file first, so
 * an acknowledged change is in effect at once.
 */
export class FollowedUsers {
  private readonly table = new UserTable();
  private loadedVersion = '';
  private lastProblem = '';

  constructor(
    private readonly file: UserFile,
    private readonly clock: Clock,
    private readonly logger: Logger,
  ) {}

  find(username: string): ReturnType<UserTable['find']> {
    this.refresh();
    return this.table.find(username);
  }

  /** As of the last `find`. */
  permissionsOf(username: string): ReturnType<UserTable['permissionsOf']> {
    return this.table.permissionsOf(username);
  }

  private refresh(): void {
    const { file, table } = this;
    try {
      // The file is missing for a moment while it is replaced.
      const status = file.status();
      if (status === undefined) return;
      const version = `${status.modifiedMs} ${status.size}`;
      if (version === this.loadedVersion) return;
      const isSettled = Math.abs(this.clock.now() - status.modifiedMs) > TICK_MS;
      table.replace(file.load() ?? table.all());
      [this.loadedVersion, this.lastProblem] = [isSettled ? version : '', ''];
    } catch (error) {
      const problem = messageOf(error);
      if (problem !== this.lastProblem)
        this.logger.log('error', 'failed to read the users, so the previous ones stay in effect', { error: problem });
      this.lastProblem = problem;
    }
  }
}
