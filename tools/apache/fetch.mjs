// Fetches the Apache artifacts that the interoperability tests and the bench run against, with Maven, into .cache/apache/<kind>-<version>/lib.
// Usage: node tools/apache/fetch.mjs [<kind>-<version> …]      (default: those of the tests; artifacts in the cache are not fetched again)
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

const here = dirname(fileURLToPath(import.meta.url));
const cache = join(here, '../../.cache/apache');

const { apache } = JSON.parse(readFileSync(join(here, '../versions/versions.json'), 'utf8'));
const artifacts = [
  // Maven Central has broker and name server only up to 4.9.7.
  ...apache.servers.flatMap(({ broker, client }) => [`namesrv-${broker}`, `broker-${broker}`, `client-${client}`, `tools-${client}`]),
  // Apache has not published the examples of 5.5.1.
  'example-5.5.0',
  'proxy-5.5.1',
  // The SDK for gRPC.
  'client-java-5.2.2',
  'client-java-5.0.4',
  // The last release before Apache, and the first at Apache.
  ...apache.oldClients.map((version) => `client-${version}`),
  `spring-boot-starter-${apache.spring}`,
];
/** The artifacts of 5.5.0, from which the golden files were made, are fetched only when they are named. */
const known = [...artifacts, ...['namesrv', 'broker', 'client', 'tools', 'proxy'].map((kind) => `${kind}-5.5.0`)];

function fail(message) {
  console.error(`apache: ${message}`);
  process.exit(1);
}

function needTool(command, versionFlag) {
  const probe = spawnSync(command, [versionFlag], { stdio: 'ignore' });
  if (probe.error || probe.status !== 0) {
    fail(`"${command}" does not run here. The suites against Apache RocketMQ need JDK 25 and Maven in PATH.`);
  }
}

/** Writes a Maven project with one module for each artifact. Each module resolves its dependencies alone, as a user's project would. */
function writeProject(folder, names) {
  const template = readFileSync(join(here, 'pom.xml'), 'utf8');
  for (const name of names) {
    const [, kind, version] = /^([a-z-]+)-(\d.*)$/.exec(name);
    const values = { name, kind, version, group: version.startsWith('3.') ? 'com.alibaba' : 'org.apache' };
    mkdirSync(join(folder, name), { recursive: true });
    writeFileSync(
      join(folder, name, 'pom.xml'),
      template.replaceAll(/@(\w+)@/g, (_, key) => values[key]),
    );
  }
  const modules = `<modules>${names.map((name) => `<module>${name}</module>`).join('')}</modules>`;
  writeFileSync(join(folder, 'pom.xml'), template.replace('@name@', 'all').replace(/<dependencies>[^]*<\/dependencies>/, modules));
}

/** One run of Maven for all, because its start costs more than an artifact. */
function fetchAll(names) {
  // Each folder is renamed when it is complete, so that interrupted or parallel runs leave no incomplete set.
  const partial = join(cache, `.fetch-${process.pid}`);
  writeProject(partial, names);
  // The optimizing compiler would double the processor time of so short a run.
  const env = { ...process.env, MAVEN_OPTS: `-XX:TieredStopAtLevel=1 -XX:+UseSerialGC ${process.env.MAVEN_OPTS ?? ''}` };
  const maven = spawnSync('mvn', ['-q', '-B', 'dependency:copy-dependencies'], { cwd: partial, env, encoding: 'utf8' });
  if (maven.status === 0) for (const name of names) publish(join(partial, name), join(cache, name));
  rmSync(partial, { recursive: true, force: true });
  if (maven.status !== 0) fail(`Maven could not fetch ${names.join(', ')}:\n${maven.error?.message ?? maven.stdout + maven.stderr}`);
}

function publish(folder, target) {
  writeFileSync(join(folder, 'complete'), `${readdirSync(join(folder, 'lib')).length} jars\n`);
  if (existsSync(join(target, 'complete'))) return;
  rmSync(target, { recursive: true, force: true });
  renameSync(folder, target);
}

const wanted = process.argv.length > 2 ? process.argv.slice(2) : artifacts;
const unknown = wanted.filter((name) => !known.includes(name));
if (unknown.length > 0) fail(`unknown: ${unknown.join(', ')}; known: ${known.join(', ')}`);
const missing = wanted.filter((name) => !existsSync(join(cache, name, 'complete')));
if (missing.length > 0) {
  needTool('java', '-version');
  needTool('mvn', '-v');
  console.log(`apache: fetching ${missing.join(', ')}`);
  fetchAll(missing);
}
console.log(`apache: ${wanted.length} artifacts in ${cache}`);
