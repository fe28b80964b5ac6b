import { readInt64 } from '../../src/base/index.js';
import { PullMessage, readRecords, ResponseCode, SendMessageV2 } from '../../src/protocol/index.js';
import { RemotingClient } from '../../src/remoting/index.js';
import { silentLogger } from '../../src/runtime/index.js';
import type { MemoryNetwork } from '../../testing/memory-network.js';
import { SimulatedProcess } from '../../testing/scheduler.js';
import type { Auditor } from './auditor.js';
import type { Machine } from './machine.js';

const QUEUE_COUNT = 2;
const TIMEOUT_MS = 5000;
const PAUSE_MAX_MS = 250;
const SEND = {
  producerGroup: 'P',
  topic: 'T',
  defaultTopic: 'TBW102',
  defaultTopicQueueNums: QUEUE_COUNT,
  sysFlag: 0,
  bornTimestamp: 1,
  flag: 0,
};
const PULL = {
  consumerGroup: 'G',
  topic: 'T',
  maxMsgNums: 32,
  sysFlag: 4,
  commitOffset: 0,
  suspendTimeoutMillis: 0,
  subVersion: 0,
  subscription: '*',
};

/** A client that reaches every machine. It sends to all that take themselves for the master, and reads from all. */
export class Workload {
  isActive = true;
  sendsDelayed = false;
  private readonly client: RemotingClient;
  private readonly positions = new Map<string, number>();
  private count = 0;

  constructor(
    private readonly network: MemoryNetwork,
    private readonly machines: readonly Machine[],
    private readonly auditor: Auditor,
  ) {
    const clock = new SimulatedProcess(network.scheduler);
    this.client = new RemotingClient({ clock, logger: silentLogger, network: network.attach('10.0.1.1', clock) });
  }

  start(): void {
    const { scheduler, random } = this.network;
    scheduler.after(random.below(PAUSE_MAX_MS), () => this.start());
    if (!this.isActive) return;
    this.sendToMasters();
    const machine = this.machines[random.below(this.machines.length)];
    if (this.count > 0 && machine?.running !== undefined) void this.readOn(machine, random.below(QUEUE_COUNT));
  }

  sendToMasters(): void {
    for (const machine of this.machines) if (machine.isLeading) void this.send(machine);
  }

  async readAll(machine: Machine): Promise<Set<string>> {
    // The first request after a power cut only finds out that its connection is gone.
    await this.pull(machine, 0, 0);
    const all = new Set<string>();
    for (let queueId = 0; queueId < QUEUE_COUNT; queueId += 1) {
      for (let offset = 0, count = 1; count > 0; offset += count) {
        const bodies = await this.pull(machine, queueId, offset);
        for (const body of bodies) all.add(body);
        count = bodies.length;
      }
    }
    return all;
  }

  private async send(machine: Machine): Promise<void> {
    const { scheduler, random } = this.network;
    this.count += 1;
    const body = `m${this.count}`;
    const queueId = random.below(QUEUE_COUNT);
    const sentMs = scheduler.nowMs;
    // Most records have one size, so that logs that have parted still have their records at the same offsets.
    const options = { body: Buffer.from(body.padEnd(random.below(10) === 0 ? 1500 : 20)), timeoutMs: TIMEOUT_MS };
    const isDelayed = this.sendsDelayed && random.below(4) === 0;
    // A key that the broker makes contains the id of the real process.
    const key = `UNIQ_KEY\u0001${String(this.count).padStart(32, '0')}\u0002`;
    const header = { ...SEND, queueId, properties: isDelayed ? `DELAY\u00011\u0002${key}` : key };
    const answer = await this.client.invoke(machine.address, SendMessageV2, header, options).catch(() => undefined);
    if (answer?.code !== ResponseCode.SUCCESS) return;
    const { msgId = '', queueOffset = -1 } = answer.header;
    const physicalOffset = readInt64(Buffer.from(msgId, 'hex').subarray(-8), 0);
    this.auditor.acknowledge(machine, { queueId, queueOffset, physicalOffset, body, isDelayed }, sentMs);
  }

  private async readOn(machine: Machine, queueId: number): Promise<void> {
    const key = `${machine.host} ${queueId}`;
    const offset = this.positions.get(key) ?? 0;
    const bodies = await this.pull(machine, queueId, offset);
    this.positions.set(key, offset + bodies.length);
  }

  private async pull(machine: Machine, queueId: number, queueOffset: number): Promise<string[]> {
    const header = { ...PULL, queueId, queueOffset };
    const answer = await this.client.invoke(machine.address, PullMessage, header, { timeoutMs: TIMEOUT_MS }).catch(() => undefined);
    if (answer?.code !== ResponseCode.SUCCESS || answer.body === undefined) return [];
    return readRecords(answer.body).map((record, i) => {
      const body = record.body.toString().trimEnd();
      this.auditor.shown(machine, { queueId, queueOffset: queueOffset + i, physicalOffset: record.physicalOffset, body });
      return body;
    });
  }
}
