import { Command, CommanderError } from 'commander';
import { readFileSync } from 'node:fs';
import { withoutFlagValue, type CommandLine, type ProcessDoor } from 'rocketmq-core/internal/service';
import type { SettingTable } from 'rocketmq-core/internal/base';

interface PackageInfo {
  readonly name: string;
  readonly version: string;
  readonly description: string;
}

/** The settings that `--help` lists, of those that a server has. They are what docs/production.md sets, and the addresses. */
const DEPLOYMENT_SETTINGS = `
  namesrvAddr bindAddress listenPort brokerIP1 consolePort storePathRootDir allowAnonymous authenticationEnabled authorizationEnabled
  initAuthenticationUser innerClientAuthenticationCredentials tls.server.mode tls.server.certPath tls.server.keyPath`
  .trim()
  .split(/\s+/);

/** The other settings are hidden only now, because Commander suggests no hidden flag in place of a misspelled one. */
function showShortHelp(command: Command, table: SettingTable): never {
  for (const option of command.options)
    option.hideHelp(Object.hasOwn(table, option.name()) && !DEPLOYMENT_SETTINGS.includes(option.name()));
  return command
    .addHelpText('after', `\nThese are the most common settings. To list all of them, run: ${command.name()} --help-all`)
    .help();
}

const NO_PROXY =
  'error: the gRPC gateway is built into the broker. Remove --enable-proxy and -pc, and set the gRPC port with --grpcServerPort';

/** Apache's `-pc` names the JSON file of its proxy. With any other file it means `-p -c`. */
const startsProxy = (argv: readonly string[]) =>
  argv.some((word, at) => /^--(enable-proxy|proxyConfigPath)\b/.test(word) || (word === '-pc' && argv[at + 1]?.endsWith('.json') === true));

/** Many published commands for Apache's broker end in `autoCreateTopicEnable=true`. The value is left out, because it may be a password. */
function unexpectedWord(word: string, table: SettingTable): string {
  const key = word.replace(/=.*/s, '');
  const remedy = Object.hasOwn(table, key)
    ? `To set it, write --${key}=<value>`
    : 'Pass a setting as --name=value, and a configuration file with -c';
  return `error: unexpected argument '${key}'. ${remedy}`;
}

/**
 * Reads the command line, which has a flag for each setting and the short flags of Apache's start scripts.
 * @param manifest package.json of the program, with its name, version and description
 * @param title the name and description of a program that is not named after its package
 */
export function readCommandLine(
  table: SettingTable,
  { argv, stdout, stderr }: ProcessDoor,
  manifest: URL,
  title?: { readonly name: string; readonly description: string },
): CommandLine {
  const { name, version, description } = { ...(JSON.parse(readFileSync(manifest, 'utf8')) as PackageInfo), ...title };
  const command = new Command(name)
    .version(version)
    .description(description)
    .option('-c, --configFile <file>', 'Configuration file in Java properties format.')
    .option('-p, --printConfigItem', 'Print the settings in effect and exit.')
    .option('-h, --help', 'Show the settings that most deployments need.')
    .helpOption('--help-all', 'Show all settings.')
    .allowExcessArguments()
    .exitOverride()
    .configureOutput({
      writeOut: (text) => stdout.write(text),
      writeErr: (text) => stderr.write(text),
      outputError: (text, write) => write(withoutFlagValue(text)),
    });
  command.on('option:help', () => showShortHelp(command, table));
  for (const [key, setting] of Object.entries(table)) {
    const fallback = setting.print(setting.fallback);
    command.option(
      `${key === 'namesrvAddr' ? '-n, ' : ''}--${key} <value>`,
      fallback === '' ? setting.doc : `${setting.doc} (${fallback})`,
    );
  }
  try {
    if (startsProxy(argv)) command.error(NO_PROXY);
    command.parse([...argv], { from: 'user' });
    const [word] = command.args;
    if (word !== undefined) command.error(unexpectedWord(word, table));
  } catch (error) {
    if (error instanceof CommanderError) return { kind: error.exitCode === 0 ? 'answered' : 'refused' };
    throw error;
  }
  const { configFile, printConfigItem = false, ...flags } = command.opts<Record<string, string> & { printConfigItem?: boolean }>();
  return { kind: 'run', file: configFile, print: printConfigItem, flags: new Map(Object.entries(flags)) };
}
