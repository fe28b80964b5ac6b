import { Readable, Writable } from 'node:stream';
import { runCli } from '../../src/cli/run-cli.js';

export interface RunOptions {
  readonly env?: Readonly<Record<string, string>>;
  readonly stdin?: Buffer | string;
  /** Makes stdout and stderr a terminal of this width. */
  readonly columns?: number;
  readonly signal?: AbortSignal;
  /** Called for each write to stdout. The write fails with a returned error. */
  readonly onOutput?: () => Error | void;
}

/** Runs a command line, whose words are separated by blanks, in this process. */
export async function runLine(line: string, { env = {}, stdin = '', columns, signal, onOutput }: RunOptions = {}) {
  const printed = { stdout: '', stderr: '' };
  const sink = (name: keyof typeof printed, onWrite?: RunOptions['onOutput']) => {
    const stream = new Writable({
      write(chunk, _, done) {
        printed[name] += String(chunk);
        done(onWrite?.() ?? null);
      },
    });
    return Object.assign(stream, { isTTY: columns !== undefined, columns }).on('error', () => undefined);
  };
  const code = await runCli(line.split(' '), {
    env,
    stdin: Readable.from([Buffer.from(stdin)]),
    stdout: sink('stdout', onOutput),
    stderr: sink('stderr'),
    signal: signal ?? new AbortController().signal,
  });
  return { code, ...printed };
}

export type Row = Readonly<Record<string, unknown>>;

/** The rows, documents or lines that a command prints with `--json`. @throws Error when it fails */
export async function jsonRows(line: string, options: RunOptions): Promise<Row[]> {
  const { code, stdout, stderr } = await runLine(`${line} --json`, options);
  if (code !== 0) throw new Error(`rocketmq ${line} ended with ${code}: ${stderr}`);
  return stdout.split(/^(?=[[{])/m).flatMap<Row>((document) => (document === '' ? [] : (JSON.parse(document) as Row | Row[])));
}
