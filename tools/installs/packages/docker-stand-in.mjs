// Takes the place of `docker build` and `docker run`, because the checks have no container engine. An image is a folder that contains only what its
// Dockerfile has copied and built, and a container is a process in that folder. FROM, WORKDIR and USER are not applied.
// Usage: IMAGE=<folder> node docker-stand-in.mjs build|run <arguments of Docker>
import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';

const image = process.env.IMAGE;
/** A container does not inherit the variables that the page exports. */
const inherited = Object.fromEntries(Object.entries(process.env).filter(([name]) => !/^(ROCKETMQ|NAMESRV)_/.test(name)));
const shell = (command, cwd) => execFileSync('sh', ['-ec', command], { cwd, env: inherited, stdio: 'inherit' });

function instructionsIn(folder) {
  const lines = readFileSync(join(folder, 'Dockerfile'), 'utf8').trimEnd().split('\n');
  return lines.map((line) => /^(\w+) (.*)$/.exec(line).slice(1));
}

function build(context) {
  mkdirSync(image);
  for (const [instruction, words] of instructionsIn(context)) {
    if (instruction === 'COPY') shell(`cp -R ${words.replace(/\S+$/, `"${image}/$&"`)}`, context);
    else if (instruction === 'RUN') shell(words, image);
    else assert.match(instruction, /^(FROM|WORKDIR|USER|CMD)$/);
  }
  shell(`cp Dockerfile "${image}"`, context);
}

/** The process stays in the process group of the shell, so it ends with that terminal. */
function run(variables) {
  const [, words] = instructionsIn(image).find(([instruction]) => instruction === 'CMD');
  const [command, ...args] = JSON.parse(words);
  const given = variables
    .map((variable) => /^(\w+)(?:=([^]*))?$/.exec(variable))
    .map(([, name, value]) => [name, value ?? process.env[name]]);
  spawn(command, args, { cwd: image, env: { ...inherited, ...Object.fromEntries(given) }, stdio: 'inherit' }).unref();
}

const options = {
  tag: { type: 'string', short: 't' },
  detach: { type: 'boolean', short: 'd' },
  publish: { type: 'string', short: 'p' },
  env: { type: 'string', short: 'e', multiple: true },
};
const { values, positionals } = parseArgs({ options, allowPositionals: true });
const [command, operand] = positionals;
assert.match(command, /^(build|run)$/);
if (command === 'build') build(operand);
else run(values.env);
