// Installs and builds what a command needs, so that every command works on a fresh clone. It does only what is missing or outdated, and prints a
// line for each step on stderr.
// Usage: node scripts/prepare.mjs servers      what the servers and the command line run
//        node scripts/prepare.mjs pages        the same, and the page of the console
//        node scripts/prepare.mjs page         only that page
//        node scripts/prepare.mjs install      the tools of contributors
//        node scripts/prepare.mjs build        everything, with declarations and CommonJS
//        node scripts/prepare.mjs site         the tools of contributors, and those of the documentation site
import { spawn, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { planInstall, runInstall } from './build/install.mjs';
import { lock } from './build/lock.mjs';
import { PAGE, PAGE_ASSETS, publishPage } from './build/page.mjs';
import { filesUnder, namesIn, projects } from './build/tree.mjs';

const settingsIn = (folder) => namesIn(folder).flatMap((name) => (/^tsconfig.*\.json$/.test(name) ? [join(folder, name)] : []));
const sources = () => [
  ...['.', ...projects()].flatMap(settingsIn),
  ...projects().flatMap((project) => ['src', 'testing', 'schematics'].flatMap((part) => filesUnder(join(project, part)))),
  ...['demo', 'migrations', 'web'].flatMap((part) => filesUnder(join('apps/sample-order', part))),
];

const modules = {
  name: 'modules',
  title: 'compiling the sources',
  command: 'node scripts/build/modules.mjs',
  inputs: sources,
  outputs: () => projects().map((project) => join(project, 'dist')),
};
const page = {
  name: 'page',
  title: 'building the page of the console',
  command: `npm run --silent build --prefix ${PAGE} -- --outDir ../../../.cache/page`,
  finish: () => publishPage('.cache/page'),
  inputs: () => [...filesUnder(PAGE), ...filesUnder('apps/console/src/api')],
  outputs: () => [PAGE_ASSETS],
};
const declarations = {
  name: 'declarations',
  title: 'writing declarations and CommonJS',
  command: 'node scripts/build/declarations.mjs',
  inputs: sources,
  // The step `modules` removes them.
  outputs: () => ['apps/console/dist/cjs'],
};
const siteTools = {
  name: 'site-tools',
  title: 'installing the tools of the documentation site',
  command: 'npm ci --prefix tools/site --ignore-scripts --prefer-offline --no-audit --no-fund --loglevel=error',
  inputs: () => ['tools/site/package-lock.json'],
  outputs: () => ['tools/site/node_modules'],
};

/** The steps of a chain run one after the other, the chains side by side. */
const goals = {
  servers: { scope: 'servers', chains: [[modules]] },
  page: { scope: 'page', chains: [[page]] },
  pages: { scope: 'page', chains: [[modules], [page]] },
  install: { scope: 'tools', chains: [] },
  build: { scope: 'tools', chains: [[modules, declarations], [page]] },
  site: { scope: 'tools', chains: [[siteTools]] },
};

/** `start.mjs` forks this script, and the build that it has asked for must not outlive the shop. */
const isForked = process.send !== undefined;
const isWindows = process.platform === 'win32';
/** Stops the running step, and removes what it has left incomplete. */
let abortStep;

function killTree({ pid }) {
  if (isWindows) spawnSync('taskkill', ['/pid', String(pid), '/t', '/f']);
  else process.kill(-pid, 'SIGKILL');
}

async function run(title, command, env, cleanUp) {
  const began = performance.now();
  console.error(`${title} ...`);
  const child = spawn(command, { env, shell: true, stdio: ['ignore', 2, 2], detached: isForked && !isWindows });
  abortStep = () => {
    killTree(child);
    cleanUp?.();
  };
  const [code] = await once(child, 'exit');
  abortStep = undefined;
  if (code !== 0) throw new Error(`${title} failed: ${command}`);
  console.error(`${title} took ${((performance.now() - began) / 1000).toFixed(0)} s`);
}

function stampOf({ inputs }) {
  const hash = createHash('sha256').update(readFileSync('package-lock.json'));
  for (const file of [...filesUnder('scripts/build'), ...inputs()].filter((path) => !path.endsWith('.spec.ts')).sort()) {
    const { mtimeMs, size } = statSync(file);
    hash.update(`${file} ${mtimeMs} ${size}\n`);
  }
  return hash.digest('hex');
}

async function build(chain) {
  for (const step of chain) {
    const [file, stamp] = [`.cache/${step.name}.stamp`, stampOf(step)];
    if (step.outputs().every(existsSync) && existsSync(file) && readFileSync(file, 'utf8') === stamp) continue;
    // A step that is interrupted must not look done.
    rmSync(file, { force: true });
    await run(step.title, step.command);
    step.finish?.();
    writeFileSync(file, stamp);
  }
}

async function install(scope) {
  const plan = planInstall(scope);
  if (plan === undefined) return;
  const title = { servers: 'installing packages', page: 'installing packages for the console', tools: 'installing packages and tools' }[
    scope
  ];
  const removeLeftovers = () => {
    for (const folder of plan.leftovers) rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
  };
  await runInstall((env) => {
    removeLeftovers();
    return run(title, plan.command, env, removeLeftovers);
  });
}

function endWithParent() {
  const end = () => {
    abortStep?.();
    process.exit(1);
  };
  if (!process.connected) end();
  process.once('disconnect', end).channel.unref();
}

async function prepare({ scope, chains }) {
  // Two programs that start together would prepare the same folders.
  const lockFile = '.cache/prepare.lock';
  await lock(lockFile, (pid) => console.error(`waiting for process ${pid}, which installs or builds here (${lockFile}.${pid})`));
  await install(scope);
  // The lock is kept until every chain has ended.
  const failure = (await Promise.allSettled(chains.map(build))).find(({ status }) => status === 'rejected');
  if (failure !== undefined) throw failure.reason;
}

/** Rolldown and Vite need Node 22.12. On older ones npm leaves out their binaries, and the error would blame the lock file. */
function checkNode() {
  const [major, minor] = process.versions.node.split('.').map(Number);
  if (major > 22 || (major === 22 && minor >= 12)) return;
  throw new Error(`Node ${process.versions.node} is too old to build RocketMQ: install Node 26 or later`);
}

try {
  checkNode();
  if (isForked) endWithParent();
  if (!Object.hasOwn(goals, process.argv[2])) throw new Error(`usage: node scripts/prepare.mjs ${Object.keys(goals).join(' | ')}`);
  await prepare(goals[process.argv[2]]);
} catch (error) {
  console.error(error.message);
  process.exitCode = 1;
}
