import { networkInterfaces } from 'node:os';
import { warnIfUnreachable } from './reachability-warnings.js';

const ownIps = Object.values(networkInterfaces()).flatMap((all = []) =>
  all.filter(({ internal, family }) => !internal && family === 'IPv4'),
);

async function warningsOf(bindAddress: string, address: string, names = { namesrvAddr: '127.0.0.1:9876', namesrvEndpoint: '' }) {
  const warnings: string[] = [];
  await warnIfUnreachable({ bindAddress, ...names }, address, { log: (_, text) => void warnings.push(text) });
  return warnings;
}

it.each([
  ['127.0.0.1', '127.0.0.1:10911'],
  ['127.0.0.1', 'localhost:10911'],
  ['0:0:0:0:0:0:0:1', '[::1]:10911'],
  // A container with a published port, a pod, and a machine behind a router that translates its address.
  ['0.0.0.0', '127.0.0.1:10911'],
  ['::', '203.0.113.7:10911'],
  ['198.51.100.7', '203.0.113.7:10911'],
])('does not warn if the broker listens on %s and advertises %s', async (bindAddress, address) => {
  expect(await warningsOf(bindAddress, address)).toEqual([]);
});

it.each([
  ['127.0.0.1', '203.0.113.7:10911'],
  ['localhost', '127.0.0.2:10911'],
  ...ownIps.slice(0, 1).map(({ address }) => ['198.51.100.7', `${address}:10911`]),
])('warns if the broker listens on %s and advertises %s', async (bindAddress, address) => {
  expect(await warningsOf(bindAddress, address)).toEqual([expect.stringContaining('set bindAddress')]);
});

it('accepts an endpoint in place of a list of name servers', async () => {
  expect(await warningsOf('127.0.0.1', '127.0.0.1:10911', { namesrvAddr: '', namesrvEndpoint: 'http://127.0.0.1/names' })).toEqual([]);
});
