import { Command, CommanderError } from 'commander';
import { isInvalidInput, isOperationFailed } from 'rocketmq-core/client';
import { isLoopback } from 'rocketmq-core/internal/remoting';
import { programLogger, withoutFlagValue, type LogStream } from 'rocketmq-core/internal/service';
import { clientOptionsOf, type ConnectionFlags, connectionOptions } from './connection/connection-options.js';
import { DEFAULT_HOST, DEFAULT_PORT, startConsole, type StartOptions } from './server/index.js';

/** What the program uses of its process. */
export interface ConsoleProcess {
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly stdout: { write(text: string): unknown };
  readonly stderr: LogStream;
  /** Resolves when the program is to end. */
  readonly stopped: Promise<unknown>;
}

type Flags = ConnectionFlags & Pick<StartOptions, 'port' | 'readOnly' | 'allowedHosts' | 'allowAnonymous'> & { readonly host: string };

const EXIT_FAILURE = 1;
const EXIT_USAGE = 2;

function parseFlags({ args, stdout, stderr }: ConsoleProcess): Flags {
  const command = new Command('rocketmq-console').description('Serves a web console for monitoring and managing a RocketMQ cluster.');
  for (const option of connectionOptions()) command.addOption(option);
  return command
    .option('--host <address>', 'the address to listen on; on any address other than loopback, users must log in', DEFAULT_HOST)
    .option(
      '-p, --port <port>',
      'the port to listen on; use 0 to pick a free port',
      (text) => (/^\d+$/.test(text) ? Number(text) : NaN),
      DEFAULT_PORT,
    )
    .option('--readOnly', 'reject all requests that make changes')
    .option(
      '--allowedHosts <names>',
      'comma-separated host names that browsers may use to access the console',
      (text, earlier: string[] = []) => [...earlier, ...text.split(',')],
    )
    .option('--allowAnonymous', 'allow anonymous access on any address, not just on loopback')
    .configureOutput({
      writeOut: (text) => stdout.write(text),
      writeErr: (text) => stderr.write(text),
      outputError: (text, write) => write(withoutFlagValue(text)),
    })
    .exitOverride()
    .parse(args, { from: 'user' })
    .opts<Flags>();
}

/** The program `rocketmq-console`. @returns the exit code */
export async function runConsole(process: ConsoleProcess): Promise<number> {
  const { env, stdout, stderr, stopped } = process;
  const logger = programLogger(stderr, (output) => ({
    log: (level, msg, fields) => output.write(`${JSON.stringify({ time: new Date(), level, msg, ...fields })}\n`),
  }));
  try {
    const { host, port, readOnly, allowedHosts, allowAnonymous, ...flags } = parseFlags(process);
    const connection = clientOptionsOf(flags, env);
    const running = await startConsole({ connection, host, port, readOnly, allowedHosts, allowAnonymous, logger });
    stdout.write(`RocketMQ console for ${connection.namesrvAddr}: ${running.url}\n`);
    if (!isLoopback(host) && !allowAnonymous)
      stdout.write(
        'You must log in as a cluster user. If the cluster does not use authentication, restart the console with --allowAnonymous.\n',
      );
    await stopped;
    await running.close();
    return 0;
  } catch (error) {
    if (error instanceof CommanderError) return error.exitCode === 0 ? 0 : EXIT_USAGE;
    if (!isOperationFailed(error)) throw error;
    stderr.write(`error: ${error.message}\n`);
    return isInvalidInput(error) ? EXIT_USAGE : EXIT_FAILURE;
  }
}
