import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readdir, rm, stat, writeFile } from 'node:fs/promises';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { bySql, ClientInstance, type ClientOptions } from 'rocketmq-core/client';
import { SystemClock } from 'rocketmq-core/internal/runtime';
import { decodeTopicRouteData, GetRouteinfoByTopic, ResponseCode } from 'rocketmq-core/internal/protocol';
import { eventually, freeListenPort, ScriptedProcess } from 'rocketmq-core/internal/testing';
import { RemotingClient } from '../../../../libs/rocketmq-core/src/remoting/index.js';
import { runDevProgram } from '../../src/cli/dev-program.js';
import { ApiClient } from '../server/api-client.js';
import { OutageLog } from '../../../../libs/rocketmq-core/test/kit/outage-log.js';

type Addresses = Readonly<Record<'namesrvAddr' | 'brokerAddr' | 'proxyAddr' | 'console' | 'management' | 'dataDir', string>>;

/** A later flag overrides an earlier one. */
const freePorts = ['--namesrvPort=0', '--brokerPort=0', '--grpcPort=0', '--consolePort=0', '--managementPort=0'];
const portOf = (address: string) => Number(/(\d+)\/?$/.exec(address)?.[1]);

let folder = '';
let cleanUps: (() => Promise<unknown>)[] = [];

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'dev-spec-'));
  cleanUps = [() => rm(folder, { recursive: true })];
});
afterEach(async () => {
  for (const cleanUp of cleanUps.reverse()) await cleanUp();
});

function launch(flags: readonly string[]) {
  const process = new ScriptedProcess();
  const end = runDevProgram(process.door([...freePorts, ...flags]));
  const stop = (signal = 'SIGTERM') => {
    process.signals.emit(signal);
    return end;
  };
  cleanUps.push(stop);
  return { process, end, stop };
}

async function start(...flags: string[]) {
  const { process, end, stop } = launch(['--json', ...flags]);
  await Promise.race([process.printed('\n'), end.then(() => Promise.reject(new Error(process.stderr)))]);
  return { process, stop, ...(JSON.parse(process.stdout) as Addresses) };
}

/** @returns the exit code and the message of a start that fails */
async function refusal(...flags: string[]): Promise<string> {
  const { process, end } = launch(flags);
  const code = await end;
  expect(process.stdout).toBe('');
  return `${code} ${process.stderr}`;
}

async function connect(options: ClientOptions) {
  const client = new ClientInstance(options);
  cleanUps.push(() => client.shutdown(0));
  await client.start();
  const producer = client.producer({ group: 'shop' });
  await producer.start();
  return { client, producer };
}

async function occupy(port = 0): Promise<number> {
  const server = createServer().listen(port, '127.0.0.1');
  await once(server, 'listening');
  cleanUps.push(() => once(server.close(), 'close'));
  return (server.address() as AddressInfo).port;
}

describe('rocketmq dev', () => {
  it('warns that it does not use a store that was restored into its folder', async () => {
    await mkdir(join(folder, 'commitlog'));
    expect((await start('--dataDir', folder)).process.stderr).toContain('rocketmq-broker --storePathRootDir');
  });

  it('with --hosted serves clients as a proxy does, and administrators at the name server', async () => {
    const { namesrvAddr, proxyAddr } = await start('--temporary', '--hosted', '0');
    const [{ client }, { producer }] = [await connect({ namesrvAddr }), await connect({ namesrvAddr: proxyAddr })];
    await expect(producer.send({ topic: 'typo', body: 'x' })).rejects.toThrow('no route for topic typo');
    await client.admin().topics.createOrUpdate({ topic: 'orders' });
    expect(await producer.send({ topic: 'orders', body: 'x' })).toMatchObject({ status: 'SEND_OK' });
    await expect(producer.send({ topic: 'orders', body: 'x', delayMs: 1000 })).rejects.toThrow('message.type=DELAY');
    expect(await refusal('--temporary', '--hosted', String(portOf(proxyAddr)))).toContain(
      'is already in use. Choose another with --hosted',
    );
  });

  it('prints its addresses and its folder, and nothing else until Ctrl-C', async () => {
    const { process, stop } = launch(['--dataDir', folder]);
    await process.printed('Data');
    expect(await stop('SIGINT')).toBe(0);
    expect(process.stderr).toBe('');
    expect(process.stdout.replace(folder, 'FOLDER').replaceAll(/:\d+/g, ':PORT')).toBe(`RocketMQ is ready. Press Ctrl-C to stop it.

  Name server  127.0.0.1:PORT  (give this address to your clients)
  Broker       127.0.0.1:PORT
  gRPC         127.0.0.1:PORT  (the 5.x SDKs need this address instead)
  Console      http://127.0.0.1:PORT/
  Health       http://127.0.0.1:PORT/readyz  (also /healthz and /metrics)
  Data         FOLDER

`);
  });

  it('serves a consumer that starts before the first send, with SQL92, recall, traces and metrics', async () => {
    const { namesrvAddr, management, process } = await start('--temporary');
    for (const path of ['healthz', 'readyz']) expect(await (await fetch(`${management}/${path}`)).json()).toEqual({ status: 'up' });
    const { client, producer } = await connect({ namesrvAddr, enableMsgTrace: true });
    const bodies: string[] = [];
    const subscriptions = new Map([['orders', bySql('amount > 100')]]);
    await client.pushConsumer({ group: 'billing', subscriptions, onMessage: ({ body }) => void bodies.push(String(body)) }).start();
    await producer.send({ topic: 'orders', body: 'small', properties: { amount: '5' } });
    const { messageId } = await producer.send({ topic: 'orders', body: 'large', properties: { amount: '500' } });
    await eventually(
      'the delivery',
      () => Promise.resolve(bodies),
      ({ length }) => length > 0,
    );
    expect(await (await fetch(`${management}/metrics`)).text()).toMatch(/^rocketmq_messages_in_total\{.*topic="orders".*\} 2$/m);

    const { recallHandle = '', messageId: delayedId } = await producer.send({ topic: 'orders', body: 'later', delayMs: 3_600_000 });
    expect(await producer.recall('orders', recallHandle)).toBe(delayedId);
    // A shutdown sends the traces that are still buffered.
    await client.shutdown();
    const admin = (await connect({ namesrvAddr })).client.admin();
    await eventually(
      'the traces',
      () => admin.traces.ofMessage(messageId),
      ({ length }) => length > 0,
    );
    expect([bodies, process.stderr]).toEqual([['large'], '']);
  });

  it('creates the topic whose route a client in another language asks for', async () => {
    const { namesrvAddr } = await start('--temporary');
    const go = new RemotingClient({ clock: new SystemClock(), logger: { log: () => undefined }, identity: { language: 'GO' } });
    cleanUps.push(() => go.close(0));
    const routeOf = (topic: string) => go.invoke(namesrvAddr, GetRouteinfoByTopic, { topic }, { timeoutMs: 60_000 });
    for (const { body } of await Promise.all([routeOf('orders'), routeOf('orders')]))
      expect(decodeTopicRouteData(body).queueDatas).toMatchObject([{ readQueueNums: 4, writeQueueNums: 4, perm: 6 }]);
    for (const topic of ['%RETRY%billing', '%DLQ%billing', 'TRANS_CHECK_MAX_TIME_TOPIC', 'rmq_sys_other', '../orders'])
      expect([topic, (await routeOf(topic)).code]).toEqual([topic, ResponseCode.TOPIC_NOT_EXIST]);
    // The console and the commands only look.
    expect(await (await connect({ namesrvAddr })).client.admin().topics.brokersOf('typo')).toEqual([]);
  });

  it('lets the console change settings, reset offsets and delete', async () => {
    const { console: url, namesrvAddr, brokerAddr: address } = await start('--temporary');
    const [api, { client }, topic, group] = [new ApiClient(url), await connect({ namesrvAddr }), 'orders', 'billing'];
    await api.call('PUT setting', { address, name: 'fileReservedTime', value: '1' });
    await api.call('POST topic', { topic, readQueueNums: 1, writeQueueNums: 1 });
    await api.call('POST message', { topic, body: 'hello' });
    await client.admin().groups.createOrUpdate({ groupName: group });
    await client.admin().offsets.commit(group, { topic, brokerName: 'broker-a', queueId: 0 }, 1);
    await api.call('POST group/reset', { group, topic, to: 'first' });
    expect(await api.call('GET group', { group })).toMatchObject({ lag: 1 });
    await api.call('DELETE group', { group, force: true });
    await api.call('DELETE topic', { topic });
    await expect(api.call('GET topic', { topic })).rejects.toMatchObject({ code: 'not-found' });
    expect(await client.admin().topics.brokersOf(topic)).toEqual([]);
  });

  it('keeps its messages in a small folder, which one process uses at a time', async () => {
    const first = await start('--dataDir', folder);
    const { producer } = await connect({ namesrvAddr: first.namesrvAddr, logger: new OutageLog() });
    await producer.send({ topic: 'orders', body: 'kept', keys: ['k'] });
    expect(await refusal('--dataDir', folder)).toMatch(
      /^1 rocketmq dev: the folder .* open in another process.* --dataDir, or use --temporary\n$/,
    );
    expect(await first.stop()).toBe(0);
    const files = await Promise.all((await readdir(folder, { recursive: true })).map((name) => stat(join(folder, name))));
    expect(files.reduce((sum, { size }) => sum + size, 0)).toBeLessThan(128 * 1024 * 1024);

    const second = await start('--dataDir', folder);
    expect((await new ApiClient(second.console).raw('api/messages.csv?topic=orders')).text).toContain('kept');
  });

  it('removes temporary data at the end', async () => {
    const { dataDir, stop } = await start('--temporary');
    expect(await readdir(dataDir)).toContain('store');
    expect([await stop(), existsSync(dataDir)]).toEqual([0, false]);
  });

  it('leaves neither temporary data nor an open port after a failed start', async () => {
    const port = await freeListenPort();
    const said = await refusal('--temporary', '--verbose', `--brokerPort=${port}`, `--managementPort=${await occupy()}`);
    const { dataDir } = JSON.parse(/info: starting (.*)/.exec(said)?.[1] ?? '') as Addresses;
    expect([dataDir, existsSync(dataDir)]).toEqual([expect.stringContaining('rocketmq-dev-'), false]);
    await occupy(port);
  });

  it.each(['--namesrvPort', '--brokerPort', '--grpcPort', '--consolePort', '--managementPort'])('names a taken %s', async (flag) => {
    const port = await occupy();
    expect(await refusal('--dataDir', folder, `${flag}=${port}`)).toBe(
      `1 rocketmq dev: port ${port} is already in use. Choose another with ${flag}, or use 0 to pick a free port\n`,
    );
  });

  it('names the second port of the broker', async () => {
    const port = await freeListenPort();
    await occupy(port - 2);
    expect(await refusal('--dataDir', folder, `--brokerPort=${port}`)).toMatch(
      new RegExp(`^1 rocketmq dev: port ${port - 2} .*VIP port, ${port} minus 2\\) is already in use. Choose another with --brokerPort`),
    );
  });

  it('names a folder that it cannot write', async () => {
    await writeFile(join(folder, 'store'), '');
    expect(await refusal('--dataDir', folder)).toMatch(
      /^1 rocketmq dev: the folder .*dev-spec-\w+ cannot be used: .* --dataDir, or use --temporary\n$/,
    );
  });

  it.each([
    ['--host 0.0.0.0', 'To accept this risk, add --allowAnonymous'],
    ['--temporary --dataDir data', 'cannot be used with'],
    ['--dataDir=', 'non-empty'],
    ['--brokerPort 65536', 'from 0 to 65535'],
    ['--advertisedHost mq:10911', 'without a port'],
    ['--advertisedHost 10.0.7', 'a host name'],
    ['start', 'too many arguments'],
  ])('refuses %s', async (flags, text) => {
    expect(await refusal(...flags.split(' '))).toMatch(new RegExp(`^2 rocketmq dev: .*${text}.*\n$`));
  });

  it('gives clients the advertised host, and opens the console under the allowed names', async () => {
    const dev = await start('--temporary', '--advertisedHost=localhost', '--allowedHosts=mq.test');
    expect(dev.namesrvAddr).toBe(`localhost:${portOf(dev.namesrvAddr)}`);
    const { client, producer } = await connect({ namesrvAddr: dev.namesrvAddr });
    await producer.send({ topic: 'orders', body: 'hello' });
    expect(await client.admin().topics.brokersOf('orders')).toEqual([`localhost:${portOf(dev.brokerAddr)}`]);
    const statusAt = async (host: string) => (await new ApiClient(dev.console, { host }).raw('api/session')).status;
    expect([await statusAt('localhost:18082'), await statusAt('mq.test'), await statusAt('other.test')]).toEqual([200, 200, 403]);
  });
});
