// A cluster that has something to show for every command and route, and the calls against it.
// The calls of the last release run against it too, so it must keep what they need.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { controllerSettings, FIRST_USER, LOGIN, PATIENT_REPLICA, ReplicaSet, ROOT, startClient } from './cluster.mjs';
import { runLine } from './console-inputs.mjs';
import { STORE_SIZES } from './observe.mjs';
import { shapeOf } from './shapes.mjs';

const BROKER = {
  ...STORE_SIZES,
  ...LOGIN,
  ...FIRST_USER,
  ...PATIENT_REPLICA,
  listenPort: 0,
  mappedFileSizeCommitLog: 65_536,
  updateBrokerConfigEnable: true,
  traceTopicEnable: true,
  // An open transaction is given up at once.
  transactionCheckInterval: 200,
  transactionTimeOut: 1,
  transactionCheckMax: 1,
};
/** Longer than the caches of the console last. */
const STEP_MS = 5000;
const PRODUCER = { group: 'shop', sendMsgTimeoutMs: 60_000 };
const FAILED_ROW = { id: '11111111-2222-4333-8444-555555555555', topic: 'orders', attributes: { keys: ['large'] }, error: 'too large' };
/** Stands in for the outbox of an application, because only the console's answers are recorded here. */
const OUTBOX = {
  sendsTo: () => true,
  list: () => Promise.resolve({ messages: [{ ...FAILED_ROW, failedAt: new Date(0) }], next: '1' }),
  resolve: (_action, _topic, ids) => Promise.resolve(ids.length),
};

export class ConsoleCluster {
  #stops = [];
  #cookie = '';
  /** What `$name` stands for in a call. `$id` is the id in the last answer that had one. */
  #values = {};

  constructor(core, programs) {
    this.core = core;
    this.programs = programs;
    this.clock = new core.testing.FakeClock(Date.now());
  }

  /** A master and a slave with users, a console, and an application with a message in each state. */
  async start() {
    const folder = mkdtempSync(join(tmpdir(), 'console-'));
    this.#stops.unshift(() => rmSync(folder, { recursive: true }));
    const controller = `127.0.0.1:${await this.core.testing.freeListenPort()}`;
    const namesrvAddr = await this.#run(new this.core.namesrv.NameServer({ config: controllerSettings([controller], () => folder)[0] }));
    this.env = { NAMESRV_ADDR: namesrvAddr, ROCKETMQ_ACCESS_KEY: ROOT.accessKey, ROCKETMQ_SECRET_KEY: ROOT.secretKey };
    const instance = await this.#client();
    const set = new ReplicaSet(this.core, instance, controller);
    const replica = (name) => {
      const config = { ...BROKER, namesrvAddr, controllerAddr: controller, storePathRootDir: join(folder, name) };
      return this.#run(new this.core.broker.Replica({ config }));
    };
    const master = await replica('master');
    await set.elect(master);
    const slave = await replica('slave');
    await set.inSync([master, slave]);
    const ids = await this.#runApplication(instance.admin());
    const connection = { namesrvAddr, mqClientApiTimeoutMs: 60_000 };
    this.console = await this.programs.startConsole({ connection, port: 0, clock: this.clock, outboxes: () => [OUTBOX] });
    this.#stops.unshift(() => this.console.close());
    this.#values = { ...ids, outboxId: FAILED_ROW.id, folder, controller, master, slave, consolePort: new URL(this.console.url).port };
  }

  async stop() {
    for (const stop of this.#stops) await stop();
  }

  /** Ends the caches of the console, and lets it take a sample. */
  advance() {
    return this.clock.advance(STEP_MS);
  }

  /** Runs a command line or calls a route. @returns the exit code or HTTP status, and the shape of the answer */
  async answerTo(call) {
    if (call.line?.includes('$spare')) this.#values.spare ??= await this.#startSpare();
    if (call.line?.includes('$blockedGroup')) this.#values.blockedGroup ??= await this.#startBlocked();
    const fill = (text) => text.replaceAll(/\$(\w+)/g, (_, name) => this.#values[name]);
    // A line is split first, because the path of the folder may have blanks.
    return 'line' in call
      ? this.#runLine({ ...call, line: call.line.split(' ').map(fill) })
      : this.#callRoute(JSON.parse(fill(JSON.stringify(call))));
  }

  async #runLine({ line, isInterrupted }) {
    const { exitCode, stdout } = await runLine(this.programs, line, { env: this.env, isInterrupted });
    if (!line.includes('--json') || stdout === '') return { exitCode };
    // One document is indented, while those of a stream have a line each.
    if (/^[[{]\n|^\[\]/.test(stdout)) return { exitCode, document: shapeOf(JSON.parse(stdout)) };
    return {
      exitCode,
      lines: shapeOf(
        stdout
          .trim()
          .split('\n')
          .map((text) => JSON.parse(text)),
      ),
    };
  }

  async #callRoute({ route, input = {}, headers = { 'X-RocketMQ-Console': '1' } }) {
    const [method, path] = route.split(' ');
    const hasBody = ['POST', 'PUT'].includes(method);
    const url = `${this.console.url}api/${path}${hasBody ? '' : `?${new URLSearchParams(input)}`}`;
    const response = await fetch(url, {
      method,
      headers: { ...headers, cookie: this.#cookie },
      body: hasBody ? JSON.stringify(input) : undefined,
    });
    const { status } = response;
    this.#cookie = response.headers.get('set-cookie')?.split(';')[0] ?? this.#cookie;
    const text = await response.text();
    if (text === '') return { status };
    if (response.headers.get('content-type').startsWith('text/csv')) {
      const columns = text.split('\r\n')[0].match(/\w+/g);
      return { status, columns: Object.fromEntries(columns.map((name, at) => [name, at])) };
    }
    const body = JSON.parse(text);
    this.#values.id = body.id ?? this.#values.id;
    return { status, body: shapeOf(body) };
  }

  /** An empty second broker. It starts with the first call that names it, so that the calls before it see one broker. @returns its name */
  async #startSpare() {
    const place = { namesrvAddr: this.env.NAMESRV_ADDR, brokerName: 'broker-b', storePathRootDir: join(this.#values.folder, 'spare') };
    await this.#run(new this.core.broker.Broker({ config: { ...STORE_SIZES, ...LOGIN, ...FIRST_USER, listenPort: 0, ...place } }));
    const admin = (await this.#client()).admin();
    const hasSpare = (brokers) => brokers.some(({ brokerName }) => brokerName === place.brokerName);
    await this.core.testing.eventually('the second broker has registered', () => admin.cluster.brokers(), hasSpare);
    return place.brokerName;
  }

  /** An orderly consumer that keeps failing on an effect of the first order. It also starts with the first call that names it. @returns its group */
  async #startBlocked() {
    const { eventually } = this.core.testing;
    const [topic, group] = ['payments', 'shipping'];
    const instance = await this.#client();
    const { topics, members } = instance.admin();
    await topics.createOrUpdate({ topic, readQueueNums: 1, writeQueueNums: 1 });
    await eventually('payments has a route', () => topics.route(topic), Boolean);
    const producer = instance.producer(PRODUCER);
    await producer.start();
    const properties = { NEST_CAUSE_ID: this.#values.messageId, NEST_ROOT_ID: this.#values.messageId };
    await producer.send({ topic, body: 'blocks', keys: 'blocks', properties }, { shardingKey: 'one' });
    const onMessage = () => Promise.reject(new Error('refused'));
    const options = { orderly: true, suspendCurrentQueueTimeMs: 100, consumeFromWhere: 'CONSUME_FROM_FIRST_OFFSET' };
    await instance.pushConsumer({ group, subscriptions: new Map([[topic, '*']]), onMessage, ...options }).start();
    const reported = async () => (await members.ofGroup(group)).items[0]?.report?.problems?.[0];
    const problem = await eventually('shipping reports that it is blocked', reported, Boolean);
    Object.assign(this.#values, { blockingId: problem.messageId, blockingOffsetId: problem.offsetMessageId });
    return group;
  }

  async #run(server) {
    this.#stops.unshift(() => server.stop(0));
    await server.start();
    return server.address;
  }

  async #client(options) {
    const instance = await startClient(this.core, { namesrvAddr: this.env.NAMESRV_ADDR, credentials: ROOT, ...options });
    this.#stops.unshift(() => instance.shutdown(0));
    return instance;
  }

  /** The first client writes its traces at its shutdown. The second one stays online. @returns the ids that calls need */
  async #runApplication(admin) {
    const { eventually } = this.core.testing;
    await admin.topics.createOrUpdate({ topic: 'orders', readQueueNums: 1, writeQueueNums: 1 });
    await eventually('orders has a route', () => admin.topics.route('orders'), Boolean);
    const traced = await this.#client({ enableMsgTrace: true });
    const producer = await this.#join(traced);
    const send = (body, more) => producer.send({ topic: 'orders', body, keys: body, tags: 'A', properties: { region: 'eu' }, ...more });
    const { messageId, offsetMessageId } = await send('consumed');
    await send('later', { delayMs: 3_600_000 });
    await send('dies');
    await producer.send({ topic: 'orders', body: Buffer.of(255, 0) });
    const progress = () => admin.groups.progress('billing');
    await eventually('billing has consumed', progress, (queues) => queues.some(({ offsets }) => offsets.consumerOffset === 3));
    await traced.shutdown(60_000);

    const online = await this.#client();
    await (await this.#join(online)).sendInTransaction({ topic: 'orders', body: 'half', keys: 'half', tags: 'A' }, undefined);
    const givenUp = await eventually(
      'a transaction is given up',
      () => admin.transactions.givenUp(),
      ({ items }) => items.length > 0,
    );
    return { messageId, offsetMessageId, clientId: online.clientId, givenUpId: givenUp.items[0].message.offsetMessageId };
  }

  /** Starts a consumer that makes a dead letter of `dies`, and a producer that never decides a transaction. */
  async #join(instance) {
    const onMessage = ({ body, properties }) =>
      body.toString() === 'dies' && !properties.has('redrivenFrom') ? { deadLetter: true, reason: 'refused' } : undefined;
    const subscriptions = new Map([['orders', '*']]);
    const from = { consumeFromWhere: 'CONSUME_FROM_FIRST_OFFSET', persistConsumerOffsetIntervalMs: 100 };
    await instance.pushConsumer({ group: 'billing', subscriptions, onMessage, ...from }).start();
    const listeners = { default: { executeLocalTransaction: () => 'unknown', checkLocalTransaction: () => 'unknown' } };
    const producer = instance.transactionProducer({ ...PRODUCER, listeners });
    await producer.start();
    return producer;
  }
}
