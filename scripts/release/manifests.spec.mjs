// What the manifests of the repository promise to the programs that install them.
import { expect, it } from '@jest/globals';
import { createRequire } from 'node:module';
import { fullManifest } from './full-package.mjs';

const SERVERS = ['apps/broker', 'apps/namesrv'];
const manifestOf = (project) => createRequire(import.meta.url)(`../../${project}/package.json`);

it('lets no part of an installation from git or from the package file require a newer Node than the Nest package', () => {
  const root = manifestOf('.');
  const parts = Object.values(root.dependencies).flatMap((spec) => (spec.startsWith('file:') ? [spec.slice('file:'.length)] : []));
  expect(parts).toEqual(expect.arrayContaining(SERVERS));
  const { engines } = manifestOf('libs/nest-rocketmq');
  for (const one of [root, fullManifest(), ...parts.map(manifestOf)]) expect([one.name, one.engines]).toEqual([one.name, engines]);
});

it.each(SERVERS)('gives %s no exports, so that a path such as dist/main resolves without its extension', (project) => {
  expect(manifestOf(project)).not.toHaveProperty('exports');
});

it('lets rocketmq serve import the broker from the package file', () => {
  expect(fullManifest().exports['./broker/*']).toBe('./broker/*');
});
