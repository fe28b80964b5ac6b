import { getEventListeners, getMaxListeners, setMaxListeners } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Broker, type BrokerConfig } from 'rocketmq-core/broker';
import { ClientInstance } from 'rocketmq-core/client';
import { NameServer } from 'rocketmq-core/namesrv';
import { credentials, fill, login, secured } from './metadata-fill.js';
import { jsonRows, runLine, type RunOptions } from './terminal.js';
import { isPosix } from '../../../../libs/rocketmq-core/test/kit/conditions.js';

const root = mkdtempSync(join(tmpdir(), 'rocketmq-backup-'));
const ends: (() => Promise<void>)[] = [];
const permissionsOf = (path: string) => statSync(join(root, path)).mode & 0o777;

async function startCluster(store: string, config: Partial<BrokerConfig> = {}) {
  const nameServer = new NameServer({ config: { listenPort: 0, kvConfigPath: join(root, `${store}.kv`) } });
  await nameServer.start();
  const namesrvAddr = nameServer.address;
  const small = { mappedFileSizeCommitLog: 1 << 23, maxHashSlotNum: 100, maxIndexNum: 1000 };
  const place = { listenPort: 0, namesrvAddr, brokerName: 'broker-a', storePathRootDir: join(root, store) };
  const broker = new Broker({ config: { ...secured, ...small, ...place, ...config } });
  const client = new ClientInstance({ namesrvAddr, credentials });
  ends.push(
    () => nameServer.stop(0),
    () => broker.stop(0),
    () => client.shutdown(0),
  );
  await broker.start();
  await client.start();
  const env = { ...login, NAMESRV_ADDR: namesrvAddr };
  const expand = (line: string) => line.replaceAll('~', root);
  return {
    client,
    admin: client.admin(),
    run: (line: string, options: RunOptions = {}) => runLine(expand(line), { ...options, env: { ...env, ...options.env } }),
    rows: (line: string) => jsonRows(expand(line), { env }),
  };
}

let old: Awaited<ReturnType<typeof startCluster>>;
const asShop = { env: { ROCKETMQ_ACCESS_KEY: 'shop', ROCKETMQ_SECRET_KEY: 'sécret-of-shop' } };
const queue = { topic: 'shop', brokerName: 'broker-a', queueId: 0 };
const refusal = (code: number, text: string) => ({ code, stdout: '', stderr: expect.stringContaining(text) as unknown });

beforeAll(async () => {
  old = await startCluster('old');
  await fill(old.client, 'shop');
  await old.rows('export --to ~/export.json');
});

afterAll(async () => {
  for (const end of ends.reverse()) await end();
  rmSync(root, { recursive: true });
});

describe('backup and restore', () => {
  it('bring messages, index, tables and users to a new volume', async () => {
    const producer = old.client.producer({ group: 'large', compressMsgBodyOverHowmuch: 1 << 22 });
    await producer.start();
    // The second one crosses the portions in which a backup is checked.
    for (const text of ['x', 'y']) await producer.send({ topic: 'shop', body: Buffer.alloc(2_200_000, text) }, { queue });
    const taken = await old.run('backup --to ~/backup', { columns: 100 });
    expect(taken).toMatchObject({ code: 0, stderr: expect.stringMatching(/0\/5 MiB copied.*0\/5 MiB checked/s) });
    expect(await old.rows('checkBackup --from ~/backup')).toMatchObject([{ brokerName: 'broker-a', records: 5, offsets: 1, users: 3 }]);
    mkdirSync(join(root, 'new/lost+found'), { recursive: true });
    expect(await old.rows('restore --from ~/backup --to ~/new')).toMatchObject([{ settings: { maxIndexNum: '1000' } }]);
    const secrets = ['backup/tables/auth.json', `backup/log/${'0'.repeat(20)}`, 'new/config/auth.json', 'export.json'];
    if (isPosix) expect(secrets.map(permissionsOf)).toEqual([0o600, 0o600, 0o600, 0o600]);
    const restored = await startCluster('new');
    await restored.rows('import --from ~/export.json --only topics');
    expect(await restored.admin.metadata.export()).toEqual(await old.admin.metadata.export());
    expect(await restored.rows('queryMsgByKey -t shop -k b')).toHaveLength(1);
    expect(await old.run('restore --from ~/backup --to ~/new')).toEqual(refusal(1, 'not an empty folder'));
  });

  it('export many topics within the listener limit of its signal, above which Node warns', async () => {
    const cluster = await startCluster('many');
    await fill(cluster.client, 'shop');
    for (let at = 0; at < 12; at += 1) await cluster.rows(`updateTopic -c DefaultCluster -t topic-${at}`);
    const { signal } = new AbortController();
    // The default differs between versions of Node.
    setMaxListeners(10, signal);
    const add = signal.addEventListener.bind(signal);
    let peak = 0;
    signal.addEventListener = (...args: Parameters<typeof add>) => {
      add(...args);
      peak = Math.max(peak, getEventListeners(signal, 'abort').length);
    };
    expect(await cluster.run('export --to ~/many.json', { signal })).toMatchObject({ code: 0 });
    expect(peak).toBeLessThanOrEqual(getMaxListeners(signal));
    expect(getEventListeners(signal, 'abort')).toEqual([]);
  });

  it('refuse a user who is not a super user, whatever the policies allow', async () => {
    expect(await old.run('backup --to ~/denied', asShop)).toEqual(refusal(1, 'only a super user'));
    expect(readdirSync(join(root, 'denied'))).toEqual([]);
  });

  it.each([
    ['backup --to ~/old', 1, 'not an empty folder'],
    ['backup --to ~/export.json', 1, 'not an empty folder'],
    ['backup --to ~/unused --brokerName other', 3, 'there is no broker other'],
    ['restore --from ~/old --to ~/unused', 1, 'not the folder of a complete backup'],
    ['restore --from ~/export.json --to ~/unused', 1, 'not the folder of a complete backup'],
    ['export --to ~/export.json', 2, 'must be the path of a new file'],
    ['import --from ~/unused', 2, 'no such file'],
    ['import --from ~/backup/backup.json', 2, 'expected a metadata export'],
  ])('refuse %s', async (line, code, text) => {
    expect(await old.run(line)).toEqual(refusal(code, text));
    expect(existsSync(join(root, 'unused'))).toBe(false);
  });
});

describe('import', () => {
  const exported = () => readFileSync(join(root, 'export.json'), 'utf8');

  it('refuses a file with bytes that are not UTF-8, and names their line', async () => {
    writeFileSync(join(root, 'latin.json'), '{ "format": 1,\r\n"brokers": [{ "brokerName": "Größe" }] }', 'latin1');
    expect(await old.run('import --from ~/latin.json')).toEqual(refusal(2, 'line 2 contains invalid UTF-8'));
  });

  it('fills a broker of another name, where no group skips a message', async () => {
    const other = await startCluster('other', { brokerName: 'broker-b' });
    writeFileSync(join(root, 'windows.json'), `\uFEFF${exported().replaceAll('\n', '\r\n')}`, 'utf16le');
    const empty = await other.admin.metadata.export();
    const planned = await other.rows('import --from ~/windows.json --dryRun');
    expect(await other.admin.metadata.export()).toEqual(empty);
    expect(await other.rows('import --from ~/windows.json')).toEqual(planned);
    expect(planned).toContainEqual(expect.objectContaining({ table: 'offsets', adjusted: 1 }));
    const [source] = (await old.admin.metadata.export()).brokers;
    expect(await other.admin.metadata.export()).toEqual({
      format: 1,
      brokers: [{ ...source, brokerName: 'broker-b', offsets: [{ group: 'shop', topic: 'shop', queueId: 0, offset: 0 }] }],
      orderConf: new Map([['shop', 'broker-b:2']]),
    });
    for (const body of ['x', 'y', 'z']) await other.rows(`sendMessage -t shop -p ${body} -b broker-b -i 0`);
    expect(await other.rows('import --from ~/export.json --only offsets --overwrite')).toMatchObject([{ kept: 1 }]);
    await other.rows('import --from ~/export.json --only offsets --overwrite --forceOffsets');
    expect(await other.admin.offsets.consumerOffset('shop', { ...queue, brokerName: 'broker-b' })).toBe(2);
  });

  it('changes what exists only with --overwrite', async () => {
    const { metadata, topics, groups, offsets } = old.admin;
    const before = await metadata.export();
    await topics.createOrUpdate({ topic: 'shop', readQueueNums: 2, writeQueueNums: 2, attributes: new Map([['+message.type', 'NORMAL']]) });
    await groups.createOrUpdate({ groupName: 'shop', retryMaxTimes: 9 });
    await offsets.commit('shop', queue, 3);
    const changed = await metadata.export();
    expect((await old.run('import --from ~/export.json')).stderr.match(/kept/g)).toHaveLength(3);
    expect(await metadata.export()).toEqual(changed);
    await old.rows('import --from ~/export.json --overwrite');
    expect(await metadata.export()).toEqual(before);
  });

  it('goes on after refused rows, and neither hides messages nor locks the administrator out', async () => {
    const topics = [
      { topicName: 'compacted', attributes: { 'cleanup.policy': 'COMPACTION' } },
      { topicName: 'shop', readQueueNums: 1 },
    ];
    const users = [{ username: 'admin', password: 'another' }, { username: 'no-password' }];
    writeFileSync(join(root, 'edited.json'), JSON.stringify({ format: 1, brokers: [{ topics, users }] }));
    const { code, stdout } = await old.run('import --from ~/edited.json --overwrite --json');
    expect([code, JSON.parse(stdout)]).toMatchObject([1, ['topics', 'users'].map((table) => ({ table, failed: 1, kept: 1 }))]);
  });

  it('sends no row of a file with mistakes', async () => {
    writeFileSync(join(root, 'typos.json'), JSON.stringify([{ topicName: 'valid' }, { topicName: 'a b', prem: 6 }]));
    for (const flag of ['', ' --dryRun']) expect(await old.run(`import --from ~/typos.json${flag}`)).toEqual(refusal(2, '2 errors'));
    expect(await old.admin.topics.route('valid')).toBeUndefined();
  });

  it('reads the tables of a store, without the topics of its broker and cluster', async () => {
    const other = await startCluster('tables', { brokerName: 'broker-b', brokerClusterName: 'Other' });
    for (const table of ['topics', 'subscriptionGroup', 'messageRequestMode', 'auth'])
      await other.rows(`import --from ~/old/config/${table}.json`);
    const [source] = (await old.admin.metadata.export()).brokers;
    expect((await other.admin.metadata.export()).brokers).toEqual([{ ...source, brokerName: 'broker-b', offsets: [] }]);
  });

  it('names the place of a mistake without quoting the file', async () => {
    writeFileSync(join(root, 'cut.json'), exported().replace('"secret-of-admin"', 'secret-of-admin'));
    expect(await old.run('import --from ~/cut.json')).toMatchObject({
      code: 2,
      stderr: expect.stringMatching(/line \d+, column \d+: invalid JSON\n$/),
    });
  });

  it('has a warning from the export when passwords are missing', async () => {
    expect(await old.run('export --to ~/public.json', asShop)).toMatchObject({
      code: 0,
      stderr: expect.stringContaining('did not return user passwords'),
    });
    expect(JSON.stringify(JSON.parse(readFileSync(join(root, 'public.json'), 'utf8')))).not.toContain('cret-of');
  });
});
