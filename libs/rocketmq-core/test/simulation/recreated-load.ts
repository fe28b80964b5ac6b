import { DeleteTopicInBroker, QueryConsumerOffset, ResponseCode, UpdateConsumerOffset } from '../../src/protocol/index.js';
import type { MemoryNetwork } from '../../testing/memory-network.js';
import { nameOf, type Auditor } from './auditor.js';
import { pick } from './faults.js';
import type { Machine } from './machine.js';
import { CONSUMER_GROUP, QUEUE_COUNT, queuesOf, Sender } from './sender.js';

const TOPIC = 'R';
const PAUSE_MAX_MS = 120;

const nameOfRecord = ({ body }: { body: Buffer }) => nameOf({ topic: TOPIC, body: body.toString().trimEnd() });

/**
 * A topic that is deleted and used again, and a group that consumes it from its committed offsets. The log records no deletion, so each
 * replica finds out by itself. The steps follow each other, so that no commit for a deleted topic reaches its successor.
 */
export class RecreatedLoad {
  private readonly sender: Sender;
  private readonly sinceDeletion: string[] = [];

  constructor(
    private readonly network: MemoryNetwork,
    private readonly machines: readonly Machine[],
    private readonly auditor: Auditor,
    private readonly phase: { readonly isSending: boolean },
  ) {
    this.sender = new Sender(network, auditor, 'r');
  }

  start(): void {
    const { scheduler, random } = this.network;
    scheduler.after(random.below(PAUSE_MAX_MS), () => void this.step().then(() => this.start()));
  }

  /** @returns the names of all messages of the topic that the machine serves */
  async readAll(machine: Machine): Promise<string[]> {
    const names: string[] = [];
    await this.sender.readToEnd(machine, queuesOf(TOPIC), async (queue, offset) => {
      const { records, minOffset = 0 } = await this.sender.pull(machine, queue, offset);
      names.push(...records.map(nameOfRecord));
      return Math.max(offset + records.length, minOffset);
    });
    return names;
  }

  private async step(): Promise<void> {
    const { random } = this.network;
    const masters = this.machines.filter(({ isLeading }) => isLeading);
    if (masters.length === 0 || (!this.phase.isSending && this.auditor.awaited.size === 0)) return;
    const master = pick(random, masters);
    if (!this.phase.isSending || random.below(3) === 0) return this.consume(master);
    return random.below(10) === 0 ? this.delete(master) : this.send(master);
  }

  private async send(master: Machine): Promise<void> {
    const body = this.sender.nextBody();
    const name = nameOf({ topic: TOPIC, body });
    this.auditor.awaited.add(name);
    if ((await this.sender.send(master, { body, topic: TOPIC })) === undefined) this.auditor.awaited.delete(name);
    else {
      this.auditor.due.add(name);
      this.sinceDeletion.push(name);
    }
  }

  private async delete(master: Machine): Promise<void> {
    for (const name of this.sinceDeletion.splice(0)) {
      this.auditor.awaited.delete(name);
      this.auditor.due.delete(name);
    }
    // A request without an answer may still be on its way, and the next one cannot overtake it.
    while ((await this.sender.call(master, DeleteTopicInBroker, { topic: TOPIC })) === undefined && this.phase.isSending)
      await this.sender.pause(PAUSE_MAX_MS);
  }

  private async consume(master: Machine): Promise<void> {
    const { sender, auditor } = this;
    const position = { consumerGroup: CONSUMER_GROUP, topic: TOPIC, queueId: this.network.random.below(QUEUE_COUNT) };
    const committed = await sender.call(master, QueryConsumerOffset, position);
    if (committed === undefined) return;
    const offset = committed.code === ResponseCode.SUCCESS ? (committed.header.offset ?? 0) : 0;
    const { records, nextOffset } = await sender.pull(master, position, offset);
    for (const record of records) auditor.awaited.delete(nameOfRecord(record));
    if (nextOffset !== undefined) await sender.call(master, UpdateConsumerOffset, { ...position, commitOffset: nextOffset });
  }
}
