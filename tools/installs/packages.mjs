// Checks what users install, not the work tree. Makes a release, and installs its full package into separate projects: with the commands of the
// tutorial under npm and pnpm, and with those of docs/install.md in existing applications. There it runs the generators, loads every entry by
// `import`, by `require`, which fails for a graph with a top-level await, and by both in one process. It also runs a small service as an ES module and
// as CommonJS, a health route, the contract specs of the Nest layer and Apache's Java client, and checks the license and the pages of each README.
// Usage: node tools/installs/packages.mjs              what continuous integration runs: one case of each kind
//        node tools/installs/packages.mjs <pattern>    only the checks whose names match, such as `tutorial` or `pnpm`
//        TEST_BREADTH=release node tools/installs/packages.mjs  the other cases: more versions, forms and package managers, the separate packages, publishing,
//                                                               the page on production, restarts of `rocketmq serve` under traffic, and the programs of the last release
import { copyFileSync, cpSync, existsSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { manifest } from '../../scripts/build/tree.mjs';
import { fullTarballName, PARTS, withFullImports } from '../../scripts/release/full-package.mjs';
import { buildLastRelease } from '../capture-release/build-last-release.mjs';
import { runApplication } from './packages/applications.mjs';
import { startCollector } from './packages/collector.mjs';
import { applications, combinations, furtherApplications, furtherCombinations, TUTORIAL_PNPM, VITEST } from '../versions/combinations.mjs';
import { runConsole } from './packages/console.mjs';
import { runFull } from './packages/full.mjs';
import { generators, runGenerators } from './packages/generators.mjs';
import { filesOf } from './packages/imports.mjs';
import { installsFullPackage, serversWay } from './packages/installs.mjs';
import { runJavaClient } from './packages/java-client.mjs';
import { runProduction } from './packages/production.mjs';
import { compile, emptyProject, nestOf, project, run, runContract, withoutSlowStart } from './packages/projects.mjs';
import { runRegistry } from './packages/registry.mjs';
import { checkRelease, compareWithWorkspaces, makeRelease, tarballName } from './packages/release-files.mjs';
import { runRestarts } from './packages/restarts.mjs';
import { runServe } from './packages/serve.mjs';
import { environmentWith } from './packages/toolchain.mjs';
import { runTrustedPublishing } from './packages/trusted-publishing.mjs';
import { createApplication, runTutorial, writeShop } from './packages/tutorial.mjs';

const libraries = ['libs/rocketmq-core', 'libs/nest-rocketmq'];
/** The servers and their library, which are ES modules only. */
const programs = ['libs/rocketmq-server', 'apps/broker', 'apps/namesrv'];
const gateway = 'libs/rocketmq-grpc';
const consoleWorkspace = 'apps/console';
/** Two tasks at a time use the disk and the processors well: installs wait for the disk, compilers and tests for a processor. */
const AT_ONCE = 2;
const folder = mkdtempSync(join(tmpdir(), 'packages-'));
const release = join(folder, 'release');
const tarballOf = (workspace) => join(release, tarballName(workspace));
const fullTarball = join(release, fullTarballName());
const hasFullPackage = (path) => existsSync(join(path, 'node_modules/nest-rocketmq/core'));

/** Writes a program into a project, with the imports that fit its packages. */
const writeProgram = (path, name, code) => writeFileSync(join(path, name), hasFullPackage(path) ? withFullImports(code) : code);

/** Runs tasks in parallel and prints the lines that they return. After a failure it runs the rest, and then throws. */
async function each(tasks) {
  const waiting = [...tasks];
  const failures = [];
  const worker = async () => {
    for (let task = waiting.shift(); task !== undefined; task = waiting.shift()) {
      try {
        const began = performance.now();
        console.log(`${await task()} (${((performance.now() - began) / 1000).toFixed(0)} s)`);
      } catch (error) {
        console.error(error.stack);
        failures.push(error);
      }
    }
  };
  await Promise.all(Array.from({ length: AT_ONCE }, worker));
  if (failures.length > 0) throw new Error(`${failures.length} checks failed; their projects are in ${folder}`);
}

const ATTW = ['--import', './tools/installs/packages/attw-cache.mjs', 'node_modules/.bin/attw', '--no-color', '--no-emoji'];
const attw = (...args) => run(process.execPath, [...ATTW, ...args]);

async function judge(path) {
  await run('npx', ['publint', '--strict', tarballOf(path)]);
  if (!programs.includes(path)) await attw(tarballOf(path));
  return `nothing is wrong with ${path}`;
}

/** attw takes seconds for each entry point, so continuous integration checks the main one and that of one part. */
const TYPICAL_ENTRIES = ['.', 'console'];

async function judgeFull() {
  await run('npx', ['publint', '--strict', fullTarball]);
  await attw(fullTarball, '--entrypoints', ...TYPICAL_ENTRIES);
  return 'nothing is wrong with the full package';
}

/** The separate packages are checked whole, and the full one derives all entry points of a part from theirs by one rule. */
async function judgeFurtherParts() {
  await attw(fullTarball, '--entrypoints', 'testing', 'core/client', 'grpc');
  return 'nothing is wrong with the other parts of the full package';
}

async function loadEntries(path) {
  const entries = libraries.flatMap((library) => {
    const { name, exports } = manifest(library);
    const names = Object.keys(exports).filter((entry) => !/^\.\/(internal\/|package\.json)/.test(entry));
    return names.map((entry) => name + entry.slice(1));
  });
  const check = (entry, load) => `if (Object.keys(${load}('${entry}')).length === 0) throw new Error('${entry} exports nothing');`;
  const program = (load) => entries.map((entry) => check(entry, load)).join('\n');
  writeProgram(path, 'load.mjs', `import 'reflect-metadata';\n${program('await import')}\n`);
  writeProgram(path, 'load.cjs', `require('reflect-metadata');\n${program('require')}\n`);
  for (const file of ['load.mjs', 'load.cjs']) await run(process.execPath, [file], { cwd: path });
  return `loaded ${entries.join(', ')}`;
}

async function runService(path) {
  for (const name of ['service.mts', 'service.cts']) copyFileSync('tools/installs/packages/order-app.ts', join(path, name));
  await compile(path, ['service.mts', 'service.cts']);
  for (const file of ['service.mjs', 'service.cjs']) {
    const said = (await run(process.execPath, [file, join(path, `data-of-${file}`)], { cwd: path })).trim();
    if (withoutSlowStart(said) !== 'confirmed first') throw new Error(`${file} in ${path} said ${said}`);
  }
  copyFileSync('tools/installs/packages/both-forms.mjs', join(path, 'both-forms.mjs'));
  await run(process.execPath, ['both-forms.mjs'], { cwd: path });
  const { version } = manifest(join(path, 'node_modules/@nestjs/core'));
  return `a service runs with Nest ${version}, as an ES module, as CommonJS, and as both in one process`;
}

/** Only the packages that bring everything have the gateway. A service that installs the two libraries gets none of it. */
async function runGateway(path, isInstalled) {
  copyFileSync('tools/installs/packages/gateway.cjs', join(path, 'gateway.cjs'));
  const said = (await run(process.execPath, ['gateway.cjs'], { cwd: path })).trim();
  if (!(isInstalled ? /^OK$/ : /requires the rocketmq-grpc package/).test(said)) throw new Error(`gateway.cjs in ${path} said ${said}`);
  if (!isInstalled && existsSync(join(path, 'node_modules/protobufjs'))) throw new Error(`${path} has protobufjs`);
  return isInstalled ? 'the gateway answers' : 'the gateway is not installed';
}

async function checkApplication(application, at) {
  const env = await environmentWith(application);
  const { path, line } = await runApplication(join(folder, `application-${at}`), application, { env, release });
  const hasAllParts = installsFullPackage(application.way) || application.way === 'git';
  const lines = [line, await runGateway(path, hasAllParts)];
  if (hasAllParts) lines.push(await runServe(path, env));
  if (hasAllParts) lines.push(await runFull(path, env));
  if (application.platform === 'express') lines.push(await runService(path));
  if (application.terminus !== undefined) lines.push(await runHealth(path));
  return lines.join('\n');
}

/** Does what a new user does: follows the tutorial, and then runs generators. @returns the application, and lines for the log */
async function followTutorial(manager) {
  const env = await environmentWith({ manager: manager === 'pnpm' ? TUTORIAL_PNPM : undefined });
  const collector = await startCollector();
  const tools = { manager, env: { ...env, OBSERVE_ENDPOINT: collector.url } };
  try {
    const path = await createApplication(join(folder, manager), fullTarball, tools);
    return { path, lines: [await runTutorial(path, tools, collector), await runGenerators(path, generators, tools)] };
  } finally {
    collector.stop();
  }
}

async function checkWithNpm() {
  const { path, lines } = await followTutorial('npm');
  for (const [part] of PARTS) checkContent(join(path, 'node_modules/nest-rocketmq', part));
  for (const check of [loadEntries, checkClient, runJavaClient]) lines.push(await check(path));
  return lines.join('\n');
}

const checkWithPnpm = async () => (await followTutorial('pnpm')).lines.join('\n');

/** The programs of the last release run unchanged on today's package file. */
async function checkLastRelease() {
  const checkout = await buildLastRelease();
  const examples = await run(process.execPath, ['tools/checks/examples.mjs', checkout]);
  const collector = await startCollector();
  const env = { ...(await environmentWith()), OBSERVE_ENDPOINT: collector.url };
  const tools = { manager: 'npm', env, checkout };
  try {
    const tutorial = await runTutorial(await createApplication(join(folder, 'last-release'), fullTarball, tools), tools, collector);
    const sample = await run(process.execPath, ['tools/installs/sample.mjs', 'postgres', checkout, fullTarball]);
    return [examples, tutorial, sample].map((line) => `of the last release: ${line.trim()}`).join('\n');
  } finally {
    collector.stop();
  }
}

async function checkProduction() {
  const collector = await startCollector();
  const tools = { manager: 'npm', env: { ...(await environmentWith()), OBSERVE_ENDPOINT: collector.url } };
  try {
    const shop = await createApplication(join(folder, 'production'), fullTarball, tools);
    await writeShop(shop, tools);
    return await runProduction(shop, fullTarball, tools.env);
  } finally {
    collector.stop();
  }
}

/** Checks that a service that only uses the client loads no server. Consumers share the layer `filter`, to evaluate each other's SQL92. */
async function checkClient(path) {
  for (const entry of ['nest-rocketmq/core/client', 'nest-rocketmq']) {
    const server = (await filesOf(path, entry)).find((url) =>
      /rocketmq[-/](core\/dist\/src\/(broker|namesrv|service|store)|grpc|server|broker|namesrv|console)\/|protobufjs/.test(url),
    );
    if (server !== undefined) throw new Error(`the import of ${entry} loads ${server}`);
  }
  return 'a client loads no server';
}

/** Requests the health indicator over HTTP, through a route of Terminus. */
async function runHealth(path) {
  for (const name of ['health.mts', 'health.cts']) copyFileSync('tools/installs/packages/health-app.ts', join(path, name));
  await compile(path, ['health.mts', 'health.cts']);
  for (const file of ['health.mjs', 'health.cjs']) {
    const said = (await run(process.execPath, [file, join(path, `data-of-${file}`)], { cwd: path })).trim();
    if (said !== '200 up, 200 degraded, 503 down') throw new Error(`${file} in ${path} said ${said}`);
  }
  const [core, health] = ['core', 'terminus'].map((name) => manifest(join(path, 'node_modules/@nestjs', name)).version);
  return `/health is up, degraded and down with Nest ${core} and Terminus ${health}, as an ES module and as CommonJS`;
}

/** @param installed the folder of a package, or of a part of the full one */
function checkContent(installed) {
  for (const name of ['LICENSE', 'NOTICE'])
    if (readFileSync(join(installed, name), 'utf8') !== readFileSync(name, 'utf8'))
      throw new Error(`${name} of ${installed} is not that of the repository`);
  // A registry shows only the README, so relative links would be dead.
  const readme = readFileSync(join(installed, 'README.md'), 'utf8');
  const link = /\]\((?!https?:|#)[^)]*\)/.exec(readme)?.[0];
  if (link !== undefined) throw new Error(`the README of ${installed} has the relative link ${link}`);
  for (const [, page] of readme.matchAll(/`(docs\/[^`]+)`/g))
    if (!existsSync(join(installed, page))) throw new Error(`the README of ${installed} names ${page}, which is not in the package`);
  checkLinks(join(installed, 'docs'));
}

/** Checks that the installed pages link only to installed files. */
function checkLinks(folder) {
  if (!existsSync(folder)) return;
  for (const name of readdirSync(folder, { recursive: true }).filter((path) => path.endsWith('.md'))) {
    const page = join(folder, name);
    for (const [, target] of readFileSync(page, 'utf8').matchAll(/\]\((?!https?:|#)([^)#\s]+)[^)]*\)/g))
      if (!existsSync(join(dirname(page), target))) throw new Error(`${page} links to ${target}, which is not in the package`);
  }
}

const installedIn = (path, workspace) => join(path, 'node_modules', manifest(workspace).name);

async function checkSeparate(workspaces) {
  const dependencies = { ...nestOf(), '@nestjs/terminus': '^12' };
  const path = await project(join(folder, 'separate'), { dependencies }, [...workspaces, consoleWorkspace].map(tarballOf));
  for (const workspace of workspaces) checkContent(installedIn(path, workspace));
  return [await loadEntries(path), await checkClient(path), await runGateway(path, true), await runHealth(path)].join('\n');
}

/** The console needs only the tarball of rocketmq-core beside its own. */
async function checkConsole() {
  const path = await project(join(folder, 'console'), { dependencies: {} }, [libraries[0], consoleWorkspace].map(tarballOf));
  checkContent(installedIn(path, consoleWorkspace));
  return [await runConsole(path), await judge(consoleWorkspace)].join('\n');
}

async function checkServers() {
  const path = emptyProject(join(folder, 'servers'), { dependencies: {} });
  cpSync(release, path, { recursive: true });
  await run('sh', ['-c', serversWay], { cwd: path, env: await environmentWith() });
  for (const name of ['rocketmq-broker', 'rocketmq-namesrv'])
    await run(join(path, 'node_modules/.bin', name), ['--version'], { cwd: path });
  return 'the command of the manual installs the server programs';
}

const named = (kind, rows, check) => rows.map((row, at) => [`${kind} ${JSON.stringify(row)}`, () => check(row, at)]);
const contract = (row, at, vitest) => runContract(join(folder, `contract-${at}`), row, { tarball: fullTarball, vitest });

/** @returns [name, task] of each check, the longest first */
const ciChecks = () => [
  ['tutorial npm', checkWithNpm],
  ...named('application', applications, checkApplication),
  ...named('contract', combinations, contract),
  ['lint', judgeFull],
  ['servers', checkServers],
  ['release', () => checkRelease(release)],
];

async function releaseChecks() {
  const workspaces = [...libraries, gateway, ...programs];
  const vitest = await project(join(folder, 'vitest'), { dependencies: { vitest: VITEST } });
  return [
    ['last release', checkLastRelease],
    ['registry', () => runRegistry(join(folder, 'registry'), release)],
    ...named('application', furtherApplications, checkApplication),
    ...named('contract', furtherCombinations, (row, at) => contract(row, at, vitest)),
    ['tutorial pnpm', checkWithPnpm],
    ['production page', checkProduction],
    ['restarts', async () => runRestarts(join(folder, 'restarts'), fullTarball, await environmentWith())],
    ['separate', () => checkSeparate(workspaces)],
    ['console', checkConsole],
    ['lint full', judgeFurtherParts],
    ...named('lint', workspaces, judge),
    ['workspaces', () => compareWithWorkspaces(release, [...workspaces, consoleWorkspace])],
    ['trusted publishing', () => runTrustedPublishing(release)],
  ];
}

const checks = process.env.TEST_BREADTH === 'release' ? await releaseChecks() : ciChecks();
const wanted = checks.filter(([name]) => new RegExp(process.argv[2] ?? '').test(name));
if (wanted.length === 0) throw new Error(`no check matches ${process.argv[2]}`);
await makeRelease(release);
await each(wanted.map(([, task]) => task));
// After a failure the projects stay, for inspection.
await run('rm', ['-rf', folder]);
