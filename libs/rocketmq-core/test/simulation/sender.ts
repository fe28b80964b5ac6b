import { readInt64 } from '../../src/base/index.js';
import {
  printProperties,
  PullMessage,
  QueryMessage,
  readRecords,
  ResponseCode,
  SendMessageV2,
  type Command,
  type HeaderOf,
} from '../../src/protocol/index.js';
import { RemotingClient, type Answer, type ClientHook, type Route } from '../../src/remoting/index.js';
import { silentLogger } from '../../src/runtime/index.js';
import type { MemoryNetwork } from '../../testing/memory-network.js';
import { SimulatedProcess } from '../../testing/scheduler.js';
import { PLAIN_PULL } from '../../testing/pull-fields.js';
import type { Auditor, Sighting } from './auditor.js';
import type { Machine } from './machine.js';

export const TOPIC = 'T';
export const PRODUCER_GROUP = 'P';
export const CONSUMER_GROUP = 'G';
export const QUEUE_COUNT = 2;
const TIMEOUT_MS = 5000;
/** Most records have one size, so that logs that have parted still have their records at the same offsets. */
const USUAL_SIZE = 20;
const SEND = { producerGroup: PRODUCER_GROUP, defaultTopic: 'TBW102', defaultTopicQueueNums: QUEUE_COUNT, flag: 0 };
const QUERY = { maxNum: 32, beginTimestamp: 0, endTimestamp: Number.MAX_SAFE_INTEGER, _UNIQUE_KEY_QUERY: true };

const keyOf = (body: string) => body.padStart(32, '0');

export type Queue = Pick<Sighting, 'topic' | 'queueId'>;

export const queuesOf = (topic: string): Queue[] => Array.from({ length: QUEUE_COUNT }, (_, queueId) => ({ topic, queueId }));

interface Draft {
  /** From `nextBody`. */
  readonly body: string;
  /** Default `TOPIC`, which is never deleted. */
  readonly topic?: string;
  readonly size?: number;
  readonly sysFlag?: number;
  /** Each of these makes the message wait outside its queue. */
  readonly deferral?: Readonly<Record<string, string>>;
}

/** One client process that reaches every machine. The auditor learns of each of its acknowledged messages. */
export class Sender {
  readonly clock: SimulatedProcess;
  /** Its acknowledged messages that went straight into a queue of `TOPIC`. */
  readonly stored: Sighting[] = [];
  count = 0;
  private readonly client: RemotingClient;

  /** @param name starts the bodies of its messages */
  constructor(
    private readonly network: MemoryNetwork,
    private readonly auditor: Auditor,
    private readonly name: string,
    options: { readonly routes?: readonly Route[]; readonly hooks?: readonly ClientHook[] } = {},
  ) {
    const clock = (this.clock = new SimulatedProcess(network.scheduler));
    this.client = new RemotingClient({ ...options, clock, logger: silentLogger, network: network.attach('10.0.1.1', clock) });
  }

  nextBody(): string {
    this.count += 1;
    return `${this.name}${this.count}`;
  }

  pause(ms: number): Promise<void> {
    return new Promise((resolve) => this.network.scheduler.after(ms, resolve));
  }

  /** @returns undefined without an answer */
  call<C extends Command>(
    { address }: Pick<Machine, 'address'>,
    command: C,
    header: HeaderOf<C['request']>,
    body?: Buffer,
  ): Promise<Answer<C> | undefined> {
    return this.client.invoke(address, command, header, { timeoutMs: TIMEOUT_MS, ...(body && { body }) }).catch(() => undefined);
  }

  /** @returns no offsets without an answer that has them */
  async pull(machine: Machine, { topic, queueId }: Queue, queueOffset: number, consumerGroup = CONSUMER_GROUP) {
    const answer = await this.call(machine, PullMessage, { ...PLAIN_PULL, consumerGroup, topic, queueId, queueOffset });
    const records = answer?.code === ResponseCode.SUCCESS ? readRecords(answer.body ?? Buffer.alloc(0)) : [];
    const { minOffset, maxOffset, nextBeginOffset: nextOffset } = answer?.header ?? {};
    return { records, code: answer?.code, minOffset, maxOffset, nextOffset };
  }

  /** @param read pulls once, and returns the next offset */
  async readToEnd(machine: Machine, queues: readonly Queue[], read: (queue: Queue, offset: number) => Promise<number>): Promise<void> {
    // The first request after a power cut only finds out that its connection is gone.
    await this.pull(machine, { topic: TOPIC, queueId: 0 }, 0);
    for (const queue of queues) {
      for (let offset = 0, before = -1; offset !== before; offset = await read(queue, offset)) before = offset;
    }
  }

  /** Whether the index of the machine has the message. */
  async finds(machine: Machine, { topic, body, physicalOffset }: Sighting): Promise<boolean> {
    const answer = await this.call(machine, QueryMessage, { ...QUERY, topic, key: keyOf(body) });
    return readRecords(answer?.body ?? Buffer.alloc(0)).some((record) => record.physicalOffset === physicalOffset);
  }

  /** @returns undefined unless the message is acknowledged */
  async send(machine: Machine, draft: Draft): Promise<(Sighting & { readonly recallHandle: string | undefined }) | undefined> {
    const { scheduler, random } = this.network;
    const { body, topic = TOPIC, size = USUAL_SIZE, sysFlag = 0, deferral } = draft;
    const queueId = random.below(QUEUE_COUNT);
    const sentMs = scheduler.nowMs;
    // A key that the broker makes contains the id of the real process.
    const properties = printProperties(new Map([...Object.entries(deferral ?? {}), ['UNIQ_KEY', keyOf(body)]]));
    const header = { ...SEND, topic, queueId, sysFlag, properties, bornTimestamp: this.clock.now() };
    const answer = await this.call(machine, SendMessageV2, header, Buffer.from(body.padEnd(size)));
    if (answer?.code !== ResponseCode.SUCCESS) return undefined;
    const { msgId = '', queueOffset = -1, recallHandle } = answer.header;
    const physicalOffset = readInt64(Buffer.from(msgId, 'hex').subarray(-8), 0);
    const message = { topic, queueId, queueOffset, physicalOffset, body };
    this.auditor.acknowledge(machine, message, sentMs);
    if (deferral === undefined && topic === TOPIC) {
      this.auditor.shown(machine, message);
      this.stored.push(message);
    }
    return { ...message, recallHandle };
  }
}
