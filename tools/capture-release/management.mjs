// Reads the management addresses of the server programs in several states: statuses, headers, shapes of answers, and metrics without values.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { controllerSettings, FIRST_USER, LOGIN, PATIENT_REPLICA, ReplicaSet, ROOT, startClient } from './cluster.mjs';
import { fillStore } from './fill.mjs';
import { shapeOf } from './shapes.mjs';

const ROUTES = ['/healthz', '/readyz', '/readyz/controller', '/metrics'];
/** Forms in which probes and scrapers call the routes, and requests that have no route. */
const VARIANTS = ['HEAD /healthz', 'HEAD /metrics', '/healthz/', '/readyz?verbose=1', '/metrics/', 'POST /healthz', '/', '/no-such-route'];

/** `text` is in the format of Prometheus. @returns type and labels of each metric whose name matches */
function metricsOf(text, names) {
  const labelsOf = (name) => {
    const samples = [...text.matchAll(new RegExp(`^${name}{(.*)}`, 'gm'))];
    const labels = samples.flatMap(([, list]) => [...list.matchAll(/(\w+)="/g)].map(([, label]) => label));
    return Object.fromEntries([...new Set(labels)].sort().map((label) => [label, 'label']));
  };
  const types = [...text.matchAll(/^# TYPE (\w+) (\w+)$/gm)].filter(([, name]) => names.test(name));
  return Object.fromEntries(types.map(([, name, type]) => [name, { type, ...labelsOf(name) }]));
}

/** The body of a 404 is that of the HTTP framework, and no promise. */
async function answerOf(url, request, headers) {
  const [path, method = 'GET'] = request.split(' ').reverse();
  const response = await fetch(url + path, { method, headers });
  const { status } = response;
  const text = await response.text();
  if (status === 404) return { status };
  if (status === 401) return { status, challenge: response.headers.get('www-authenticate') };
  const [mediaType, ...parameters] = response.headers.get('content-type').split(/; */);
  const format = parameters.find((parameter) => parameter.startsWith('version='));
  return { status, mediaType, format, body: mediaType === 'application/json' && text !== '' ? shapeOf(JSON.parse(text)) : undefined };
}

async function routesOf({ management }, requests = ROUTES, headers = {}) {
  const routes = {};
  for (const request of requests) routes[request] = await answerOf(management, request, headers);
  return routes;
}

async function shownBy(server, requests, names = /./) {
  const response = await fetch(`${server.management}/metrics`);
  return { metrics: metricsOf(await response.text(), names), routes: await routesOf(server, requests) };
}

/** `servers`: by name. */
async function readEach(servers, read) {
  const shown = {};
  for (const [name, server] of Object.entries(servers)) shown[name] = await read(server);
  return shown;
}

function ready({ testing }, { management }) {
  return testing.eventually(
    `${management} is ready`,
    () => answerOf(management, '/readyz'),
    ({ status }) => status === 200,
  );
}

/** A name server and a broker with traffic of every kind. */
async function single(core, start, folder, look) {
  const namesrv = await start('namesrv', { kvConfigPath: '' });
  const broker = await start('broker', { namesrvAddr: namesrv.address, storePathRootDir: folder });
  await ready(core, broker);
  const read = () => readEach({ broker, namesrv }, (server) => shownBy(server, [...ROUTES, ...VARIANTS]));
  await fillStore(core, { namesrvAddr: namesrv.address }, () => look(read));
}

/** A controller with a replica that waits for its set, and then with a master and a slave. */
async function failover(core, start, folder, look) {
  const controllerAddr = `127.0.0.1:${await core.testing.freeListenPort()}`;
  const controller = await start('namesrv', controllerSettings([controllerAddr], () => folder)[0]);
  const replica = (name) =>
    start('broker', { ...PATIENT_REPLICA, controllerAddr, namesrvAddr: controller.address, storePathRootDir: join(folder, name) });
  const master = await replica('master');
  const waiting = { routes: await routesOf(master) };
  const instance = await startClient(core, { namesrvAddr: controller.address });
  await new ReplicaSet(core, instance, controllerAddr).elect(master.address).finally(() => instance.shutdown(0));
  const slave = await replica('slave');
  for (const server of [master, slave]) await ready(core, server);
  const read = (server) => shownBy(server, ROUTES, /replication|controller/);
  await look(async () => ({ waiting, ...(await readEach({ master, slave, controller }, read)) }));
}

/** Servers with users. Their management address asks for a login only when it is not on loopback. */
async function login(core, start, folder, look) {
  const secured = { authenticationEnabled: true, ...FIRST_USER, managementAddress: '0.0.0.0' };
  const { innerClientAuthenticationCredentials } = LOGIN;
  const namesrv = await start('namesrv', { ...secured, innerClientAuthenticationCredentials, kvConfigPath: '' });
  const broker = await start('broker', { ...secured, ...LOGIN, namesrvAddr: namesrv.address, storePathRootDir: folder });
  await ready(core, broker);
  const basic = (password) => ({ authorization: `Basic ${btoa(`${ROOT.accessKey}:${password}`)}` });
  const read = async (server) => ({
    anonymous: await routesOf(server),
    wrongPassword: await routesOf(server, ['/metrics'], basic('wrong')),
    superUser: await routesOf(server, ['/metrics'], basic(ROOT.secretKey)),
  });
  await look(() => readEach({ broker, namesrv }, read));
}

export const scenes = { single, failover, login };

/**
 * Sets a scene up and awaits `look(read)`. Some metrics get their labels in the background, so `read` may be called again.
 * `startProgram(name, settings)` starts the program `broker` or `namesrv`, of a release or of today.
 */
export async function playScene(scene, core, startProgram, look) {
  const folder = mkdtempSync(join(tmpdir(), 'management-'));
  const servers = [];
  const start = async (name, settings) => {
    servers.unshift(await startProgram(name, { listenPort: 0, managementPort: 0, ...settings }));
    return servers[0];
  };
  try {
    await scenes[scene](core, start, folder, look);
  } finally {
    for (const server of servers) await server.end();
    rmSync(folder, { recursive: true });
  }
}
