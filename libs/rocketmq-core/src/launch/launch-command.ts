// This file has no imports, so that it also loads on a Node that is too old for the rest.

const PARENT_POLL_MS = 200;

/** Runs a command in this process, or prints one line if Node is too old. `command` must load its modules by dynamic import. */
export async function launch(command: () => Promise<unknown>): Promise<void> {
  const problem = nodeProblem(process.versions.node);
  if (problem !== undefined) {
    process.stderr.write(`${problem}\n`);
    process.exitCode = 1;
    return;
  }
  if (isForegroundCommand(process.env.npm_lifecycle_script ?? '')) stopWithParent();
  await command();
}

/** Accepts every long-term release that has zstd, because the checks for Windows and Alpine run on older builds than `engines` names. */
export function nodeProblem(version: string): string | undefined {
  const [major = 0, minor = 0] = version.split('.').map(Number);
  if (major > 23 || (major === 22 && minor >= 15)) return undefined;
  return `Node ${version} is too old for RocketMQ: install Node 26 or later`;
}

/** Whether a script of npm or npx runs one of our commands and waits for it. `rocketmq dev &` is meant to outlive its shell. */
export const isForegroundCommand = (script: string): boolean =>
  /(^|&&|;)\s*(\w+=\S*\s+)*["']?rocketmq(-\w+)?["']?(\s|$)/.test(script) && !/(?<![&>])&(?!&)/.test(script);

/** npm passes a signal only to the shell that it has started, and dash and cmd.exe end without passing it on (npm/npm#4603). */
function stopWithParent(): void {
  const parent = process.ppid;
  const timer = setInterval(() => {
    // An event and not a real signal, which would kill the process on Windows. It is repeated until the command listens.
    if (hasEnded(parent) && process.emit('SIGTERM', 'SIGTERM')) clearInterval(timer);
  }, PARENT_POLL_MS).unref();
}

function hasEnded(parent: number): boolean {
  // Only Windows does not give an orphan a new parent.
  if (process.platform !== 'win32') return process.ppid !== parent;
  try {
    // eslint-disable-next-line no-restricted-properties -- signal 0 only asks whether the process exists
    process.kill(parent, 0);
    return false;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'ESRCH';
  }
}
