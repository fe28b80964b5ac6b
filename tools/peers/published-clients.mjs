// Installs Apache's clients for Go, Python and Java from their registries into .cache/clients, and builds the programs that drive them.
// Jest calls the default export before the project `clients`. Usage: node tools/peers/published-clients.mjs
import { execFileSync } from 'node:child_process';
import { copyFileSync, existsSync, mkdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';

const root = join(import.meta.dirname, '../..');
const sources = join(root, 'libs/rocketmq-grpc/test/clients');
const cache = join(root, '.cache/clients');

const run = (command, args, options) => execFileSync(command, args, { stdio: ['ignore', 2, 2], ...options });

/** Builds with the versions of go.mod. Without optimization, because compiling takes longer than the tests. @returns `program` */
export function buildGo(source, program) {
  const options = { cwd: join(sources, 'go'), env: { ...process.env, CGO_ENABLED: '0' } };
  run('go', ['build', '-buildvcs=false', '-gcflags=all=-N -l -dwarf=false', '-ldflags=-s -w', '-o', program, source], options);
  return program;
}

function whenChanged(source, install) {
  const [file, copy] = [join(sources, source), join(cache, basename(source))];
  if (existsSync(copy) && readFileSync(copy).equals(readFileSync(file))) return;
  install(file);
  copyFileSync(file, copy);
}

export default function installClients() {
  mkdirSync(cache, { recursive: true });
  buildGo('.', join(cache, 'go-driver'));
  whenChanged('python/requirements.txt', (file) => {
    run('python3', ['-m', 'venv', '--clear', join(cache, 'python')]);
    run(join(cache, 'python/bin/pip'), ['install', '--quiet', '--disable-pip-version-check', '--no-compile', '--requirement', file]);
  });
  whenChanged('java/Driver.java', (file) => {
    run(process.execPath, [join(root, 'tools/apache/fetch.mjs'), 'client-java-5.0.4', 'client-java-5.2.2']);
    const classPath = join(root, '.cache/apache/client-java-5.0.4/lib/*');
    run('javac', ['-proc:none', '-encoding', 'UTF-8', '-cp', classPath, '-d', join(cache, 'java'), file]);
  });
}

if (process.argv[1] === import.meta.filename) installClients();
