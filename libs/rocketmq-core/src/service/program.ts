import { messageOf, OperationFailed, type SettingsOf, type SettingTable, printSettings } from '../base/index.js';
import { printPropertiesText, SystemClock, type Clock, type Logger } from '../runtime/index.js';
import { runService, type Service, type ServiceEnd, type SignalSource } from './service-run.js';
import { reviewSettings, type SettingsWarning } from './settings-review.js';
import { collectSettings, type CollectedSettings, type SettingSources } from './settings-source.js';
import { optionalTlsProblem } from './tls-in-effect.js';

/** The parts of its process that a server program uses. */
export interface ProcessDoor {
  /** Without the executable and the script. */
  readonly argv: readonly string[];
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly stdout: NodeJS.WritableStream;
  readonly stderr: NodeJS.WritableStream;
  readonly signals: SignalSource;
}

export type CommandLine =
  | {
      readonly kind: 'run';
      /** Path of the `.conf` file. */
      readonly file: string | undefined;
      /** Whether to print the settings in effect instead of running. */
      readonly print: boolean;
      readonly flags: ReadonlyMap<string, string>;
    }
  /** The command line was already answered (help, version) or refused with a message. */
  | { readonly kind: 'answered' | 'refused' };

export interface Program<T extends SettingTable> {
  /** Starts each message on standard error. */
  readonly name: string;
  readonly table: T;
  readonly readCommandLine: (door: ProcessDoor) => CommandLine;
  /** @returns text, or bytes in any encoding that `readSettingsFile` knows. @throws Error when the file cannot be read */
  readonly readFile: (path: string) => string | Uint8Array;
  /** Derives the settings that depend on which others the operator has set. */
  readonly complete?: (settings: SettingsOf<T>, isGiven: (key: string) => boolean) => SettingsOf<T>;
  /** @returns why the settings contradict each other, or undefined */
  readonly problem: (settings: SettingsOf<T>) => string | undefined;
  readonly openLogger: (settings: SettingsOf<T>, door: ProcessDoor) => Promise<Logger>;
  /**
   * @param isGiven whether the operator has set a key, in contrast to its default
   * @throws Error when the settings do not allow a server
   */
  readonly build: (settings: SettingsOf<T>, logger: Logger, isGiven: (key: keyof T & string) => boolean) => Service | Promise<Service>;
  readonly stopTimeoutMs: number;
  readonly clock?: Clock;
}

/** Exit codes; the larger ones as in sysexits.h: EX_USAGE and EX_IOERR. */
const EXIT = { ok: 0, failed: 1, usage: 64, broken: 74 } as const;

/**
 * Runs a server program from its command line to its end. If the program cannot run, it writes one message to standard error.
 * @returns the exit code: 0 after a graceful stop, 1 when the server could not start or did not stop in time, 64 for a wrong command line or setting,
 * 74 when the server failed
 */
export async function runProgram<T extends SettingTable>(program: Program<T>, door: ProcessDoor): Promise<number> {
  const { name, table, clock = new SystemClock(), stopTimeoutMs } = program;
  const line = program.readCommandLine(door);
  if (line.kind !== 'run') return line.kind === 'answered' ? EXIT.ok : EXIT.usage;
  const settings = readSettings(program, door, line);
  if (settings.kind === 'refused') return complain(door, `${name}: ${settings.message}`, EXIT.usage);
  if (line.print) {
    door.stdout.write(printPropertiesText(new Map(printSettings(table, settings.values))));
    for (const { message, keys } of settings.warnings) door.stderr.write(`${name}: ${[message, ...keys].join('\n  ')}\n`);
    return EXIT.ok;
  }
  const logger = await program.openLogger(settings.values, door);
  logWarnings(settings.warnings, logger);
  let service: Service;
  try {
    service = await program.build(settings.values, logger, settings.isGiven);
  } catch (error) {
    return report({ kind: 'not started', reason: messageOf(error) }, { name, logger, door });
  }
  const end = await runService(service, { signals: door.signals, clock, logger, stopTimeoutMs });
  return report(end, { name, logger, door });
}

/**
 * The settings of a further server in the process, checked like those of a program.
 * @param file empty for a server without one
 * @param variables those with the prefix override the file
 * @throws OperationFailed `refused`
 */
export function settingsOfFile<T extends SettingTable>(
  source: Pick<Program<T>, 'table' | 'readFile'>,
  file: string,
  logger: Logger,
  variables?: { readonly env: ProcessDoor['env']; readonly prefix: string },
): SettingsOf<T> {
  const { env = {}, prefix = '' } = variables ?? {};
  const settings = readSettings(
    { ...source, problem: () => undefined },
    { env: Object.fromEntries(Object.entries(env).filter(([name]) => name.toUpperCase().startsWith(prefix))), prefix },
    { kind: 'run', file: file || undefined, print: false, flags: new Map() },
  );
  if (settings.kind === 'refused') throw new OperationFailed('refused', file === '' ? settings.message : `${file}: ${settings.message}`);
  logWarnings(settings.warnings, logger);
  return settings.values;
}

function logWarnings(warnings: readonly SettingsWarning[], logger: Logger): void {
  for (const { message, keys } of warnings) logger.log('warn', message, keys.length > 0 ? { keys: keys.join(', ') } : undefined);
}

type Settings<T extends SettingTable> =
  | {
      readonly kind: 'settings';
      readonly values: SettingsOf<T>;
      readonly isGiven: (key: string) => boolean;
      readonly warnings: readonly SettingsWarning[];
    }
  | { readonly kind: 'refused'; readonly message: string };

function readSettings<T extends SettingTable>(
  { table, readFile, complete, problem }: Pick<Program<T>, 'table' | 'readFile' | 'complete' | 'problem'>,
  { env, prefix }: Pick<SettingSources, 'env' | 'prefix'>,
  { file, flags }: CommandLine & { kind: 'run' },
): Settings<T> {
  let collected: CollectedSettings<T>;
  try {
    collected = collectUsable(table, { file: file === undefined ? undefined : readFile(file), env, prefix, flags });
  } catch (error) {
    return { kind: 'refused', message: `failed to read the configuration file: ${messageOf(error)}` };
  }
  const isGiven = (key: string) => collected.given.has(key);
  const values = complete?.(collected.values, isGiven) ?? collected.values;
  const { refusals, warnings } = reviewSettings(table, collected);
  const problems = [...collected.problems, ...refusals];
  if (problems.length > 0) return { kind: 'refused', message: `these settings are invalid:\n  ${problems.join('\n  ')}` };
  const message = problem(values);
  return message === undefined ? { kind: 'settings', values, warnings, isGiven } : { kind: 'refused', message };
}

/** Apache starts with TLS options whose files are missing, so only those that demand TLS end the start. */
function collectUsable<T extends SettingTable>(table: T, sources: SettingSources): CollectedSettings<T> {
  const collected = collectSettings(table, sources);
  const options = collected.fromJava.filter(({ key }) => key.startsWith('tls.')).map(({ source }) => source);
  const problem = options.length === 0 ? undefined : optionalTlsProblem(collected.values);
  if (problem === undefined) return collected;
  const without = collectSettings(table, { ...sources, ignoresJavaTls: true });
  return { ...without, doubts: [...without.doubts, `${problem}. These options are ignored: ${options.join(', ')}`] };
}

function report(end: ServiceEnd, { name, logger, door }: { name: string; logger: Logger; door: ProcessDoor }): number {
  switch (end.kind) {
    case 'stopped':
      logger.log('info', 'stopped');
      return EXIT.ok;
    case 'cut off':
      return complain(door, `${name}: exited before the shutdown was complete`, EXIT.failed);
    case 'failed':
      return complain(door, `${name}: ${end.reason}`, EXIT.broken);
    case 'not started':
      return complain(door, `${name} cannot start: ${end.reason}`, EXIT.failed);
  }
}

function complain(door: ProcessDoor, message: string, code: number): number {
  door.stderr.write(`${message}\n`);
  return code;
}
