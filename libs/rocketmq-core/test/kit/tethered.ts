/**
 * Returns a command line whose process is killed when this process ends, also by Ctrl-C or SIGKILL, where no hook of a test runs.
 * Only Linux offers this (PR_SET_PDEATHSIG, here through `setpriv` of util-linux). `setpriv` replaces itself with the command, so the pid stays.
 * @param user runs the command as this user and its group, which needs root
 */
export function tethered(command: string, args: readonly string[], user?: string): [string, string[]] {
  if (process.platform !== 'linux') return [command, [...args]];
  const identity = user === undefined ? [] : ['--reuid', user, '--regid', user, '--clear-groups'];
  return ['setpriv', [...identity, '--pdeathsig', 'KILL', command, ...args]];
}
