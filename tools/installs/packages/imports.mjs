// Finds out what the import of an installed package loads, in its own project.
import { run } from './projects.mjs';

/** Imports the packages that every service loads anyway, then the entry point, between two statements. */
const program = (others, entry, [before, after]) =>
  [...others.map((name) => `await import('${name}');`), before, `await import('${entry}');`, after].join('\n');
const evaluate = (path, text) => run(process.execPath, ['--input-type=module', '--eval', text], { cwd: path });

/** @returns the files with JavaScript that the import of `entry` loads after the imports of `others` */
export async function filesOf(path, entry, others = []) {
  const inspect = `const { Session } = await import('node:inspector');
const session = new Session();
session.connect();
const files = new Set();
session.on('Debugger.scriptParsed', ({ params }) => files.add(params.url));
session.post('Debugger.enable');
files.clear();`;
  const print = `console.log(JSON.stringify([...files].filter((url) => url.startsWith('file:'))));`;
  return JSON.parse(await evaluate(path, program(others, entry, [inspect, print])));
}
