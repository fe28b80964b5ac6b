// `npm test` needs only Node. A case that needs more states it with one of these. CI runs on Linux with all programs, so it skips none.
import { spawnSync } from 'node:child_process';

const itIf = (isMet: boolean): jest.It => (isMet ? it : it.skip);

/** For loopback addresses other than 127.0.0.1, which macOS lacks. */
export const itOnLinux = itIf(process.platform === 'linux');

/** For signals, file permissions and shell scripts, which Windows lacks. */
export const isPosix = process.platform !== 'win32';
export const itOnPosix = itIf(isPosix);

/** For a POSIX system on which the program is installed. */
export const itWith = (program: string): jest.It => itIf(isPosix && spawnSync(program, ['--version']).error === undefined);
