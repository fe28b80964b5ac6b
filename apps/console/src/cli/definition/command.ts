import { Option } from 'commander';
import type { Report } from '../output/report.js';
import { UsageError } from './errors.js';
import type { Session } from './session.js';
import { integer, listOf, type ValueType } from './values.js';

/** An option without its long name, which is its key in the command. */
export interface OptionDefinition<T> {
  create(long: string): Option;
  /** Never set: carries the type of the parsed value. */
  readonly parsed?: [T];
}

type OptionDefinitions = Readonly<Record<string, OptionDefinition<unknown>>>;
export type ValuesOf<O> = { readonly [K in keyof O]: O[K] extends OptionDefinition<infer T> ? T : never };

/** A command of `rocketmq`. The parser, the help and the completion scripts are all made from these. */
export interface CommandDefinition<O extends OptionDefinitions = OptionDefinitions> {
  readonly name: string;
  readonly summary: string;
  readonly options: O;
  /** The command watches `session.signal` and reports how far it came. Other commands are abandoned at an interrupt. */
  readonly stopsGracefully?: boolean;
  /** The options that take no second value, because the operator would believe that both have been applied. */
  readonly refusesOverrides?: readonly string[];
  /** Without `--json`, each of many reports is one line with these fields instead of a paragraph. */
  readonly lineFields?: readonly string[];
  /** The note for an empty list. Default: `no results`. */
  readonly emptyNote?: string;
  /** @returns one report, or many that are printed as they come */
  run(values: ValuesOf<O>, session: Session): Promise<Report> | AsyncIterable<Report>;
}

export const defineCommand = <O extends OptionDefinitions>(command: CommandDefinition<O>): CommandDefinition => command;

const flagsOf = (letter: string, long: string): string => (letter === '' ? `--${long}` : `-${letter}, --${long}`);

/** An option that keeps only its last value; see `watchRepetitions`. */
export class SingleOption extends Option {}

const single = <T>(flags: string, type: ValueType<T>, help: string): Option =>
  new SingleOption(`${flags} <${type.placeholder}>`, help).argParser(type.parse);

/** @param letter of the short form; empty for none */
export const optional = <T>(letter: string, type: ValueType<T>, help: string): OptionDefinition<T | undefined> => ({
  create(long) {
    const { placeholder, parse, join } = type;
    if (join === undefined) return single(flagsOf(letter, long), type, help);
    const add = (word: string, earlier: T | undefined) => (earlier === undefined ? parse(word) : join(earlier, parse(word)));
    return new Option(`${flagsOf(letter, long)} <${placeholder}>`, help).argParser(add);
  },
});

export const required = <T>(letter: string, type: ValueType<T>, help: string): OptionDefinition<T> => ({
  create: (long) => single(flagsOf(letter, long), type, `${help} (required)`).makeOptionMandatory(),
});

export const defaulted = <T>(letter: string, type: ValueType<T>, help: string, value: T): OptionDefinition<T> => ({
  create: (long) => single(flagsOf(letter, long), type, help).default(value),
});

/** An option that may be given several times. */
export const multiple = <T>(letter: string, type: ValueType<T>, help: string): OptionDefinition<readonly T[] | undefined> =>
  optional(letter, { ...listOf(type), placeholder: type.placeholder, parse: (word) => [type.parse(word)] }, `${help}; can be repeated`);

export const flag = (letter: string, help: string): OptionDefinition<true | undefined> => ({
  create: (long) => new Option(flagsOf(letter, long), help),
});

/** An option of mqadmin that is refused with its reason, because ignoring it would change the result. */
export const unsupported = (letter: string, feature: string): OptionDefinition<undefined> => ({
  create: (long) =>
    new Option(flagsOf(letter, long)).hideHelp().argParser(() => {
      throw new UsageError(`option ${flagsOf(letter, long)} (${feature}) is not supported: use Apache's mqadmin instead`);
    }),
});

/** A command with this option runs again and again; see `execute`. */
export const repeatable = {
  interval: optional('i', integer(1, 86_400), 'repeat the command at this interval (in seconds) until you press Ctrl-C'),
};
