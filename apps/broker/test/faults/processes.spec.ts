import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { createInterface } from 'node:readline';
import { ClientInstance } from 'rocketmq-core/client';
import { NameServer } from 'rocketmq-core/namesrv';
import { eventually, freeListenPort } from 'rocketmq-core/internal/testing';
import { tethered } from '../../../../libs/rocketmq-core/test/kit/tethered.js';

const repository = resolve(import.meta.dirname, '../../../..');
const smallStore = { mappedFileSizeCommitLog: 2 ** 24, mappedFileSizeTimerLog: 2 ** 20, maxHashSlotNum: 100, maxIndexNum: 10_000 };

type Settings = Readonly<Record<string, string | number | boolean>>;
interface LogLine extends Record<string, unknown> {
  readonly msg: string;
  readonly management: string;
  readonly processes: readonly { readonly name: string; readonly pid: number; readonly address: string }[];
}

/** The built program, in a process group of its own as in a terminal. */
class Command {
  readonly lines: LogLine[] = [];
  stderr = '';
  readonly pid: number;
  /** The children share the outputs of the parent, so this resolves only when all of them have ended too. */
  readonly ended: Promise<unknown>;
  /** Acts like a reader of the log that ends. */
  readonly closeLog: () => void;
  private hasEnded = false;

  constructor(settings: Settings, env: NodeJS.ProcessEnv = {}) {
    const flags = Object.entries(settings).map(([key, value]) => `--${key}=${value}`);
    const options = { cwd: repository, env: { PATH: process.env.PATH, ...env }, detached: true };
    const child = spawn(...tethered(process.execPath, ['apps/broker/dist/main.js', ...flags]), options);
    this.pid = child.pid as number;
    this.closeLog = () => void child.stdout.destroy();
    createInterface(child.stdout).on('line', (line) => this.lines.push(JSON.parse(line) as LogLine));
    child.stderr.on('data', (text) => (this.stderr += String(text)));
    this.ended = once(child, 'close').then(([code, signal]: unknown[]) => ((this.hasEnded = true), code ?? signal));
  }

  async line(message: string): Promise<LogLine> {
    const find = () => this.lines.find(({ msg }) => msg.startsWith(message));
    await eventually(() => this.hasEnded || find() !== undefined);
    return find() ?? Promise.reject(new Error(`the program ended without the line "${message}": ${this.stderr}`));
  }

  /** Signals the parent, or with `isGroup` all processes. @returns the exit code or the signal */
  signal(signal: NodeJS.Signals, isGroup = false): Promise<unknown> {
    if (!this.hasEnded) process.kill(isGroup ? -this.pid : this.pid, signal);
    return this.ended;
  }
}

const get = async (management: string, path: string) => {
  const response = await fetch(`${management}/${path}`);
  return { status: response.status, text: await response.text() };
};

describe('rocketmq-broker with brokerProcesses', () => {
  let store: string;
  let namesrv: NameServer;
  let client: ClientInstance;
  const commands: Command[] = [];

  beforeAll(() => void execFileSync(process.execPath, ['scripts/prepare.mjs', 'servers'], { cwd: repository, stdio: 'pipe' }));
  beforeEach(async () => {
    store = mkdtempSync(join(tmpdir(), 'broker-processes-'));
    namesrv = new NameServer({ config: { listenPort: 0, kvConfigPath: join(store, 'kvConfig.json') } });
    await namesrv.start();
    client = new ClientInstance({ namesrvAddr: namesrv.address });
  });
  afterEach(async () => {
    await client.shutdown();
    await Promise.all(commands.splice(0).map((command) => command.signal('SIGKILL', true)));
    await namesrv.stop(0);
    rmSync(store, { recursive: true });
  });

  function start(settings: Settings = {}, env?: NodeJS.ProcessEnv): Command {
    const ports = { listenPort: 0, managementPort: 0, grpcServerPort: 0, namesrvAddr: namesrv.address };
    const command = new Command({ ...smallStore, ...ports, storePathRootDir: store, brokerProcesses: 2, ...settings }, env);
    commands.push(command);
    return command;
  }
  const brokersOf = async (topic: string) =>
    (await client.admin().topics.route(topic))?.queueDatas.map(({ brokerName }) => brokerName).sort();
  const uncleanStores = () => ['.', 'brokerProcesses/2'].filter((folder) => existsSync(join(store, folder, 'abort')));

  it('has one log, one management address and one name server, and stops cleanly at Ctrl-C', async () => {
    const port = await freeListenPort();
    const command = start(
      { enableInnerNamesrv: true, namesrvAddr: `127.0.0.1:${port}`, grpcProcess: true },
      { ROCKETMQ_INNER_NAMESRV_LISTEN_PORT: `${port}`, ROCKETMQ_INNER_NAMESRV_KV_CONFIG_PATH: join(store, 'inner.json') },
    );
    const { management, processes, grpcEndpoint } = await command.line('ready');
    expect(processes.map(({ name }) => name)).toEqual(['broker-a', 'broker-a-2', 'grpc']);
    expect(grpcEndpoint).toBe(processes[2]?.address);
    expect(command.lines.filter(({ msg }) => msg === 'registered').map((line) => line.process)).toEqual(['broker-a', 'broker-a-2']);
    for (const path of ['healthz', 'readyz']) expect(await get(management, path)).toEqual({ status: 200, text: '{"status":"up"}' });
    const { text } = await get(management, 'metrics');
    expect(text.match(/^# TYPE rocketmq_broker_permission /gm)).toHaveLength(1);
    expect(text.match(/(?<=^rocketmq_broker_permission.*node_id=")[^"]+/gm)?.sort()).toEqual(['broker-a', 'broker-a-2']);

    expect(await command.signal('SIGINT', true)).toBe(0);
    const lifecycle = command.lines.map(({ msg }) => msg).filter((msg) => ['ready', 'stopping', 'stopped'].includes(msg));
    expect(lifecycle).toEqual(['ready', 'stopping', 'stopped']);
    expect([command.stderr, uncleanStores(), command.lines.filter(({ level }) => level !== 'info')]).toEqual(['', [], []]);
  });

  it('grows from an existing single broker as "broker add" does, and shrinks only after its stores are gone', async () => {
    const { topics, groups, offsets, procedures } = client.admin();
    const single = start({ brokerProcesses: 1 });
    await single.line('ready');
    await groups.createOrUpdate({ groupName: 'billing' });
    for (const topic of ['orders', 'steps']) await topics.createOrUpdate({ topic, readQueueNums: 1, writeQueueNums: 1 });
    await eventually(async () => (await brokersOf('steps')) !== undefined);
    await client.start();
    const producer = client.producer({ group: 'shop' });
    await producer.start();
    await producer.send({ topic: 'steps', body: 'first' }, { shardingKey: 'key' });
    await producer.shutdown();
    const queue = { topic: 'orders', brokerName: 'broker-a', queueId: 0 };
    await offsets.commit('billing', queue, 0);
    expect(await single.signal('SIGTERM')).toBe(0);

    // The addition survives a stop before its time.
    const interrupted = start();
    await interrupted.line('ready');
    expect(await brokersOf('orders')).toEqual(['broker-a']);
    expect(await interrupted.signal('SIGTERM')).toBe(0);

    const grown = start({ brokerAddDelay: 0 });
    expect(await grown.line('added the new broker')).toMatchObject({
      brokerName: 'broker-a-2',
      unchangedOrderedTopics: [{ topic: 'steps', reason: 'its messages have sharding keys' }],
    });
    await eventually(async () => (await brokersOf('orders'))?.length === 2);
    expect(await brokersOf('steps')).toEqual(['broker-a']);
    expect(await offsets.max({ ...queue, topic: 'steps' })).toBe(1);
    expect(await offsets.consumerOffset('billing', { ...queue, brokerName: 'broker-a-2' })).toBe(0);
    await procedures.removeBroker('broker-a-2', { settleMs: 0 });
    expect(await grown.signal('SIGTERM')).toBe(0);
    expect(existsSync(join(store, 'brokerProcesses/2/notYetAdded'))).toBe(false);

    const refused = start({ brokerProcesses: 1 });
    expect(await refused.ended).toBe(1);
    expect(refused.stderr).toContain('the messages stored by broker-a-2 would be inaccessible');
    rmSync(join(store, 'brokerProcesses/2'), { recursive: true });
    await start({ brokerProcesses: 1 }).line('ready');
    expect(await offsets.max({ ...queue, topic: 'steps' })).toBe(1);
  });

  it.each([
    ['with brokerAddDelay=-1', { brokerAddDelay: -1 }],
    ['when the new broker is closed for sends, as after "broker remove"', { brokerAddDelay: 0, brokerPermission: 4 }],
  ])('leaves the addition to the operator %s', async (_, settings) => {
    mkdirSync(join(store, 'commitlog'));
    const { level } = await start(settings).line('the new broker will not be added until you run "rocketmq broker add broker-a-2"');
    expect([level, existsSync(join(store, 'brokerProcesses/2/notYetAdded'))]).toEqual(['warn', false]);
  });

  it('refuses to start without a store that it has had, until the operator gives that store up', async () => {
    const first = start();
    await first.line('ready');
    await first.signal('SIGTERM');
    rmSync(join(store, 'brokerProcesses/2'), { recursive: true });
    const refused = start();
    expect(await refused.ended).toBe(1);
    expect(refused.stderr).toMatch(/the messages of broker-a-2 are missing .* delete .*knownStore-2/);
    rmSync(join(store, 'knownStore-2'));
    await start().line('ready');
  });

  it('ends as a whole when a child dies, and leaves no child behind after kill -9', async () => {
    const command = start();
    const { processes } = await command.line('ready');
    const second = start();
    expect(await second.ended).toBe(1);
    expect(second.stderr).toContain('cannot start: broker-a: the store is open in another process');

    process.kill(processes[1]?.pid as number, 'SIGKILL');
    expect(await command.ended).toBe(74);
    expect(command.stderr).toBe('rocketmq-broker: the process of broker-a-2 was killed by SIGKILL\n');
    expect(uncleanStores()).toEqual(['brokerProcesses/2']);

    const restarted = start({ grpcProcess: true });
    await restarted.line('ready');
    expect(await restarted.signal('SIGKILL')).toBe('SIGKILL');
  });

  it.each([10, 8])('names the broker whose port at listenPort + %d is taken, and leaves no store for it', async (distance) => {
    const listenPort = await freeListenPort();
    // If another program has the port, it is taken just as well.
    const occupant = createServer().on('error', () => undefined);
    occupant.listen(listenPort + distance, '127.0.0.1');
    const command = start({ listenPort });
    expect(await command.ended.finally(() => occupant.close())).toBe(1);
    expect(command.stderr).toMatch(new RegExp(`cannot start: broker-a-2: .*${listenPort + distance}`));
    expect([uncleanStores(), existsSync(join(store, 'brokerProcesses'))]).toEqual([[], false]);
  });

  it('names the broker that fails to open its store, and closes the others', async () => {
    mkdirSync(join(store, 'brokerProcesses/2/lock'), { recursive: true });
    const command = start();
    expect(await command.ended).toBe(1);
    expect([command.stderr, uncleanStores()]).toEqual([expect.stringContaining('cannot start: broker-a-2: '), []]);
  });

  it('gives up on children that hang, both in a scrape and in a stop', async () => {
    const command = start({ grpcProcess: true });
    const { management, processes } = await command.line('ready');
    for (const { pid } of processes.slice(1)) process.kill(pid, 'SIGSTOP');
    const { text } = await get(management, 'metrics');
    expect(text.match(/(?<=^rocketmq_broker_permission.*node_id=")[^"]+/gm)).toEqual(['broker-a']);
    expect(text).toContain('rocketmq_child_process_up{process="broker-a"} 1');
    expect(text).toMatch(/^rocketmq_child_process_up\{process="broker-a.+"\} 0$/m);
    await command.line('a child process is not responding');
    expect((await get(management, 'healthz')).status).toBe(503);
    expect(await command.signal('SIGTERM')).toBe(1);
    expect(uncleanStores()).toEqual(['brokerProcesses/2']);
  });

  it.each(['broker-a', 'grpc'])('reports no failure when Ctrl-C kills the process of %s before it can ignore signals', async (name) => {
    // Node loads this module first, and its signal reaches the whole process group.
    const preload = join(store, 'interrupt.cjs');
    writeFileSync(preload, `if (process.argv[2] === '${name}') process.kill(0, 'SIGINT');`);
    const command = start({ brokerProcesses: 1, grpcProcess: true }, { NODE_OPTIONS: `--require ${preload}` });
    expect(await command.ended).toBe(0);
    expect([command.stderr, command.lines.filter(({ level, msg }) => level !== 'info' || msg === 'ready')]).toEqual(['', []]);
  });

  it.each([1, 2])('stops cleanly when Ctrl-C has also ended the reader of its log (brokerProcesses=%d)', async (brokerProcesses) => {
    const command = start({ brokerProcesses });
    await command.line('ready');
    command.closeLog();
    expect(await command.signal('SIGINT', true)).toBe(0);
    expect([command.stderr, uncleanStores()]).toEqual(['', []]);
  });

  it('causes no warning of Node with more than ten children', async () => {
    const command = start({ brokerProcesses: 11 });
    await command.line('ready');
    expect([await command.signal('SIGTERM'), command.stderr]).toEqual([0, '']);
  });

  it('stops during the start without starting the remaining children', async () => {
    // A name server that never answers holds the start of the first broker.
    const silent = createServer((socket) => socket.resume().on('error', () => undefined));
    const port = await freeListenPort();
    await once(silent.listen(port, '127.0.0.1'), 'listening');
    const managementPort = await freeListenPort();
    const command = start({ namesrvAddr: `127.0.0.1:${port}`, managementPort });
    await once(silent, 'connection');
    const management = `http://127.0.0.1:${managementPort}`;
    expect([(await get(management, 'healthz')).status, (await get(management, 'readyz')).status]).toEqual([200, 503]);
    expect(await command.signal('SIGTERM').finally(() => silent.close())).toBe(0);
    expect(command.lines.map(({ msg }) => msg)).not.toContain('ready');
    expect([uncleanStores(), existsSync(join(store, 'brokerProcesses'))]).toEqual([[], false]);
  });
});
