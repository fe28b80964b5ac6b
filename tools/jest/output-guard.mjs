// Fails a test that writes to the console or to a standard stream. A spec that expects output captures it, so that it never arrives here.
import { Console } from 'node:console';
import { Writable } from 'node:stream';
import { stripVTControlCharacters } from 'node:util';

const REMEDY =
  "If the output is expected, capture it and assert it: give the application or the client a logger of the test's own, " +
  "or use a spy such as jest.spyOn(console, 'error').mockImplementation(() => undefined).";

export class OutputGuard {
  #written = '';
  #streams;

  /** Replaces the streams of the context alone, because Jest's reporters write to those of the process. */
  install(global) {
    this.#streams ??= { stdout: this.#standIn(process.stdout), stderr: this.#standIn(process.stderr) };
    for (const [name, value] of Object.entries(this.#streams)) Object.defineProperty(global.process, name, { value, configurable: true });
    global.console = new Console(this.#streams);
  }

  /** What is written outside a test, for example in `beforeAll` or `afterAll`, fails the file. */
  handleTestEvent({ name, test }, state) {
    if (name === 'test_done') this.#judge('the test', test.errors);
    if (name === 'test_start' || name === 'run_finish') this.#judge('the file, outside its tests,', state.unhandledErrors);
  }

  #standIn({ fd }) {
    const write = (chunk, _encoding, done) => {
      this.#written += chunk;
      done();
    };
    return Object.assign(new Writable({ write }), { fd });
  }

  #judge(writer, errors) {
    if (this.#written === '') return;
    // Jest would take the frames of a logged stack for those of this error, so each line is quoted.
    const quoted = stripVTControlCharacters(this.#written).trimEnd().replaceAll(/^/gm, '> ');
    this.#written = '';
    errors.push(new Error(`${writer} wrote to the console:\n\n${quoted}\n\n${REMEDY}`));
  }
}
