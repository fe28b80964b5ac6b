import { createRequire } from 'node:module';
import { Socket } from 'node:net';
import type { Writable } from 'node:stream';
import type * as Progress from 'cli-progress';
import type { Problem } from '../../api/index.js';
import { printable, printableJson } from './printable.js';
import { LargeList, type Report, reportLine, reportLines } from './report.js';

/** A terminal, a pipe or a file. */
export type Sink = Writable & { readonly isTTY?: boolean; readonly columns?: number };

/** Writes results to stdout, and everything else to stderr. */
export class Output {
  private bar: Progress.SingleBar | undefined;
  private hasPrinted = false;

  constructor(
    private readonly stdout: Sink,
    private readonly stderr: Sink,
    readonly isJson: boolean,
  ) {}

  /** Whether a person reads the results. Only then may they differ from what scripts rely on. */
  get isInteractive(): boolean {
    return this.stdout.isTTY === true && !this.isJson;
  }

  /** Prints the only result of a command. In JSON, an object gains the field `problems` if there are any. */
  async print(report: Report, problems: readonly Problem[] = [], emptyNote = 'no results'): Promise<void> {
    const hasFields = this.isJson && problems.length > 0 && !(Symbol.iterator in report || report instanceof LargeList);
    if (report instanceof LargeList) await this.printLarge(report);
    else {
      const lines = this.isJson ? [printableJson(hasFields ? { problems, ...report } : report, 2)] : this.linesOf(report);
      if (lines.length === 0) this.note(emptyNote);
      await this.write(lines);
    }
    if (!hasFields) this.printProblems(problems);
  }

  /** A list or a series has no place for the field `problems`, so a script gets it as a line of JSON on stderr. */
  printProblems(problems: readonly Problem[]): void {
    if (this.isJson && problems.length > 0) this.stderr.write(`${printableJson({ problems })}\n`);
  }

  /** Prints one of many results: a line of JSON, a line with some fields, or a paragraph. */
  printNext(report: Report, lineFields?: readonly string[]): Promise<void> {
    if (this.isJson) return this.write([printableJson(report)]);
    if (lineFields !== undefined) return this.write([reportLine(report, lineFields)]);
    return this.write([...(this.hasPrinted ? [''] : []), ...this.linesOf(report)]);
  }

  note(text: string): void {
    this.endProgress();
    this.stderr.write(`rocketmq: ${printable(text)}\n`);
  }

  /** Shows a bar while stderr is a terminal on which nothing else appears. @returns a function that counts finished steps */
  progress(unit: string, total: number): (steps?: number) => void {
    this.endProgress();
    if (this.stderr.isTTY === true && total > 1) {
      // Most commands show no bar, and the library would add a tenth to their start.
      const { Presets, SingleBar } = createRequire(import.meta.url)('cli-progress') as typeof Progress;
      const format = `{bar} {value}/{total} ${unit}, {eta_formatted} left`;
      // With `linewrap` the bar changes no mode of the terminal, which a killed process could not restore.
      this.bar = new SingleBar({ stream: this.stderr, format, barsize: 24, clearOnComplete: true, linewrap: true }, Presets.shades_classic);
      this.bar.start(total, 0);
    }
    return (steps = 1) => this.bar?.increment(steps);
  }

  endProgress(): void {
    this.bar?.stop();
    this.bar = undefined;
  }

  /** Resolves when stdout has taken the lines, so that a slow reader slows the command down. */
  write(lines: readonly string[]): Promise<void> {
    // The reader of a pipe, such as jq or less, may write to the terminal, too.
    if (!this.goesToFile) this.endProgress();
    this.hasPrinted = true;
    return new Promise((resolve, reject) => {
      this.stdout.write(lines.map((line) => `${line}\n`).join(''), (error) => (error ? reject(error) : resolve()));
    });
  }

  private async printLarge({ length, records }: LargeList): Promise<void> {
    let count = 0;
    for (const record of records) {
      const [isFirst, isLast] = [count === 0, ++count === length];
      if (!this.isJson) await this.write([...(isFirst ? [] : ['']), ...this.linesOf(record)]);
      // A list of one record has the indentation of the whole list. Its first and last lines are the brackets.
      else await this.write([printableJson([record], 2).slice(isFirst ? 0 : 2, -2) + (isLast ? '\n]' : ',')]);
    }
  }

  /** Node makes stdout a socket for terminals and pipes, and a plain Writable for files. */
  private get goesToFile(): boolean {
    return this.stdout.isTTY !== true && !(this.stdout instanceof Socket);
  }

  private linesOf(report: Report): string[] {
    // A pseudo-terminal without a size reports 0 columns.
    return reportLines(report, this.stdout.columns || Infinity);
  }
}
