// Publishes a release without a stored token, as a workflow with trusted publishing does. A server on loopback replaces GitHub, which proves the
// identity of the workflow, and for the registry, which exchanges that proof for a token that is valid for one package.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { manifest, projects } from '../../../scripts/build/tree.mjs';
import { run } from './projects.mjs';
import { REPOSITORY } from './release-files.mjs';
import { environmentWith } from './toolchain.mjs';

const EXCHANGE = '/-/npm/v1/oidc/token/exchange/package/';

/** @returns the status and the body of the response */
async function answer(request, published) {
  const { method, url, headers } = request;
  const requiring = (token, body) => (headers.authorization === `Bearer ${token}` ? [200, body] : [401, {}]);
  // This identity is no JWT, so npm does not go on to sign the package, for which it would contact Sigstore.
  if (url.startsWith('/identity')) return requiring('of-the-job', { value: 'identity' });
  if (url.startsWith(EXCHANGE)) return requiring('identity', { token: `for-${url.slice(EXCHANGE.length)}` });
  if (method !== 'PUT') return [404, {}];
  const { name, versions } = await json(request);
  published.push([name, Object.values(versions)[0].repository]);
  return requiring(`for-${name}`, {});
}

/** @returns a line for the log */
export async function runTrustedPublishing(release) {
  const published = [];
  const server = createServer(async (request, response) => {
    const [status, body] = await answer(request, published);
    response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  try {
    const registry = `http://127.0.0.1:${server.address().port}/`;
    const env = {
      ...(await environmentWith({ manager: 'npm@11' })),
      CI: 'true',
      GITHUB_ACTIONS: 'true',
      ACTIONS_ID_TOKEN_REQUEST_URL: `${registry}identity`,
      ACTIONS_ID_TOKEN_REQUEST_TOKEN: 'of-the-job',
      npm_config_userconfig: join(release, 'no-settings'),
      npm_config_update_notifier: 'false',
    };
    await run(process.execPath, ['scripts/release/publish.mjs', '--registry', registry, '--from', release], { env });
  } finally {
    server.close();
  }
  const expected = projects().flatMap((project) => (manifest(project).private ? [] : [[manifest(project).name, REPOSITORY]]));
  assert.deepEqual(published, expected);
  return `trusted publishing needs no stored token for ${published.length} packages`;
}
