import type { BrokerConfig } from '../../src/broker/index.js';
import { ClientInstance, type Producer, type PushConsumer, type ReceivedMessage } from '../../src/client/index.js';
import { NameServer } from '../../src/namesrv/index.js';
import { dlqTopic, retryTopic } from '../../src/protocol/index.js';
import { type Logger, silentLogger } from '../../src/runtime/index.js';
import { MemoryFileSystem } from '../../testing/memory-file-system.js';
import { MemoryNetwork } from '../../testing/memory-network.js';
import { Scheduler, SimulatedProcess } from '../../testing/scheduler.js';
import { SeededRandom } from '../../testing/seeded-random.js';
import { pick } from './faults.js';
import { DISK_SEGMENTS, NAMESRV_HOST, SmallSet } from './small-set.js';

/** A consumer group as its owners know it. */
interface Group {
  readonly name: string;
  /** By topic: the acknowledged messages that were sent while it subscribed, and that it has not handled. */
  readonly owed: Map<string, Set<string>>;
  topics: readonly string[];
  consumer: PushConsumer | undefined;
  isRejecting: boolean;
}

const BODY_SIZES = { orders: 3000, invoices: 3000, refunds: 100, clicks: 3000 };
/** The messages of a day. No group ever subscribes to clicks. */
const DAILY = ['orders', 'orders', 'orders', 'orders', 'orders', 'invoices', 'invoices', 'invoices', 'refunds', 'clicks'] as const;
const SUBSCRIBED = ['orders', 'invoices', 'refunds'];
const STEPS = [
  ['has made dead letters', 'a backlog becomes dead letters'],
  ['had not consumed: the disk is nearly full', 'a backlog gives way'],
  ['take much of the disk', 'a large holder is named'],
  ['were pending dead letters', 'letters give way'],
] as const;
const GIVING_WAY = ['a backlog becomes dead letters', 'a backlog gives way', 'letters give way'];
/** How far somebody else's file fills the disk, in turn. */
const FOREIGN_SHARES = [1, 0.87, 0.93, 0.89, 0.97];
const FOREIGN_PERIOD_DAYS = 12;
/** Above this disk usage, a slave takes nothing from its master, which then cannot confirm a send. */
const RESERVE_END = 0.95;
const PROBLEMS = ['keptBacklogs', 'expiredBacklogs', 'unsubscribedTopics', 'largeHolders', 'messageRefusal', 'foreignUsage'];

const idOf = ({ body }: ReceivedMessage) => body.toString().trimEnd();

/** Ordinary life on a small disk, one day after the other, judged by what applications and operators see. */
export class Year {
  /** How often each thing has happened. */
  readonly tally: Record<string, number> = {};
  private readonly scheduler = new Scheduler();
  private readonly network: MemoryNetwork;
  private readonly set: SmallSet;
  private readonly client: ClientInstance;
  private readonly producer: Producer;
  private groups: Group[] = [];
  /** By group and topic: the messages whose deletion a master has reported. */
  private readonly reported = new Map<string, number>();
  private sentCount = 0;
  private day = 0;

  constructor(
    seed: number,
    config: Partial<BrokerConfig> = {},
    private readonly trace?: (line: string) => void,
  ) {
    this.network = new MemoryNetwork(this.scheduler, new SeededRandom(seed));
    this.set = new SmallSet(this.network, config, (host) => this.loggerOf(host));
    this.client = this.clientAt('10.0.1.1');
    this.producer = this.client.producer({ group: 'shop' });
  }

  /** Groups and letters are forgotten, releases rolled back and groups renamed, other files fill the disk, and the set fails over and is restored. @throws Error for a broken promise */
  async troubled(days: number): Promise<void> {
    await this.open();
    // Its first release runs before any of its topics exists, and is then away for a week.
    const early = await this.do(this.found('accounts', ['refunds']));
    await this.do(this.deploy(early, undefined));
    await this.createTopics();
    (await this.do(this.found('billing', ['orders', 'refunds']))).isRejecting = true;
    await this.do(this.found('shipping', ['orders', 'invoices']));
    for (; this.day < days; this.day += 1) {
      if (this.day === 7) await this.do(this.deploy(early, early.topics));
      if (this.day > 7) await this.happen();
      await this.liveDay(DAILY);
      if (this.day % FOREIGN_PERIOD_DAYS === 5) await this.meetForeignFile();
      if (this.set.peakShare > RESERVE_END) throw new Error(`on day ${this.day}, a disk was ${this.set.peakShare * 100} % full`);
    }
    await this.judge(true);
  }

  /** Every group keeps up, some only read a rare tag or broadcast, a traced service makes requests, and tools come and go. @returns the most files that the log has had */
  async healthy(days: number): Promise<number> {
    const { client } = this;
    await this.open();
    await this.createTopics();
    await this.do(this.found('billing', SUBSCRIBED));
    const reading = (topic: string, expression = '*') => ({ subscriptions: new Map([[topic, expression]]), onMessage: () => undefined });
    const broadcast = client.pushConsumer({ ...reading('clicks'), group: 'caches', messageModel: 'BROADCASTING' });
    const manual = client.litePullConsumer({ group: 'export', autoCommit: false });
    const popping = client.pushConsumer({ ...reading('orders', 'rare'), group: 'audit', loadBalancing: 'message' });
    await this.do(Promise.all([broadcast.start(), popping.start(), manual.subscribe('orders', 'rare').then(() => manual.start())]));
    const request = await this.startRequests();
    for (; this.day < days; this.day += 1) {
      await this.do(request());
      if (this.day === 10) await this.do(broadcast.shutdown());
      await this.liveDay(DAILY);
      await this.do(client.admin().messages.browse('orders'));
      const info = await this.do(client.admin().cluster.runtimeInfo(this.set.address));
      for (const key of PROBLEMS) if (info.has(key)) throw new Error(`on day ${this.day}, a healthy broker has ${key}: ${info.get(key)}`);
    }
    await this.judge(false);
    const traces = await this.do(client.admin().catalog.queues('RMQ_SYS_TRACE_TOPIC'));
    if (!traces.items.some(({ minOffset }) => minOffset > 0)) throw new Error('no trace has expired');
    return this.set.peakSegments;
  }

  /** @returns a function that makes a request */
  private async startRequests(): Promise<() => Promise<unknown>> {
    const client = this.clientAt('10.0.1.2', { enableMsgTrace: true });
    const producer = client.producer({ group: 'prices' });
    const onMessage = async (request: ReceivedMessage) => void (await producer.reply(request, 'price'));
    const responder = client.pushConsumer({ group: 'prices', subscriptions: new Map([['prices', '*']]), onMessage });
    await this.do(client.start());
    await this.do(client.admin().topics.createOrUpdate({ topic: 'prices', readQueueNums: 1, writeQueueNums: 1 }));
    await this.do(Promise.all([producer.start(), responder.start()]));
    return () => producer.request({ topic: 'prices', body: '4711' }, { timeoutMs: 10_000 });
  }

  private async happen(): Promise<void> {
    const { random } = this.network;
    const group = pick(random, this.groups);
    const events: Record<string, () => Promise<unknown>> = {
      'a group is forgotten': () => this.deploy(group, undefined),
      'a group returns': () => this.deploy(group, [...group.owed.keys()]),
      'a release is rolled back': () => this.deploy(group, group.topics.slice(0, 1)),
      'a release adds a listener': () => this.deploy(group, [...new Set([...group.topics, pick(random, SUBSCRIBED)])]),
      'a subscription is removed': () => this.unsubscribe(group),
      'a group is renamed': () => this.rename(group),
      'letters are dismissed': () => (random.below(3) === 0 ? this.dismiss(group) : Promise.resolve()),
      'the brokers are killed': () => this.set.restart(),
      'the set fails over': () => this.set.failOver(),
      'a backup is restored': () => this.set.restore(this.client),
    };
    const [name, run] = Object.entries(events)[random.below(5 * Object.keys(events).length)] ?? [];
    if (name === undefined || run === undefined) return;
    try {
      await (name === 'a backup is restored' ? run() : this.do(run()));
    } catch (error) {
      // On a nearly full disk, a running backup gives way too.
      if (String(error).includes('READ_BACKUP') && String(error).includes('the disk is filling up')) return;
      throw error;
    }
    this.note(name, group.name);
    await this.awaitSet();
  }

  /** Whatever gives way to the file must bring the disk below 85%, or let the next segment fit below 90%. */
  private async meetForeignFile(): Promise<void> {
    const { set, tally } = this;
    const share = FOREIGN_SHARES[Math.floor(this.day / FOREIGN_PERIOD_DAYS) % FOREIGN_SHARES.length] ?? 1;
    const givenUp = () => GIVING_WAY.reduce((sum, step) => sum + (tally[step] ?? 0), 0);
    const before = givenUp();
    set.fillTo(share);
    await this.scheduler.advance(2500);
    const limit = share + 1 / DISK_SEGMENTS > 0.9 ? 0.9 : 0.85;
    if (givenUp() > before && set.masterShare > limit)
      throw new Error(`on day ${this.day}, messages gave way in vain: the disk is still ${set.masterShare * 100} % used`);
    const info = await this.do(this.client.admin().cluster.runtimeInfo(set.address));
    if (info.has('messageRefusal') && info.has('keptBacklogs') && !info.has('foreignUsage'))
      throw new Error(`on day ${this.day}, sends are refused for a backlog without a report`);
    if (givenUp() > before) this.note('kept files give way to a foreign file');
    if (info.has('foreignUsage')) this.note('kept files outlast a foreign file');
    set.fillTo(0);
    await this.scheduler.advance(600);
  }

  private async liveDay(topics: readonly (keyof typeof BODY_SIZES)[]): Promise<void> {
    for (const topic of topics) {
      const id = `m${(this.sentCount += 1)}`;
      for (const { owed } of this.groups) owed.get(topic)?.add(id);
      await this.do(this.producer.send({ topic, body: id.padEnd(BODY_SIZES[topic]) })).catch((error: unknown) => {
        throw new Error(`on day ${this.day}, a send was refused: ${String(error)}`);
      });
    }
    await this.scheduler.advance(100);
    this.set.skipNight();
    await this.scheduler.advance(1000);
  }

  /** Every group returns and gets its letters again. What it still lacks then must have been reported. @param isUnread whether nobody reads the clicks */
  private async judge(isUnread: boolean): Promise<void> {
    for (const group of this.groups) await this.drain(group);
    for (const group of this.groups) this.assertReported(group);
    const queues = await this.do(this.client.admin().catalog.queues('clicks'));
    const expired = queues.items.reduce((sum, { minOffset }) => sum + minOffset, 0);
    if (isUnread && expired > (this.reported.get(' clicks') ?? 0))
      throw new Error(`${expired} clicks have expired, but only ${this.reported.get(' clicks') ?? 0} were reported`);
  }

  private async drain(group: Group): Promise<void> {
    group.isRejecting = false;
    await this.do(this.deploy(group, [...group.owed.keys()]));
    await this.scheduler.advance(5000);
    await this.do(this.client.deadLetters().redrive(group.name, { from: 'pending' }));
    await this.scheduler.advance(10_000);
  }

  private assertReported({ name, owed }: Group): void {
    const reported = (topic: string) => this.reported.get(`${name} ${topic}`) ?? 0;
    const unexplained = [...owed].reduce((sum, [topic, { size }]) => sum + Math.max(0, size - reported(topic)), 0);
    const silent = unexplained - reported(dlqTopic(name)) - reported(retryTopic(name));
    if (silent > 0) throw new Error(`${silent} messages of the group ${name} have disappeared without a report`);
  }

  private async found(name: string, topics: readonly string[]): Promise<Group> {
    const group: Group = { name, topics, owed: new Map(), consumer: undefined, isRejecting: false };
    this.groups.push(group);
    await this.deploy(group, topics);
    return group;
  }

  /** @param topics undefined stops the group */
  private async deploy(group: Group, topics: readonly string[] | undefined): Promise<void> {
    await group.consumer?.shutdown();
    group.consumer = undefined;
    if (topics === undefined) return;
    group.topics = topics;
    for (const topic of topics) group.owed.set(topic, group.owed.get(topic) ?? new Set());
    const onMessage = (message: ReceivedMessage) => {
      const id = idOf(message);
      if (group.isRejecting && Number(id.slice(1)) % 3 === 0) return { deadLetter: true as const };
      for (const ids of group.owed.values()) ids.delete(id);
      return undefined;
    };
    group.consumer = this.client.pushConsumer({
      group: group.name,
      subscriptions: new Map(topics.map((topic) => [topic, '*'])),
      onMessage,
    });
    await group.consumer.start();
    await this.pause(1000);
  }

  private async unsubscribe(group: Group): Promise<void> {
    const topic = [...group.owed.keys()].find((one) => !group.topics.includes(one));
    if (topic === undefined) return;
    await this.client.admin().subscriptions.remove(group.name, topic);
    group.owed.delete(topic);
    // Its losses so far must not excuse later ones.
    this.reported.delete(`${group.name} ${topic}`);
  }

  /** The new group takes over the offsets. The old one keeps its subscriptions and letters, because nobody deletes it. */
  private async rename(old: Group): Promise<void> {
    if (this.groups.length >= 5 || old.consumer === undefined) return;
    await this.deploy(old, undefined);
    const name = `group${this.groups.length}`;
    await this.client.admin().groups.createOrUpdate({ groupName: name });
    for (const topic of old.topics) await this.client.admin().offsets.clone(old.name, name, { topic });
    await this.found(name, old.topics);
  }

  private async dismiss(group: Group): Promise<void> {
    const select = ({ message }: { message: ReceivedMessage }) => {
      for (const ids of group.owed.values()) ids.delete(idOf(message));
      return true;
    };
    await this.client.deadLetters().dismiss(group.name, { select });
  }

  private async open(): Promise<void> {
    const config = { bindAddress: NAMESRV_HOST, listenPort: 9876, allowAnonymous: true };
    await this.do(new NameServer({ ...this.runtimeOf(NAMESRV_HOST), config }).start());
    await this.do(this.set.start());
    await this.do(this.client.start().then(() => this.producer.start()));
    await this.awaitSet();
  }

  private async createTopics(): Promise<void> {
    for (const topic of Object.keys(BODY_SIZES))
      await this.do(this.client.admin().topics.createOrUpdate({ topic, readQueueNums: 1, writeQueueNums: 1 }));
  }

  private async awaitSet(): Promise<void> {
    for (let waitedMs = 0; !this.set.isReady; waitedMs += 500) {
      if (waitedMs > 120_000) throw new Error(`on day ${this.day}, the slave has not caught up`);
      await this.scheduler.advance(500);
    }
    await this.scheduler.advance(3000);
  }

  private do<T>(work: Promise<T>): Promise<T> {
    return this.scheduler.until(work);
  }

  private pause(ms: number): Promise<void> {
    return new Promise((resolve) => this.scheduler.after(ms, resolve));
  }

  private clientAt(clientIP: string, options: { readonly enableMsgTrace?: boolean } = {}): ClientInstance {
    const periods = { pollNameServerIntervalMs: 2000, heartbeatBrokerIntervalMs: 2000 };
    return new ClientInstance({ ...this.runtimeOf(clientIP), ...periods, ...options, clientIP, namesrvAddr: `${NAMESRV_HOST}:9876` });
  }

  private runtimeOf(host: string) {
    const { network } = this;
    const clock = new SimulatedProcess(this.scheduler);
    const files = new MemoryFileSystem();
    files.latency = () => Promise.resolve();
    return { clock, files, random: network.random, logger: silentLogger, network: network.attach(host, clock) };
  }

  private note(what: string, detail = ''): void {
    this.tally[what] = (this.tally[what] ?? 0) + 1;
    this.trace?.(`day ${this.day}: ${what} ${detail}`);
  }

  private loggerOf(host: string): Logger {
    const log: Logger['log'] = (level, text, fields = {}) => {
      if (level === 'warn' || level === 'error') this.trace?.(`day ${this.day}: ${host} ${text} ${JSON.stringify(fields)}`);
      for (const [words, step] of STEPS) if (level === 'warn' && text.includes(words)) this.note(step);
      if (!text.startsWith('retention has deleted ')) return;
      const { group, topic, count } = fields as { group: string; topic: string; count: number };
      // A slave only notes its losses, and the later losses of a topic without a subscription are no warnings.
      if (level === 'warn' || group === '') this.reported.set(`${group} ${topic}`, (this.reported.get(`${group} ${topic}`) ?? 0) + count);
    };
    return { log };
  }
}
