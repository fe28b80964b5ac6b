import { execFileSync } from 'node:child_process';
import { Broker, type BrokerConfig } from 'rocketmq-core/broker';
import { ClientInstance } from 'rocketmq-core/client';
import { retryTopic } from 'rocketmq-core/internal/protocol';
import { NameServer } from 'rocketmq-core/namesrv';
import { eventually, freeListenPort, MemoryFileSystem } from 'rocketmq-core/internal/testing';
import stringWidth from 'string-width';
import { TestAuthority } from '../../../../libs/rocketmq-core/testing/certificates.js';
import { jsonRows, runLine, type RunOptions } from './terminal.js';
import { itWith } from '../../../../libs/rocketmq-core/test/kit/conditions.js';

const nameServer = new NameServer({ config: { listenPort: 0 } });
const brokers: Broker[] = [];
let client: ClientInstance;

const inCluster = (options: RunOptions = {}) => ({ ...options, env: { NAMESRV_ADDR: nameServer.address, ...options.env } });
const run = (line: string, options?: RunOptions) => runLine(line, inCluster(options));
const rows = (line: string, options?: RunOptions) => jsonRows(line, inCluster(options));
const column = async (line: string, name: string) => (await rows(line)).map((row) => row[name]);

async function startBroker(config: Partial<BrokerConfig>): Promise<Broker> {
  const common = { listenPort: 0, namesrvAddr: nameServer.address, storePathRootDir: '/store', mappedFileSizeCommitLog: 1 << 23 };
  const broker = new Broker({ config: { ...common, ...config }, files: new MemoryFileSystem() });
  brokers.push(broker);
  await broker.start();
  return broker;
}

async function createTopic(topic: string, clusters = ['east']): Promise<void> {
  for (const cluster of clusters) await rows(`updateTopic -c ${cluster} -t ${topic} -r 1 -w 1`);
  await eventually(
    'the route',
    () => client.admin().topics.brokersOf(topic),
    ({ length }) => length === clusters.length,
  );
}

beforeAll(async () => {
  await nameServer.start();
  await startBroker({ brokerName: 'a', brokerClusterName: 'east' });
  await startBroker({ brokerName: 'b', brokerClusterName: 'west' });
  client = new ClientInstance({ namesrvAddr: nameServer.address });
  await client.start();
  await createTopic('orders', ['east', 'west']);
  const producer = client.producer({ group: 'shop' });
  await producer.start();
  for (let i = 0; i < 100; i++)
    await producer.send({ topic: 'orders', body: String(i) }, { queue: { topic: 'orders', brokerName: i < 70 ? 'a' : 'b', queueId: 0 } });
});

afterAll(async () => {
  await client.shutdown(0);
  for (const broker of brokers) await broker.stop(0);
  await nameServer.stop(0);
});

describe('the command line', () => {
  it('names the remedy for dead letters that are closed for reading', async () => {
    await rows('updateTopic -c east -t %DLQ%closed -r 1 -w 1 -p 2');
    await rows('send %DLQ%closed letter');
    await eventually(async () => (await run('dlq show closed')).stderr.includes('updateTopicPerm -t %DLQ%closed -p 6'));
    await rows('topic delete %DLQ%closed -c east --force');
  });

  it('takes commands in any case, and connection options before them', async () => {
    const env = { NAMESRV_ADDR: `127.0.0.1:${await freeListenPort()}` };
    expect(await run(`-n ${nameServer.address} TOPICclusterLIST -t orders`, { env })).toEqual({
      code: 0,
      stdout: 'east\nwest\n',
      stderr: '',
    });
    expect(await run('topicList', { env })).toEqual({ code: 1, stdout: '', stderr: expect.stringContaining(env.NAMESRV_ADDR) });
    expect(await run('help updatetopic')).toMatchObject({ code: 0, stdout: expect.stringContaining('--readQueueNums') });
  });

  it('dials the addresses of --addressMap, which overrides its variable and may be repeated', async () => {
    const advertised = nameServer.address.replace('127.0.0.1', '127.0.0.9');
    const pair = `${advertised}=${nameServer.address}`;
    const env = { NAMESRV_ADDR: advertised, ROCKETMQ_ADDRESS_MAP: 'invalid' };
    expect(await run(`topicList --addressMap ${pair} --addressMap a:1=b:1`, { env })).toMatchObject({ code: 0 });
    expect(await run('topicList', { env: { ...env, ROCKETMQ_ADDRESS_MAP: `a:1=b:1, ${pair}` } })).toMatchObject({ code: 0 });
    expect((await run('topicList', { env })).stderr).toContain('expected host:port=host:port');
  });

  it.each([
    ['topicLst', 2, 'did you mean topicList?'],
    ['exportmetrics', 2, "use Apache's mqadmin"],
    ['exportMetadata', 2, 'rocketmq export'],
    ['broker add c', 3, 'no broker c'],
    ['broker remove a', 2, 'no broker other than a'],
    ['broker', 2, 'rocketmq-broker'],
    ['namesrv', 2, 'run: rocketmq dev'],
    ['start', 2, 'run: rocketmq dev'],
    ['--json dev', 2, 'dev must be the first argument'],
    ['printMsg -t orders -l parent', 2, 'light message queues'],
    ['topicStatus', 2, '--topic'],
    ['topicList --accessKey ann', 2, 'ROCKETMQ_SECRET_KEY'],
    ['updateTopic -t orders', 2, 'specify a broker with -b or a cluster with -c'],
    ['updateTopic -t a/b -c east', 2, 'a/b'],
    ['updateTopic -t orders -c east -r 0', 2, 'from 1 to 65535'],
    ['updateTopic -t orders -c east -a type', 2, '+name=value'],
    ['updateSubGroup -g billing -c east -s ture', 2, 'true, false'],
    ['updateSubGroup -g billing -c east -p {', 2, 'a policy such as'],
    ['deleteAcl -c east -s User:ann -r ', 2, 'non-empty'],
    ['resetOffsetByTime -g billing -t orders -s 0 -q 0', 2, 'both -b and -q'],
    ['printMsg -t orders -b 2 -e 1', 2, 'later than'],
    ['deleteTopic -t orders -c north', 3, 'specify one of: east, west'],
    ['topicStatus -t missing', 3, 'topic missing does not exist'],
    ['skipAccumulatedMessage -g billing -t missing', 3, 'topic missing does not exist'],
    ['skipAccumulatedMessage -g billing -t orders -f false', 2, 'never skip a message: remove the option'],
    ['skipAccumulatedMessage -g missing -t orders', 3, 'consumer group missing does not exist'],
    ['consumerProgress -g missing', 3, 'consumer group missing does not exist'],
    ['consumerProgress -g missing -t orders', 3, 'consumer group missing does not exist'],
    ['cloneGroupOffset -s missing -d billing -t orders', 3, 'consumer group missing does not exist'],
    ['resendDeadLetter -g missing', 3, 'consumer group missing does not exist'],
    ['dismissDeadLetter -g billing', 2, 'or use --all'],
    ['consumerConnection -g missing', 3, 'has no online consumers'],
    ['sendMessage -t orders -p x -b a -i 5', 3, 'no queue 5 on a'],
    ['queryMsgByOffset -t orders -b a -i 0 -o 70', 3, 'offsets 0 to 69'],
    ['queryMsgByKey -t orders -k \u001b[2J', 3, 'key \\u001b[2J'],
  ])('%j ends with %d', async (line, code, text) => {
    expect(await run(line)).toEqual({ code, stdout: '', stderr: expect.stringContaining(text) });
  });

  itWith('bash').each([
    ['topicS', 'topicStatus'],
    ['updateTopic --re', '--readQueueNums'],
    ['createAcl -d D', 'Deny'],
    ['dlq di', 'dismiss'],
    ['send --pr', '--property'],
    ['completion f', 'fish'],
    ['dev --te', '--temporary'],
  ])('bash completes "%s"', async (typed, word) => {
    const call = `COMP_WORDS=(rocketmq ${typed}); COMP_CWORD=${typed.split(' ').length}; _rocketmq; echo "\${COMPREPLY[*]}"`;
    expect(execFileSync('bash', ['--norc'], { input: (await run('completion bash')).stdout + call, encoding: 'utf8' })).toBe(`${word}\n`);
  });
});

describe('the output', () => {
  it('fits the terminal, with progress only there', async () => {
    const terminal = await run('clusterList', { columns: 80 });
    expect(terminal.stdout.split('\n').filter((line) => stringWidth(line) > 80)).toEqual([]);
    expect(terminal.stdout).toMatch(/^CLUSTER /);
    expect(terminal.stderr).toContain('0/2 brokers');
    expect(await run('clusterList')).toEqual({ code: 0, stdout: expect.stringMatching(/^CLUSTER .*\neast .*\nwest .*\n$/), stderr: '' });
  });

  it('escapes control characters and keeps every byte of a body', async () => {
    const text = '\u001b[31m订单\u009b\r\n';
    await createTopic('bodies');
    for (const stdin of [text, Buffer.from('b6a9b5a5', 'hex')]) await rows('sendMessage -t bodies -c \u001b[1m -p -', { stdin });
    const printed = await eventually(
      'both',
      () => rows('printMsg -t bodies'),
      ({ length }) => length === 2,
    );
    expect(printed).toMatchObject([{ body: text }, { bodyBase64: 'tqm1pQ==' }]);
    expect((await run('printMsg -t bodies', { columns: 80 })).stdout.replaceAll('\n', '')).not.toMatch(/\p{Cc}/u);
    expect(await column('queryMsgByOffset -t bodies -b a -i 0 -o 1 -f GBK', 'body')).toEqual(['订单']);
  });

  it.each([
    ['EPIPE', 0, ''],
    ['ENOSPC', 1, 'rocketmq: ENOSPC\n'],
  ])('stops at %s with %d', async (cause, code, stderr) => {
    const onOutput = () => Object.assign(new Error(cause), { code: cause });
    expect(await run('printMsg -t orders', { onOutput })).toMatchObject({ code, stderr });
  });

  it.each(['printMsg -t orders', 'clusterList -i 3600'])('of %s stops at Ctrl-C', async (line) => {
    const interrupt = new AbortController();
    const result = await run(`${line} --json`, { signal: interrupt.signal, onOutput: () => interrupt.abort() });
    expect(result).toEqual({ code: 130, stdout: expect.stringMatching(/^.+\n$/), stderr: '' });
  });
});

it('scans across batches and brokers, and exactly within a period', async () => {
  const all = await rows('printMsg -t orders');
  expect(all.map(({ body }) => Number(body))).toEqual([...Array(100).keys()]);
  expect(await rows('consumeMessage -t orders -c 75')).toEqual(all.slice(0, 75));
  const [begin, end] = [String(all[20]?.storeTime), String(all[80]?.storeTime)];
  const inPeriod = all.filter(({ storeTime }) => String(storeTime) >= begin && String(storeTime) <= end);
  expect(await rows(`printMsg -t orders -b ${begin} -e ${end}`)).toEqual(inPeriod);
});

it('resets only the chosen queues, and none in a dry run', async () => {
  for (const cluster of ['east', 'west']) await rows(`updateSubGroup -g audit -c ${cluster}`);
  const skip = 'skipAccumulatedMessage -g audit -t orders';
  expect(await column(`${skip} --dryRun`, 'plannedOffset')).toEqual([70, 30]);
  expect(await rows(`${skip} -c west`)).toEqual([{ brokerName: 'b', queueId: 0, offset: 30, previousOffset: 0 }]);
  expect(await column('consumerProgress -g audit -t orders', 'lag')).toEqual([70]);
  await rows(`resetOffsetByTime -g audit -t orders -b ${brokers[1]?.address} -q 0 -o 0`);
  expect(await column('consumerProgress -g audit -t orders', 'lag')).toEqual([100]);
});

it('resets one broker back and another forward only in the chosen direction', async () => {
  for (const cluster of ['east', 'west']) await rows(`updateSubGroup -g mixed -c ${cluster}`);
  await rows('skipAccumulatedMessage -g mixed -t orders -c west');
  const last = (await column('printMsg -t orders', 'storeTime')).at(-1);
  const line = `resetOffsetByTime -g mixed -t orders -s ${String(last)}`;
  const remedy = expect.stringContaining('add --direction backward') as unknown;
  expect(await run(`${line} --dryRun`)).toMatchObject({ code: 0, stderr: remedy });
  expect(await run(line)).toMatchObject({ code: 1, stderr: remedy });
  expect(await column('consumerProgress -g mixed -t orders', 'lag')).toEqual([70]);
  const [east, west] = await column(`${line} --direction backward`, 'offset');
  expect([east, Number(west) < 30]).toEqual([0, true]);
});

it('lists dead letters and resends each once, also after a filtered and an interrupted run', async () => {
  const consumer = client.pushConsumer({
    group: 'billing',
    subscriptions: new Map([['orders', '*']]),
    consumeFromWhere: 'CONSUME_FROM_FIRST_OFFSET',
    onMessage: ({ body }) => (Number(body.toString()) < 40 ? { deadLetter: true, reason: `no account=${body.toString()}` } : undefined),
  });
  await consumer.start();
  await eventually(
    'the dead letters',
    () => column('deadLetterList', 'pending'),
    ([count]) => count === 40,
  );
  await consumer.shutdown();
  expect(new Set(await column('printDeadLetter -g billing', 'body')).size).toBe(40);
  expect(await rows('printDeadLetter -g billing -m 1')).toMatchObject([
    { reason: expect.stringMatching(/^no account=\d+$/), originTopic: 'orders' },
  ]);

  const resend = 'resendDeadLetter -g billing';
  expect(await rows(`${resend} --dryRun`)).toMatchObject([{ wouldResend: 40 }]);
  const [id] = await column('printDeadLetter -g billing -m 1', 'messageId');
  for (const action of ['resend', 'dismiss', 'restore', 'show'])
    expect(await run(`dlq ${action} billing --id ${String(id)},UNKNOWN`)).toMatchObject({
      code: 3,
      stderr: expect.stringContaining('id UNKNOWN'),
    });
  expect(await rows(`dlq restore billing --id ${String(id)}`)).toEqual([{ restored: 0 }]);
  expect(await rows(`${resend} --dryRun --reason account=*`)).toMatchObject([{ wouldResend: 40 }]);
  expect(await rows(`dismissDeadLetter -g billing --id ${String(id)}`)).toEqual([{ dismissed: 1 }]);
  expect(await column('printDeadLetter -g billing --state dismissed', 'messageId')).toEqual([id]);
  expect(await rows(`${resend} --dryRun --all --reason account`)).toMatchObject([{ wouldResend: 39 }]);
  expect(await rows('restoreDeadLetter -g billing --all')).toEqual([{ restored: 1 }]);
  expect(await rows(`${resend} --text 17`)).toMatchObject([{ resent: 1, filteredOut: 39 }]);
  expect(await rows(`${resend} --tag other`)).toMatchObject([{ resent: 0, filteredOut: 39 }]);
  const interrupt = new AbortController();
  const slow = run(`${resend} --rate 1 --json`, { signal: interrupt.signal });
  await eventually(
    'the first one',
    () => column('deadLetterList', 'pending'),
    ([count]) => count !== 39,
  );
  interrupt.abort();
  expect(await slow).toMatchObject({ code: 130, stdout: expect.stringContaining('"aborted"') });
  expect(await rows(resend)).toMatchObject([{ ended: 'all' }]);
  expect(await column(`${resend} --begin 0 --dryRun`, 'wouldResend')).toEqual([0]);
  expect(await column(`${resend} --begin 0 --dryRun --all`, 'wouldResend')).toEqual([40]);
  expect(await column('consumerProgress', 'group')).not.toContain('billing_redrive');
  const retried = () => column(`printMsg -t ${retryTopic('billing')}`, 'body');
  expect(await eventually('all retries', retried, (bodies) => new Set(bodies).size === 40)).toHaveLength(40);
});

it.each([
  ['topic delete obsolete', ['obsolete']],
  ['group delete retired', ['%RETRY%retired', '%DLQ%retired']],
])('%s goes on past a name server that is down, and names it', async (line, topics) => {
  for (const topic of topics) await createTopic(topic);
  const down = `127.0.0.1:${await freeListenPort()}`;
  const { code, stderr } = await run(`${line} -c east -n ${down};${nameServer.address}`);
  expect(code).toBe(1);
  for (const topic of topics) {
    expect(await client.admin().topics.route(topic)).toBeUndefined();
    expect(stderr).toContain(`topic ${topic} was deleted, but name server ${down}`);
  }
});

it('changes write permissions and strict order past a name server that is down, and names it', async () => {
  await createTopic('strict');
  const { topics, orderConf } = client.admin();
  const down = `127.0.0.1:${await freeListenPort()}`;
  const perm = async () => (await topics.route('strict'))?.queueDatas.find(({ brokerName }) => brokerName === 'a')?.perm;
  const queues = async () => (await orderConf.get('strict'))?.get('a');
  for (const [line, read, expected] of [
    ['wipeWritePerm -b a', perm, 4],
    ['addWritePerm -b a', perm, 6],
    ['updateOrderConf -t strict -m put -v a:2', queues, 2],
    ['updateOrderConf -t strict -m delete', queues, undefined],
  ] as const) {
    const { code, stderr } = await run(`${line} -n ${down};${nameServer.address}`);
    expect([line, code, await read(), stderr]).toEqual([line, 1, expected, expect.stringContaining(`except ${down}`)]);
  }
  expect((await run(`updateOrderConf -t strict -m delete -n ${down}`)).stderr).not.toContain('except');
});

it('moves the keys of an ordered topic with waiting messages only with --moveKeys', async () => {
  await createTopic('parcels');
  const producer = client.producer({ group: 'parcels' });
  await producer.start();
  await producer.send({ topic: 'parcels', body: 'x' }, { shardingKey: 'key' });
  const warning = expect.stringContaining('parcels is ordered (its messages have sharding keys)');
  const expectRefusal = async (line: string) => {
    const { code, stderr } = await run(`${line} -t parcels`);
    expect([line, code === 0, stderr]).toEqual([line, false, warning]);
  };
  const { metadata, topics } = client.admin();
  for (const target of ['-c east', '-c west', `-b ${brokers[0]?.address}`]) await expectRefusal(`updateTopic -w 8 ${target}`);
  await expectRefusal('updateOrderConf -m put -v a:2');
  const file = metadata.parse('[{"topicName":"parcels","readQueueNums":2,"writeQueueNums":2}]');
  for (const overwrite of [false, true])
    expect(await metadata.import(file, { overwrite })).toMatchObject([{ outcome: 'kept' }, { outcome: 'kept', reason: warning }]);
  expect(await topics.stats('parcels')).toHaveLength(1);

  expect(await run('updateTopic -t parcels -c east -r 2 -w 1')).toMatchObject({ code: 0, stderr: '' });
  expect(await run('updateTopic -t parcels -c west --moveKeys')).toMatchObject({ code: 0, stderr: warning });
  await expectRefusal('updateTopicPerm -c west -p 4');
});

it('declares only a broker that is not running gone', async () => {
  expect((await run('broker remove a --gone')).stderr).toContain('a is running');
  expect(await rows('broker remove c --gone')).toEqual([{ brokerName: 'c', gone: true }]);
});

describe('with a broker that needs a login', () => {
  const env = { ROCKETMQ_ACCESS_KEY: 'admin', ROCKETMQ_SECRET_KEY: 'secret-of-admin' };
  let authority: TestAuthority;
  let secured: Broker;

  beforeAll(async () => {
    authority = new TestAuthority();
    const { cert, key } = authority.issue('IP:127.0.0.1');
    secured = await startBroker({
      brokerName: 'c',
      brokerClusterName: 'west',
      authenticationEnabled: true,
      authorizationEnabled: true,
      initAuthenticationUser: JSON.stringify({ username: 'admin', password: env.ROCKETMQ_SECRET_KEY }),
      'tls.server.certPath': authority.read(cert),
      'tls.server.keyPath': authority.read(key),
    });
  });
  afterAll(() => authority.remove());

  it('prints what the other brokers did, names the refusal and fails', async () => {
    const { code, stdout, stderr } = await run('updateTopic -c west -t partial --json');
    expect(code).toBe(1);
    expect(JSON.parse(stdout)).toMatchObject([{ address: brokers[1]?.address }]);
    expect(stderr).toMatch(new RegExp(`${secured.address}.*ROCKETMQ_ACCESS_KEY`));
  });

  it('needs no permission on the cluster to find that a group has no dead letters', async () => {
    const target = `-b ${secured.address}`;
    await rows(`updateTopic ${target} -t %DLQ%mail -r 1 -w 1`, { env });
    await eventually(
      'the route',
      () => client.admin().topics.brokersOf('%DLQ%mail'),
      ({ length }) => length === 1,
    );
    await rows(`createUser ${target} -u bob -p secret-of-bob`, { env });
    await rows(
      `createAcl ${target} -s User:bob -r Topic:%DLQ%mail,Group:mail,Group:mail_redrive,Group:TOOLS_CONSUMER -a Sub,Get -d Allow`,
      { env },
    );
    const asBob = { env: { ROCKETMQ_ACCESS_KEY: 'bob', ROCKETMQ_SECRET_KEY: 'secret-of-bob' } };
    expect(await rows('dlq list -g mail', asBob)).toMatchObject([{ pending: 0 }]);
    expect(await rows('dlq resend mail', asBob)).toMatchObject([{ resent: 0 }]);
    expect(await rows('dlq dismiss mail --all', asBob)).toEqual([{ dismissed: 0 }]);
  });

  it('logs in over TLS, reads a password from stdin and prints none', async () => {
    const target = `-b ${secured.address} --tlsCa ${authority.cert}`;
    await rows(`createUser ${target} -u ann -t super -p -`, { env, stdin: 'secret-of-ann\n' });
    for (const command of ['listUser', 'getUser -u admin', 'getBrokerConfig']) {
      const printed = await rows(`${command} ${target} --accessKey ann`, { env: { ROCKETMQ_SECRET_KEY: 'secret-of-ann' } });
      expect(JSON.stringify(printed)).not.toContain('secret-of');
    }
    expect(await run(`listUser -b ${secured.address} --tls`, { env })).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('certificate'),
    });
  });
});
