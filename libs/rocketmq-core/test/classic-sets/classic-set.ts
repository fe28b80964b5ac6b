import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { BrokerConfig, ReplicationStatus } from '../../src/broker/index.js';
import { ClientInstance, type ClientOptions } from '../../src/client/index.js';
import { NameServer, type NamesrvConfig } from '../../src/namesrv/index.js';
import {
  CheckTransactionState,
  decodeRecords,
  encodeHeartbeatData,
  EndTransaction,
  HeartBeat,
  QueryConsumerOffset,
  SysFlag,
  UpdateConsumerOffset,
} from '../../src/protocol/index.js';
import { route, systemNetwork, type Network } from '../../src/remoting/index.js';
import { silentLogger, NodeFileSystem, SystemClock, type Logger } from '../../src/runtime/index.js';
import { eventually } from '../../testing/eventually.js';
import { BrokerFixture, heartbeatOf } from '../broker/broker-fixture.js';

/** Repeats assertions until they hold. */
export async function settled(assertions: () => unknown, timeoutMs = 40_000): Promise<void> {
  const attempt = async () => void (await assertions());
  await eventually('the assertions', attempt, () => true, { timeoutMs });
}

/** A digest of each segment of a commit log up to `end`. Brokers create later segments in advance. */
export function logDigests(storeRoot: string, end: number): string[] {
  const folder = join(storeRoot, 'commitlog');
  const digestOf = (name: string) => createHash('sha256').update(readFileSync(join(folder, name)).subarray(0, end - Number(name)));
  const names = readdirSync(folder).filter((name) => Number(name) < end);
  return names.sort().map((name) => `${name} ${digestOf(name).digest('hex')}`);
}

/** Listens on loopback whatever `bindAddress` says. */
const network: Network = { ...systemNetwork, listen: ({ port }, options) => systemNetwork.listen({ host: '127.0.0.1', port }, options) };

/** Real timers, with a wall clock that tests set ahead. */
class SettableClock extends SystemClock {
  aheadMs = 0;

  override now(): number {
    return super.now() + this.aheadMs;
  }
}

/** The real disk, with a used share that tests set. */
class FillableFileSystem extends NodeFileSystem {
  usedShare = 0;
  total = 1e9;

  override spaceSync(): { total: number; free: number } {
    return { total: this.total, free: this.total * (1 - this.usedShare) };
  }
}

/** A store that runs as one broker after the other, and a client of the running one. */
export class Member extends BrokerFixture {
  readonly caller = this.client();
  readonly logs: string[] = [];

  constructor(private readonly set: ClassicSet) {
    super();
  }

  get replication(): ReplicationStatus | undefined {
    const health = this.broker.health();
    return health.status === 'up' ? health.replication : undefined;
  }

  async runAs(brokerRole: BrokerConfig['brokerRole'], config: Partial<BrokerConfig> = {}): Promise<this> {
    const { nameServer, clock, files, common, timerWheelSlots } = this.set;
    const logger: Logger = { log: (_, message, fields) => void this.logs.push(`${message} ${JSON.stringify(fields)}`) };
    const small = { mappedFileSizeCommitLog: 64 * 1024, maxHashSlotNum: 100, maxIndexNum: 10_000, mappedFileSizeTimerLog: 65_536 };
    await this.stop();
    await this.start(
      { ...small, namesrvAddr: nameServer.address, brokerRole, brokerId: 1, ...common, ...config },
      { clock, files, logger, network, ...(timerWheelSlots && { timerWheelSlots }) },
    );
    return this;
  }

  /** The first messages of queue 0. */
  async bodies(topic: string): Promise<string[]> {
    const { body = Buffer.alloc(0) } = await this.caller.pull(topic, 0);
    return decodeRecords(body).map((message) => message.body.toString());
  }

  /** Ends a transaction of the group P, given the offsets of its half message. */
  endTransaction(tranStateTableOffset = -1, commitLogOffset = -1, commitOrRollback: number = SysFlag.TRANSACTION_COMMIT) {
    return this.caller.call(EndTransaction, { producerGroup: 'P', msgId: 'id', tranStateTableOffset, commitLogOffset, commitOrRollback });
  }

  /** A producer of the group P that commits every transaction that the broker checks. */
  async connectProducer() {
    const onCheck = route(
      CheckTransactionState,
      async ({ header }) => ({ code: (await this.endTransaction(header.tranStateTableOffset, header.commitLogOffset)).code }),
      'default',
    );
    const producer = this.client('producer', [onCheck]);
    const heartbeat = { ...heartbeatOf('producer', 'G', []), producerDataSet: [{ groupName: 'P' }] };
    await producer.call(HeartBeat, {}, { body: encodeHeartbeatData(heartbeat) });
    return producer;
  }

  async commit(topic: string, commitOffset: number): Promise<void> {
    // Creates the group.
    await this.caller.pull(topic, 0);
    const { code, remark } = await this.caller.call(UpdateConsumerOffset, { consumerGroup: 'G', topic, queueId: 0, commitOffset });
    if (code !== 0) throw new Error(remark);
  }

  async offset(topic: string): Promise<number | undefined> {
    return (await this.caller.call(QueryConsumerOffset, { consumerGroup: 'G', topic, queueId: 0, setZeroIfNotFound: false })).header.offset;
  }
}

/** A name server, brokers and clients in this process; `close` ends all of them. */
export class ClassicSet {
  readonly clock = new SettableClock();
  readonly files = new FillableFileSystem();
  /** A small wheel is read faster. Default: that of Apache. */
  timerWheelSlots: number | undefined;
  private readonly members: Member[] = [];
  private readonly clients: ClientInstance[] = [];

  private constructor(
    readonly nameServer: NameServer,
    readonly common: Partial<BrokerConfig>,
  ) {}

  static async start(common: Partial<BrokerConfig> = {}, namesrv: Partial<NamesrvConfig> = {}): Promise<ClassicSet> {
    const nameServer = new NameServer({ config: { listenPort: 0, ...namesrv } });
    await nameServer.start();
    return new ClassicSet(nameServer, common);
  }

  add(role: BrokerConfig['brokerRole'], config: Partial<BrokerConfig> = {}): Promise<Member> {
    const member = new Member(this);
    this.members.push(member);
    return member.runAs(role, config);
  }

  /** Resolves when the master counts the new slave as in sync. */
  async addSlave(master: Member, config: Partial<BrokerConfig> = {}): Promise<Member> {
    const slave = await this.add('SLAVE', config);
    await settled(() => expect(master.replication?.slaves).toMatchObject([{ isInSync: true, lagBytes: 0 }]));
    return slave;
  }

  async client(options: Partial<ClientOptions> = {}): Promise<ClientInstance> {
    const client = new ClientInstance({ logger: silentLogger, namesrvAddr: this.nameServer.address, ...options });
    this.clients.push(client);
    await client.start();
    return client;
  }

  async close(): Promise<void> {
    await Promise.all(this.clients.map((client) => client.shutdown(1000)));
    await Promise.all(this.members.map((member) => member.close()));
    await this.nameServer.stop(1000);
  }
}
