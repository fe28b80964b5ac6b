import { Broker, type BrokerConfig } from '../../src/broker/index.js';
import { NameServer } from '../../src/namesrv/index.js';
import { decodeClusterInfo, GetBrokerClusterInfo } from '../../src/protocol/index.js';
import { RemotingClient } from '../../src/remoting/index.js';
import { type Logger, silentLogger } from '../../src/runtime/index.js';
import { MemoryFileSystem } from '../../testing/memory-file-system.js';
import { MemoryNetwork } from '../../testing/memory-network.js';
import { Scheduler, SimulatedProcess } from '../../testing/scheduler.js';
import { SeededRandom } from '../../testing/seeded-random.js';
import { disposableStore } from '../../testing/store-fixtures.js';

export const [A, B, NS1, NS2, CLIENT] = ['10.0.0.1', '10.0.0.2', '10.0.1.1', '10.0.1.2', '10.0.2.1'] as const;
export const NAME_SERVERS = [`${NS1}:9876`, `${NS2}:9876`];
export const limits = { timeoutMs: 10_000 };
export const refusedFor = (host: string) => ({
  status: 'down',
  reason: expect.stringContaining(`brokerName=b is already used by ${host}:10911`) as unknown,
});

export let scheduler: Scheduler;
export let network: MemoryNetwork;
export let client: RemotingClient;
export let nameServerWarnings: string[];
export let restartNameServer: () => Promise<unknown>;
export let restartNameServers: () => Promise<unknown>;

export function processOn(host: string, files = new MemoryFileSystem()) {
  const clock = new SimulatedProcess(scheduler);
  files.latency = () => new Promise((resolve) => clock.after(0, resolve));
  return { clock, files, random: network.random, logger: silentLogger, network: network.attach(host, clock) };
}

async function startNameServer(host: string): Promise<SimulatedProcess> {
  const logger: Logger = { log: (level, text) => void (level === 'warn' && nameServerWarnings.push(text)) };
  const runtime = { ...processOn(host), logger };
  await scheduler.until(new NameServer({ ...runtime, config: { bindAddress: host, listenPort: 9876, allowAnonymous: true } }).start());
  return runtime.clock;
}

export function newBroker(host: string, more: Partial<BrokerConfig> = {}, files?: MemoryFileSystem) {
  const warnings: string[] = [];
  const logger: Logger = { log: (level, text) => void ((level === 'warn' || level === 'error') && warnings.push(text)) };
  const runtime = { ...processOn(host, files), logger };
  const small = {
    ...disposableStore,
    mappedFileSizeCommitLog: 65_536,
    maxHashSlotNum: 16,
    maxIndexNum: 64,
    timerWheelEnable: false,
    scrubBytesPerSecond: 0,
  };
  const place = { bindAddress: host, allowAnonymous: true, brokerName: 'b', storePathRootDir: '/store' };
  return {
    ...runtime,
    warnings,
    broker: new Broker({ ...runtime, config: { ...small, ...place, namesrvAddr: NAME_SERVERS.join(';'), ...more } }),
  };
}

export async function startBroker(host: string, more?: Partial<BrokerConfig>, files?: MemoryFileSystem) {
  const started = newBroker(host, more, files);
  await scheduler.until(started.broker.start());
  return started;
}

/** The host of the master at each name server. */
export async function masters(): Promise<(string | undefined)[]> {
  const answers = await scheduler.until(
    Promise.all(NAME_SERVERS.map((address) => client.invoke(address, GetBrokerClusterInfo, {}, limits))),
  );
  return answers.map(({ body }) => decodeClusterInfo(body).brokerAddrTable.get('b')?.brokerAddrs.get(0)?.split(':')[0]);
}

/** Starts two name servers on a new simulated network. */
export async function startNameServers(): Promise<void> {
  scheduler = new Scheduler();
  nameServerWarnings = [];
  network = new MemoryNetwork(scheduler, new SeededRandom(1));
  client = new RemotingClient(processOn(CLIENT));
  const running = { [NS1]: await startNameServer(NS1), [NS2]: await startNameServer(NS2) };
  const restart = async (...hosts: (keyof typeof running)[]) => {
    for (const host of hosts) network.kill(host, running[host]);
    await scheduler.advance(10);
    for (const host of hosts) running[host] = await startNameServer(host);
  };
  restartNameServer = () => restart(NS2);
  restartNameServers = () => restart(NS1, NS2);
}
