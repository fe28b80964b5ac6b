import { isIPv6 } from 'node:net';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { CommanderError } from 'commander';
import { isLoopback } from 'rocketmq-core/internal/remoting';
import { withoutFlagValue, type ProcessDoor } from 'rocketmq-core/internal/service';
import type { DevOptions } from 'rocketmq-server/internal/dev';
import { UsageError } from './definition/errors.js';
import { messageOf } from 'rocketmq-core/internal/base';
import { devCommand, type DevFlags } from './dev-command.js';
import { ExitCode, exitCodeOf } from './execute.js';
import { explainMissingServers } from './missing-servers.js';
import { startConsole } from '../server/index.js';

/** The program `rocketmq dev`. @returns the exit code, with which the caller must end the process at once */
export async function runDevProgram(door: ProcessDoor): Promise<number> {
  try {
    const options = devOptionsOf(parseFlags(door));
    const { runDev } = await import('rocketmq-server/internal/dev').catch(explainMissingServers);
    await runDev(options, door);
    return ExitCode.done;
  } catch (error) {
    if (error instanceof CommanderError) return error.exitCode === 0 ? ExitCode.done : ExitCode.usage;
    door.stderr.write(`rocketmq dev: ${messageOf(error)}\n`);
    return exitCodeOf(error);
  }
}

const parseFlags = ({ argv, stdout, stderr }: ProcessDoor): DevFlags =>
  devCommand()
    .name('rocketmq dev')
    .exitOverride()
    .configureOutput({
      writeOut: (text) => stdout.write(text),
      writeErr: (text) => stderr.write(text),
      outputError: (text, write) => write(withoutFlagValue(text).replace(/^error:/, 'rocketmq dev:')),
    })
    .parse(argv, { from: 'user' })
    .opts<DevFlags>();

function devOptionsOf({ consolePort: port, temporary, allowedHosts = [], ...flags }: DevFlags): DevOptions {
  const { host, advertisedHost, allowAnonymous, dataDir = join(homedir(), '.rocketmq', 'dev') } = flags;
  if (!isLoopback(host) && !allowAnonymous)
    throw new UsageError(
      `authentication is disabled, so anyone who can reach ${host} would have full access. To accept this risk, add --allowAnonymous`,
    );
  // The console accepts IP addresses anyway, and takes only names here.
  const ownNames = [host, advertisedHost ?? host].filter((name) => !isIPv6(name));
  const page = { host, port, allowAnonymous, allowedHosts: [...allowedHosts, ...ownNames] };
  return {
    ...flags,
    dataDir: temporary ? undefined : dataDir,
    // Without the environment, whose variables may describe another cluster.
    startConsole: (namesrvAddr, logger) => startConsole({ ...page, connection: { namesrvAddr, env: {} }, logger }),
  };
}
