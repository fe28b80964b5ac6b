/** The modules of rocketmq-console: those of a release when it is captured, today's in the tests. */
export interface ConsolePrograms {
  readonly runCli: typeof import('../../apps/console/src/cli/run-cli.js').runCli;
  readonly runConsole: typeof import('../../apps/console/src/program.js').runConsole;
  readonly startConsole: typeof import('../../apps/console/src/index.js').startConsole;
  readonly clientOptionsOf: typeof import('../../apps/console/src/connection/connection-options.js').clientOptionsOf;
  readonly api: typeof import('../../apps/console/src/api/index.js');
}

export function commandLinesOf(programs: ConsolePrograms): Promise<object>;
export function withSharedOptions(record: object): object;
export function routesOf(programs: ConsolePrograms): object;
