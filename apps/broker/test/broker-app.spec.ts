import { mkdir, mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ClientInstance } from 'rocketmq-core/client';
import { NameServer } from 'rocketmq-core/namesrv';
import { eventually, freeListenPort, MemoryFileSystem, ScriptedProcess } from 'rocketmq-core/internal/testing';
import { runBroker } from '../src/broker-app.js';
import type { BrokerRuntime } from 'rocketmq-server/internal/broker';
import { apacheMetrics } from './apache-metrics.js';

describe('rocketmq-broker', () => {
  let folder = '';
  const running: { process: ScriptedProcess; end: Promise<number> }[] = [];
  beforeEach(async () => {
    folder = await mkdtemp(join(tmpdir(), 'rocketmq-broker-'));
  });
  afterEach(async () => {
    for (const { process, end } of running.splice(0)) {
      process.signals.emit('SIGTERM');
      await end;
    }
    await rm(folder, { recursive: true });
  });

  const flags = (more: Record<string, string> = {}) =>
    Object.entries({
      listenPort: '0',
      managementPort: '0',
      storePathRootDir: join(folder, 'store'),
      mappedFileSizeCommitLog: '1048576',
      ...more,
    }).flatMap(([key, value]) => [`--${key}`, value]);
  function start(argv: readonly string[], runtime?: BrokerRuntime, env: Record<string, string> = {}) {
    const process = new ScriptedProcess();
    const end = runBroker(process.door(argv, env), runtime);
    running.push({ process, end });
    return { process, end };
  }
  const ask = async (management: unknown, path: string) => {
    const response = await fetch(`${String(management)}/${path}`);
    return { status: response.status, body: await response.json() };
  };

  it.each(['--enable-proxy', '-pc rmq-proxy.json'])('answers %s with the setting of its own gateway', async (line) => {
    const { process, end } = start([...flags(), ...line.split(' ')]);
    expect(await end).not.toBe(0);
    expect(process.stderr).toContain('--grpcServerPort');
  });

  it.each([
    ['autoCreateTopicEnable=true', "unexpected argument 'autoCreateTopicEnable'. To set it, write --autoCreateTopicEnable=<value>"],
    ['broker.conf', "unexpected argument 'broker.conf'. Pass a setting as --name=value, and a configuration file with -c"],
  ])('refuses the argument %s and shows how to pass it', async (word, message) => {
    const { process, end } = start([...flags(), word]);
    expect([await end, process.stderr]).toEqual([64, `error: ${message}\n`]);
  });

  it('warns if it has no name server, and if it advertises an address on which it does not listen', async () => {
    const { process } = start(flags({ brokerIP1: '127.0.0.2' }));
    await process.line('ready');
    expect(process.stdout).toContain('no name server is configured');
    expect(process.stdout).toMatch(/advertises 127\.0\.0\.2:\d+ but listens only on 127\.0\.0\.1/);
  });

  it('starts without TLS options of Java whose files are missing, unless they demand TLS', async () => {
    const JAVA_OPT = `-Xmx1g -Dtls.server.certPath=${folder}/mq.pem -Dtls.server.keyPath=${folder}/mq.key`;
    const enforcing = start(flags(), undefined, { JAVA_OPT, JAVA_OPT_EXT: '-Dtls.server.mode=enforcing' });
    expect(await enforcing.end).toBe(1);
    expect(enforcing.process.stderr).toContain('mq.pem does not exist');
    const { process } = start(flags(), undefined, { JAVA_OPT });
    await process.line('ready');
    expect(process.stdout).toContain('does not exist. These options are ignored: -Dtls.server.certPath in JAVA_OPT');
  });

  it('serves from start to SIGTERM and leaves a cleanly closed store', async () => {
    const { process, end } = start(flags({ brokerName: 'b1', brokerClusterName: 'c1' }));
    const ready = await process.line('ready');
    expect(ready).toMatchObject({ level: 'info', brokerName: 'b1', cluster: 'c1', address: expect.stringMatching(/^127\.0\.0\.1:\d+$/) });
    expect(await ask(ready.management, 'healthz')).toEqual({ status: 200, body: { status: 'up' } });
    expect(await ask(ready.management, 'readyz')).toEqual({ status: 200, body: { status: 'up' } });
    process.signals.emit('SIGTERM');
    expect(await end).toBe(0);
    expect(process.lines.at(-1)?.msg).toBe('stopped');
    expect(process.stderr).toBe('');
    expect(await readdir(join(folder, 'store'))).not.toContain('abort');
  });

  it('is alive without a controller, and ready at the same address once it has a role', async () => {
    const controllerAddr = `127.0.0.1:${await freeListenPort()}`;
    const { process, end } = start(flags({ enableControllerMode: 'true', controllerAddr, minInSyncReplicas: '1' }));
    const { management, address } = await process.line('ready');
    expect([(await ask(management, 'healthz')).status, (await ask(management, 'readyz')).status]).toEqual([200, 503]);
    const controller = { controllerDLegerPeers: `n0-${controllerAddr}`, controllerDLegerSelfId: 'n0', controllerStorePath: folder };
    const nameServer = new NameServer({ config: { listenPort: 0, enableControllerInNamesrv: true, ...controller } });
    await nameServer.start();
    expect(await process.line('role assigned')).toMatchObject({ role: 'master', master: address });
    const ready = await eventually(
      'ready',
      () => ask(management, 'readyz'),
      ({ status }) => status === 200,
    );
    expect(ready.body).toMatchObject({ replication: { role: 'master' } });
    process.signals.emit('SIGTERM');
    expect(await end).toBe(0);
    await nameServer.stop(0);
  });

  it('is ready when a name server knows it', async () => {
    const port = await freeListenPort();
    const { process } = start([...flags(), '-n', `127.0.0.1:${port}`]);
    const { management } = await process.line('ready');
    expect(await ask(management, 'readyz')).toEqual({
      status: 503,
      body: { status: 'down', reason: 'no name server has accepted the registration' },
    });
    expect((await ask(management, 'healthz')).status).toBe(200);

    const nameServer = new NameServer({ config: { listenPort: port } });
    await nameServer.start();
    await process.line('registered');
    expect(await ask(management, 'readyz')).toEqual({ status: 200, body: { status: 'up' } });
    await stopAll();
    await nameServer.stop(0);
  });

  it('shows the metrics of Apache’s broker', async () => {
    const nameServer = new NameServer({ config: { listenPort: 0 } });
    await nameServer.start();
    const { process } = start([...flags({ brokerName: 'b1', brokerClusterName: 'c1' }), '-n', nameServer.address]);
    const { management, address } = await process.line('ready');
    const client = new ClientInstance({ namesrvAddr: nameServer.address });
    await client.start();
    const producer = client.producer({ group: 'senders' });
    await producer.start();
    for (let i = 0; i < 3; i += 1) await producer.send({ topic: 'T', body: Buffer.from('hello') });

    const response = await fetch(`${String(management)}/metrics`);
    expect(response.headers.get('content-type')).toMatch(/^text\/plain; version=0\.0\.4/);
    const text = await response.text();
    const common = 'cluster="c1",node_type="broker",node_id="b1"';
    expect(text).toContain(`rocketmq_messages_in_total{${common},topic="T",message_type="normal",is_system="false"} 3\n`);
    // Whole records: no other message was stored.
    const stored = (await client.admin().cluster.runtimeInfo(String(address))).get('putMessageSizeTotal');
    expect(text).toContain(`rocketmq_throughput_in_total{${common},topic="T",message_type="normal",is_system="false"} ${stored}\n`);
    expect(text).toContain(`rocketmq_broker_permission{${common}} 6\n`);
    expect(text).toMatch(/rocketmq_producer_connections\{.*,language="node_js".*\} 1\n/i);
    await client.shutdown(1000);
    await stopAll();
    await nameServer.stop(0);

    const ofStore = apacheMetrics.get('rocketmq_storage_size_bytes');
    const ofThread = { type: 'counter', labels: ['cluster', 'node_id', 'node_type'] };
    const expected = new Map([
      ...apacheMetrics,
      ['rocketmq_storage_commit_log_disk_ratio', ofStore],
      ['rocketmq_storage_writable', ofStore],
      ['rocketmq_storage_suspect', ofStore],
      ['rocketmq_abandoned_transactions_total', apacheMetrics.get('rocketmq_rollback_messages_total')],
      ['rocketmq_kept_backlog_messages', { type: 'gauge', labels: ['cluster', 'node_id', 'node_type'] }],
      ['rocketmq_expired_backlog_messages', { type: 'gauge', labels: ['cluster', 'node_id', 'node_type'] }],
      ['rocketmq_expired_unsubscribed_messages', { type: 'gauge', labels: ['cluster', 'node_id', 'node_type'] }],
      ['rocketmq_large_pending_bytes', { type: 'gauge', labels: ['cluster', 'node_id', 'node_type'] }],
      ['rocketmq_undecided_transactions', { type: 'gauge', labels: ['cluster', 'node_id', 'node_type'] }],
      ['rocketmq_thread_pauses_total', ofThread],
      ['rocketmq_thread_pause_seconds_total', ofThread],
      ['rocketmq_log_lost_lines_total', { type: 'counter', labels: [] }],
    ]);
    const shown = [...text.matchAll(/^# TYPE (\S+) (\S+)$/gm)].map(([, name = '', type]) => ({ name, type }));
    expect(shown.length).toBeGreaterThan(12);
    for (const { name, type } of shown) expect({ name, type }).toEqual({ name, type: expected.get(name)?.type });
    for (const [, name = '', labels = ''] of text.matchAll(/^(rocketmq_\w+)\{(.*)\} /gm)) {
      const names = [...labels.matchAll(/(\w+)="/g)].map(([, label]) => label).sort();
      expect({ name, names }).toEqual({ name, names: expected.get(name)?.labels });
    }
  });

  it('ends with 74 when the last flush of a shutdown fails', async () => {
    const files = new MemoryFileSystem();
    const { process, end } = start(flags({ storePathRootDir: '/store' }), { files });
    await process.line('ready');
    files.fault = ({ kind, path }) => (kind === 'sync' && path.includes('commitlog') ? 'EIO' : undefined);
    process.signals.emit('SIGTERM');
    expect(await end).toBe(74);
    expect(process.stderr).toContain('EIO');
  });

  it('ends with 74 when the disk fails', async () => {
    const files = new MemoryFileSystem();
    const nameServer = new NameServer({ config: { listenPort: 0 } });
    await nameServer.start();
    const { process, end } = start([...flags({ flushDiskType: 'SYNC_FLUSH', storePathRootDir: '/store' }), '-n', nameServer.address], {
      files,
    });
    await process.line('ready');
    // The client may report that it has lost the broker.
    const client = new ClientInstance({ namesrvAddr: nameServer.address, logger: { log: () => undefined } });
    await client.start();
    const producer = client.producer({ group: 'senders', retryTimesWhenSendFailed: 0 });
    await producer.start();

    files.fault = ({ kind, path }) => (kind === 'sync' && path.includes('commitlog') ? 'EIO' : undefined);
    await expect(producer.send({ topic: 'T', body: Buffer.from('hello') })).rejects.toThrow(/the store has failed: .*EIO/);
    expect(await end).toBe(74);
    expect(process.stderr).toMatch(/^rocketmq-broker: .*EIO.*\n$/);
    await client.shutdown(0);
    await nameServer.stop(0);
  });

  it('reads Apache’s keys: flags before the environment before the file', async () => {
    const file = join(folder, 'broker.conf');
    await writeFile(
      file,
      'brokerClusterName = DefaultCluster\nbrokerName = broker-x\nbrokerId = 0\ndeleteWhen = 04\nfileReservedTime = 48\nbrokerRole = ASYNC_MASTER\nflushDiskType = SYNC_FLUSH\nlistenPort=1\ntls.server.keyPassword = secret\n',
    );
    const process = new ScriptedProcess();
    const argv = ['-c', file, '-p', '-n', '10.0.0.1:9876;10.0.0.2:9876', '--maxMessageSize', '1000', '--tls.server.mode', 'enforcing'];
    expect(
      await runBroker(process.door(argv, { ROCKETMQ_LISTEN_PORT: '2', ROCKETMQ_MAX_MESSAGE_SIZE: '2000', ROCKETMQ_TLS_ENABLE: 'true' })),
    ).toBe(0);
    const printed = new Map(
      process.stdout
        .trimEnd()
        .split('\n')
        .map((line) => line.split('=', 2) as [string, string]),
    );
    expect(Object.fromEntries(printed)).toMatchObject({
      brokerName: 'broker-x',
      flushDiskType: 'SYNC_FLUSH',
      listenPort: '2',
      maxMessageSize: '1000',
      namesrvAddr: '10.0.0.1\\:9876;10.0.0.2\\:9876',
      managementPort: '10915',
      bindAddress: '127.0.0.1',
      allowAnonymous: 'false',
      'tls.server.mode': 'enforcing',
      'tls.server.keyPassword': '******',
      'tls.enable': 'true',
    });
  });

  it('has the ports of Apache when nothing is set', async () => {
    const process = new ScriptedProcess();
    expect(await runBroker(process.door(['-p']))).toBe(0);
    expect(process.stdout).toMatch(/^listenPort=10911$/m);
    expect(process.stdout).toMatch(/^bindAddress=127\.0\.0\.1$/m);
  });

  it('refuses what it cannot run with: one message, no start', async () => {
    const refused = async (argv: readonly string[]) => {
      const process = new ScriptedProcess();
      const code = await runBroker(process.door(argv));
      expect(process.lines.filter(({ msg }) => msg === 'ready')).toEqual([]);
      return `${code} ${process.stderr}`;
    };
    expect(await refused(flags({ flushDiskType: 'NEVER', brokerId: 'x' }))).toMatch(/^64 .*\n.*flushDiskType=NEVER.*\n.*brokerId=x/);
    expect(await refused(['-c', join(folder, 'missing.conf')])).toMatch(/^64 .*missing\.conf/);
    expect(await refused(flags({ managementAddress: '0.0.0.0' }))).toMatch(/^64 .*managementAddress=0\.0\.0\.0.*allowAnonymous=true\n$/);
    expect(await refused(flags({ bindAddress: '0.0.0.0' }))).toMatch(/^1 .*bindAddress=0\.0\.0\.0[^]*allowAnonymous=true\n$/);
    expect(await refused(flags({ 'tls.server.mode': 'enforcing' }))).toMatch(/^1 .*requires a certificate: set tls\.server\.certPath.*\n$/);
    expect(await refused(flags({ brokerIP1: '10.0.7' }))).toMatch(
      /^1 rocketmq-broker cannot start: brokerIP1=10\.0\.7 is neither an IP address nor a host name\n$/,
    );
  });

  it('refuses settings of Apache that would promise protection or data, until they exist', async () => {
    const file = join(folder, 'broker.conf');
    await writeFile(file, 'aclEnable=true\nstoreType=defaultRocksDB\nstorePathCommitLog=/a,/b\n');
    const process = new ScriptedProcess();
    expect(await runBroker(process.door([...flags(), '-c', file]))).toBe(64);
    expect(process.stderr).toMatch(
      /storePathCommitLog=\/a,\/b is invalid.*\n.*aclEnable=true is not allowed.*\n.*storeType=defaultRocksDB is not allowed/,
    );
    expect(await readdir(folder)).toEqual(['broker.conf']);
  });

  it('takes the accounts of RocketMQ 4.x over as users', async () => {
    await mkdir(join(folder, 'conf'));
    const accounts = (secretKey: string) => `accounts:\n- accessKey: boss\n  secretKey: ${secretKey}\n  admin: true\n`;
    await writeFile(join(folder, 'conf/plain_acl.yml'), accounts('12345678'));
    const settings = flags({ authenticationEnabled: 'true', migrateAuthFromV1Enabled: 'true', rocketmqHome: folder });
    const usersFor = async (address: unknown) => {
      const credentials = { accessKey: 'boss', secretKey: '12345678' };
      const client = new ClientInstance({ namesrvAddr: '127.0.0.1:1', credentials });
      const users = await client.admin().users.list(String(address));
      await client.shutdown(0);
      return users;
    };
    const boss = { username: 'boss', password: '12345678', userType: 'Super', userStatus: 'enable' };
    const first = start(settings);
    expect(await usersFor((await first.process.line('ready')).address)).toEqual([boss]);
    await stopAll();
    await writeFile(join(folder, 'conf/plain_acl.yml'), accounts('changed-later'));
    const second = start(settings);
    expect(await usersFor((await second.process.line('ready')).address)).toEqual([boss]);
    await stopAll();
    await writeFile(join(folder, 'conf/plain_acl.yml'), accounts('12345678').replace('admin', 'amdin'));
    const third = start(settings);
    expect(await third.end).toBe(1);
    expect(third.process.stderr).toMatch(/^rocketmq-broker cannot start: .*plain_acl\.yml line 4: unknown key/);
    const fourth = start(flags({ migrateAuthFromV1Enabled: 'true' }));
    expect(await fourth.end).toBe(1);
    expect(fourth.process.stderr).toMatch(/requires rocketmqHome/);
  });

  it.each(['brokerIP1', 'bindAddress'])('registers the host name in %s', async (key) => {
    const { process } = start(flags({ [key]: 'localhost' }));
    expect((await process.line('ready')).address).toMatch(/^localhost:\d+$/);
  });

  it('ends with 1 when another broker has the store or a port is taken', async () => {
    const first = start(flags());
    const { address, management } = await first.process.line('ready');
    const second = start(flags());
    expect(await second.end).toBe(1);
    expect(second.process.stderr).toMatch(/^rocketmq-broker cannot start: .*store.*\n$/);
    const third = start(flags({ storePathRootDir: join(folder, 'other'), listenPort: String(address).split(':')[1] ?? '' }));
    expect(await third.end).toBe(1);
    expect(third.process.stderr).toMatch(/^rocketmq-broker cannot start: .*EADDRINUSE.*\n$/);
    const { port } = new URL(String(management));
    const fourth = start(flags({ storePathRootDir: join(folder, 'other'), managementPort: port }));
    expect(await fourth.end).toBe(1);
    expect(fourth.process.stderr).toMatch(
      new RegExp(
        `^rocketmq-broker cannot start: failed to open managementPort=${port}: .*EADDRINUSE.* Set managementPort to a different port.*\n$`,
      ),
    );
  });

  async function stopAll(): Promise<void> {
    for (const { process, end } of running) {
      process.signals.emit('SIGTERM');
      await end;
    }
  }
});
