import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runServe } from 'rocketmq-server/internal/serve';
import { bySql, ClientInstance, type ClientOptions } from 'rocketmq-core/client';
import type { ProcessDoor } from 'rocketmq-core/internal/service';
import { eventually, freeListenPort, ScriptedProcess } from 'rocketmq-core/internal/testing';
import { generate } from 'selfsigned';
import { runBroker } from '../../../broker/src/broker-app.js';
import { startConsole } from '../../src/server/index.js';
import { ApiClient } from '../server/api-client.js';

const serve = (door: ProcessDoor) => runServe(door, startConsole, new URL('../../package.json', import.meta.url));
const FREE_PORTS = ['listenPort=0', 'grpcServerPort=-1', 'managementPort=0', 'consolePort=0'];
const USERS = [
  'authenticationEnabled=true',
  'authorizationEnabled=true',
  'initAuthenticationUser={"username":"admin","password":"admin-secret"}',
  'innerClientAuthenticationCredentials={"accessKey":"cluster","secretKey":"cluster-secret"}',
];

let [folder, namesrvPort, namesrvAddr] = ['', 0, ''];
let cleanUps: (() => Promise<unknown>)[] = [];

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'serve-spec-'));
  namesrvPort = await freeListenPort();
  namesrvAddr = `127.0.0.1:${namesrvPort}`;
  cleanUps = [() => rm(folder, { recursive: true })];
});
afterEach(async () => {
  for (const cleanUp of cleanUps.reverse()) await cleanUp();
});

/** A later line overrides an earlier one. */
async function launch(lines: readonly string[], { run = serve, flags = [] as string[], env = {} } = {}) {
  const [file, process] = [join(folder, 'broker.conf'), new ScriptedProcess()];
  const store = [`storePathRootDir=${join(folder, 'store').replaceAll('\\', '/')}`, 'mappedFileSizeCommitLog=8388608'];
  await writeFile(file, [...FREE_PORTS, `namesrvPort=${namesrvPort}`, ...store, ...lines].join('\n'));
  const end = run(process.door(['-c', file, ...flags], env));
  const stop = () => {
    process.signals.emit('SIGTERM');
    return end;
  };
  cleanUps.push(stop);
  return { process, end, stop };
}

async function start(...args: Parameters<typeof launch>) {
  const { process, end, stop } = await launch(...args);
  const ready = await Promise.race([process.line('ready'), end.then(() => Promise.reject(new Error(process.stderr)))]);
  const warnings = () => process.lines.filter(({ level }) => level !== 'info').map(({ msg }) => msg);
  return { stop, warnings, ...(ready as unknown as Record<'address' | 'console' | 'management', string>) };
}

async function connect(options: Partial<ClientOptions> = {}) {
  const client = new ClientInstance({ namesrvAddr, ...options });
  cleanUps.push(() => client.shutdown(0));
  await client.start();
  const producer = client.producer({ group: 'shop' });
  await producer.start();
  return { client, producer };
}

describe('rocketmq serve', () => {
  it('flushes synchronously, offers the features of rocketmq dev, and logs no warning', async () => {
    const { address, management, console: page, warnings, stop } = await start([]);
    expect(await (await fetch(`${management}/readyz`)).json()).toEqual({ status: 'up' });
    const { client, producer } = await connect();
    expect(Object.fromEntries(await client.admin().cluster.settings(address))).toMatchObject({
      flushDiskType: 'SYNC_FLUSH',
      traceTopicEnable: 'true',
      unlockQueuesOnDisconnect: 'false',
      updateBrokerConfigEnable: 'false',
    });
    const { recallHandle = '', messageId } = await producer.send({ topic: 'orders', body: 'later', delayMs: 3_600_000 });
    expect(await producer.recall('orders', recallHandle)).toBe(messageId);
    const bodies: string[] = [];
    const subscriptions = new Map([['orders', bySql('amount > 100')]]);
    await client.pushConsumer({ group: 'billing', subscriptions, onMessage: ({ body }) => void bodies.push(String(body)) }).start();
    for (const amount of ['5', '500']) await producer.send({ topic: 'orders', body: amount, properties: { amount } });
    await eventually(() => bodies.length > 0);
    expect(await new ApiClient(page).call('GET session')).toMatchObject({ loginRequired: false, nameServers: [namesrvAddr] });
    await client.shutdown();
    expect([bodies, await stop(), warnings()]).toEqual([['500'], 0, []]);
    await expect(fetch(page)).rejects.toThrow('fetch failed');
  });

  it("keeps the name server's key-value settings over a restart", async () => {
    const first = await start([]);
    const { client } = await connect();
    await client.admin().cluster.putKv({ namespace: 'ORDER_TOPIC_CONFIG', key: 'orders', value: 'broker-a:4' });
    await client.shutdown();
    await first.stop();
    await start([]);
    expect(await (await connect()).client.admin().cluster.kv('ORDER_TOPIC_CONFIG', 'orders')).toBe('broker-a:4');
  });

  it('writes a store that rocketmq-broker opens', async () => {
    const served = await start([]);
    const { client, producer } = await connect();
    await producer.send({ topic: 'orders', body: 'first' });
    await client.shutdown();
    await served.stop();
    const env = { ROCKETMQ_INNER_NAMESRV_LISTEN_PORT: String(namesrvPort) };
    await start([`namesrvAddr=${namesrvAddr}`, 'enableInnerNamesrv=true'], { run: runBroker, env });
    const bodies: string[] = [];
    const consumer = (await connect()).client.pushConsumer({
      group: 'billing',
      subscriptions: new Map([['orders', '*']]),
      consumeFromWhere: 'CONSUME_FROM_FIRST_OFFSET',
      onMessage: ({ body }) => void bodies.push(String(body)),
    });
    await consumer.start();
    await eventually(() => bodies.length > 0);
    expect(bodies).toEqual(['first']);
  });

  it.each(['without', 'with'])(
    'admits an ordinary user by a self-signed certificate, %s NAMESRV_ADDR, and the console asks for a login',
    async (variable) => {
      const { cert, private: key } = await generate([{ name: 'commonName', value: 'mq' }], {
        keyType: 'ec',
        algorithm: 'sha256',
        extensions: [{ name: 'subjectAltName', altNames: [{ type: 2, value: 'localhost' }] }],
      });
      const env = {
        ROCKETMQ_TLS_SERVER_CERT_PATH: cert,
        ROCKETMQ_TLS_SERVER_KEY_PATH: key,
        NAMESRV_ADDR: variable === 'with' ? `localhost:${namesrvPort}` : '',
      };
      const { address, console: url, warnings } = await start([...USERS, 'brokerIP1=localhost', 'tls.server.mode=enforcing'], { env });
      const as = (accessKey: string) =>
        connect({ credentials: { accessKey, secretKey: `${accessKey}-secret` }, tls: { ca: cert, servername: 'localhost' } });
      const admin = (await as('admin')).client.admin();
      await admin.topics.createOrUpdate({ topic: 'orders' });
      await admin.users.create({ username: 'shop', password: 'shop-secret' });
      await admin.acls.put('shop', [{ resource: 'Topic:orders', actions: ['Pub'], decision: 'Allow' }]);
      const { producer } = await as('shop');
      expect(await producer.send({ topic: 'orders', body: 'x' })).toMatchObject({ status: 'SEND_OK' });
      expect(warnings()).toEqual([]);

      const page = new ApiClient(url);
      await expect(page.call('GET overview')).rejects.toMatchObject({ status: 401 });
      await page.call('POST session', { username: 'admin', password: 'admin-secret' });
      expect(JSON.stringify(await page.call('GET overview'))).toContain(address);
    },
  );

  it('names the missing client certificate with mutual TLS, and serves the console with one', async () => {
    const { cert, private: key } = await generate([{ name: 'commonName', value: 'mq' }], {
      keyType: 'ec',
      algorithm: 'sha256',
      extensions: [{ name: 'subjectAltName', altNames: [{ type: 2, value: 'localhost' }] }],
    });
    const lines = ['brokerIP1=localhost', 'tls.server.mode=enforcing', 'tls.server.need.client.auth=require'];
    const env = { ROCKETMQ_TLS_SERVER_CERT_PATH: cert, ROCKETMQ_TLS_SERVER_KEY_PATH: key, ROCKETMQ_TLS_SERVER_TRUST_CERT_PATH: cert };
    const { process, end } = await launch(lines, { env });
    expect([await end, process.stderr]).toEqual([1, expect.stringContaining('set tls.client.certPath and tls.client.keyPath')]);
    const served = await start(lines, { env: { ...env, ROCKETMQ_TLS_CLIENT_CERT_PATH: cert, ROCKETMQ_TLS_CLIENT_KEY_PATH: key } });
    expect(JSON.stringify(await new ApiClient(served.console).call('GET overview'))).toContain('diskRatio');
    expect(served.warnings()).toEqual([]);
  });

  it('lets the console reach a broker whose advertised address leads nowhere from inside', async () => {
    const { console: url } = await start(['brokerIP1=127.0.0.2']);
    expect(JSON.stringify(await new ApiClient(url).call('GET topics'))).toContain('TBW102');
  });

  it('warns when namesrvAddr leaves out its own name server', async () => {
    const { process } = await launch([], { env: { NAMESRV_ADDR: `127.0.0.1:${await freeListenPort()}` } });
    await process.printed('does not include the name server of this process');
    expect(process.lines[0]).toMatchObject({ level: 'warn', msg: expect.stringContaining('remove namesrvAddr') as string });
  });

  it('prints its own name in the help, and its own defaults with -p', async () => {
    const [help, print] = [await launch([], { flags: ['--help'] }), await launch([], { flags: ['-p'] })];
    expect([await help.end, await print.end]).toEqual([0, 0]);
    expect(help.process.stdout).toMatch(/^Usage: rocketmq serve [^]*--consolePort/);
    expect(print.process.stdout).toContain('flushDiskType=SYNC_FLUSH');
  });

  it.each([
    [['bindAddress=0.0.0.0'], 1, 'allowAnonymous=true'],
    [['consoleAddress=0.0.0.0'], 64, 'consoleAddress=0.0.0.0 gives full access'],
    [['managementAddress=0.0.0.0'], 64, 'managementAddress=0.0.0.0 exposes'],
    [USERS.slice(0, -1), 64, 'add the line innerClientAuthenticationCredentials='],
    [['enableInnerNamesrv=false'], 64, 'run rocketmq-broker instead'],
    [['namesrvPort=0'], 64, 'namesrvPort'],
    [['consoleAllowedHosts=https://mq.example'], 1, 'consoleAllowedHosts'],
  ])('refuses %j with the exit code %i', async (lines, code, remedy) => {
    const { process, end } = await launch(lines);
    expect([await end, process.stderr]).toEqual([code, expect.stringContaining(remedy)]);
  });

  it.each(['consolePort', 'namesrvPort'])('names the port when its %s is in use, and frees the store', async (key) => {
    const server = createServer().listen(0, '127.0.0.1');
    await once(server, 'listening');
    cleanUps.push(() => once(server.close(), 'close'));
    const { port } = server.address() as AddressInfo;
    const { process, end } = await launch([`${key}=${port}`]);
    expect([await end, process.stderr]).toEqual([1, expect.stringMatching(`^rocketmq serve cannot start: .*:${port}`)]);
    expect(await start(['consolePort=-1'])).not.toHaveProperty('console');
  });
});
