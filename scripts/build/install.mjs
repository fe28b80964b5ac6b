// Compares node_modules with the lock file, by npm's own record of what it has installed.
import { execSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { posix } from 'node:path';
import { PAGE } from './page.mjs';

const packagesOf = (file) => JSON.parse(readFileSync(file, 'utf8')).packages;

/** An npm that was killed may have truncated its record, or removed the link to a workspace in order to create it again. */
function installedPackages() {
  try {
    const entries = Object.entries(packagesOf('node_modules/.package-lock.json'));
    return Object.fromEntries(entries.filter(([path, { link }]) => !link || existsSync(path)));
  } catch {
    return {};
  }
}

const fits = (names, name) => names?.some((one) => !one.startsWith('!')) !== true || names.includes(name);
const isDependency = (path) => path.includes('node_modules/');

/** The paths of the packages that the workspaces depend on, directly or indirectly. */
function dependenciesOf(workspaces, locked) {
  const find = (name, folder) => {
    const path = posix.join(folder, 'node_modules', name);
    return path in locked || folder === '.' ? path : find(name, posix.dirname(folder));
  };
  const paths = new Set(workspaces);
  for (const path of paths) for (const name of Object.keys(locked[path]?.dependencies ?? {})) paths.add(find(name, path));
  return paths;
}

/**
 * @param scope `servers` for the packages that the programs need, `page` for those that build the console's page as well, and `tools` for all
 * @returns undefined when nothing is missing. Otherwise, the command that installs the packages, and the folders to remove before it runs
 */
export function planInstall(scope) {
  const [locked, installed] = [packagesOf('package-lock.json'), installedPackages()];
  const entries = Object.values(installed);
  const servers = Object.keys(locked).filter((path) => !isDependency(path) && path !== '' && path !== PAGE);
  const ofServers = dependenciesOf(servers, locked);
  // npm leaves out optional packages that do not fit the machine, and those that only such a package needs.
  const isRequired = (path, { dev, devOptional, optional }) =>
    !optional && { servers: ofServers.has(path), page: !(dev || devOptional), tools: true }[scope];
  const isMissing = (path) => (path in installed ? installed[path].version !== locked[path].version : isRequired(path, locked[path]));
  const dependencies = Object.keys(locked).filter(isDependency);
  const isOfThisMachine = entries.length > 0 && entries.every(({ os, cpu }) => fits(os, process.platform) && fits(cpu, process.arch));
  if (isOfThisMachine && !dependencies.some(isMissing)) return undefined;
  // `npm ci` empties node_modules, from which a server may be running. `npm install` follows the lock file too, and changes only what differs.
  const verb = isOfThisMachine ? 'install --no-save' : 'ci';
  // Without --legacy-peer-deps npm also installs those tools that are optional peers of a package, such as TypeORM.
  const tools = scope === 'tools' || entries.some(({ dev }) => dev) ? '--include=dev' : '--omit=dev --legacy-peer-deps';
  // A path would also select the workspaces below it, and the page is inside the console's folder.
  const flagOf = (path) => ` --workspace=${locked[path].name ?? posix.basename(path)}`;
  const workspaces = scope === 'servers' && entries.length === 0 ? servers.map(flagOf).join('') : '';
  return {
    // No dependency needs its install script.
    command: `npm ${verb} ${tools}${workspaces} --ignore-scripts --prefer-offline --no-audit --no-fund --loglevel=error`,
    // npm writes its record last. After an interrupted install, it would accept any folder that has a manifest as a complete package.
    leftovers: dependencies.filter((path) => !(path in installed)),
  };
}

/**
 * The environment of that command. npm unpacks tens of thousands of small files, and its main thread is the bottleneck. On a machine with few
 * cores libuv's four threads would compete with that thread, so there are fewer. The user's own setting takes precedence.
 */
const installEnvironment = () => ({
  UV_THREADPOOL_SIZE: String(Math.min(4, Math.max(1, availableParallelism() - 1))),
  ...process.env,
});

/** Adds the variables that make npm load `tarball-addresses.mjs` with the user's own registries. */
function withTarballAddresses(env) {
  const settings = Object.entries(JSON.parse(execSync('npm config list --json', { encoding: 'utf8' })));
  return {
    ...env,
    TARBALL_REGISTRIES: JSON.stringify(Object.fromEntries(settings.filter(([name]) => /^(@.+:)?registry$/.test(name)))),
    NODE_OPTIONS: `${env.NODE_OPTIONS ?? ''} --import=${import.meta.resolve('./tarball-addresses.mjs')}`,
  };
}

/** Runs an install with the derived addresses of the tarballs, and again without them if that fails. @param install gets the environment for npm */
export async function runInstall(install) {
  try {
    await install(withTarballAddresses(installEnvironment()));
  } catch {
    console.error('the registry may keep its tarballs at other addresses, so npm will now ask it for them');
    await install(installEnvironment());
  }
}
