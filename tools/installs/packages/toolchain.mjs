// Other releases of the package managers, kept in .cache.
import { existsSync } from 'node:fs';
import { delimiter, join, resolve } from 'node:path';
import { run } from './projects.mjs';

/** @param tool a package with its version, such as `pnpm@10` @returns the folder with its command */
export async function toolFolder(tool) {
  const prefix = resolve('.cache/managers', tool.replaceAll('/', '-'));
  const bin = join(prefix, 'node_modules/.bin');
  if (!existsSync(bin)) await run('npm', ['install', '--prefix', prefix, '--no-audit', '--no-fund', tool]);
  return bin;
}

/** @returns an environment whose PATH begins with the given package manager; without one, that of this machine */
export async function environmentWith({ manager } = {}) {
  const folders = [manager && (await toolFolder(manager)), process.env.PATH];
  const registry = (await run('npm', ['config', 'get', 'registry'])).trim();
  return {
    ...process.env,
    PATH: folders.filter(Boolean).join(delimiter),
    // Where CI is set, pnpm and yarn refuse to write a lock file.
    CI: 'false',
    NO_COLOR: '1',
    FORCE_COLOR: undefined,
    npm_config_prefer_offline: 'true',
    npm_config_audit: 'false',
    npm_config_fund: 'false',
    // Yarn 4 does not read the settings of npm.
    YARN_NPM_REGISTRY_SERVER: registry,
    YARN_NODE_LINKER: 'node-modules',
    YARN_ENABLE_TELEMETRY: '0',
    DO_NOT_TRACK: '1',
  };
}
