import { DeleteExpiredCommitlog, UpdateAndCreateTopic } from '../../src/protocol/index.js';
import type { MemoryNetwork } from '../../testing/memory-network.js';
import { agingConfig } from './aging.js';
import { nameOf, type Auditor, type Sighting } from './auditor.js';
import { ChangeLoad, changingConfig } from './change-load.js';
import { DeferredLoad, deferringConfig } from './deferred-load.js';
import { pick } from './faults.js';
import { KeepingLoad } from './keeping-load.js';
import type { Machine } from './machine.js';
import { orderingConfig, OrderlyLoad } from './orderly-load.js';
import { PopLoad } from './pop-load.js';
import { QuietLoad } from './quiet-load.js';
import { RecreatedLoad } from './recreated-load.js';
import { QUEUE_COUNT, queuesOf, Sender, TOPIC, type Queue } from './sender.js';

const PAUSE_MAX_MS = 250;
const LARGE_SIZE = 1500;
const TOPIC_CONFIG = {
  topic: TOPIC,
  defaultTopic: 'TBW102',
  readQueueNums: QUEUE_COUNT,
  writeQueueNums: QUEUE_COUNT,
  perm: 6,
  topicFilterType: 'SINGLE_TAG',
  order: false,
};

/** What a run does besides sending and reading, and the settings that this needs. */
export const profiles = {
  plain: {},
  deferring: deferringConfig,
  expiring: { fileReservedTime: 0, deleteWhen: '', cleanResourceInterval: 1000 },
  keeping: { fileReservedTime: 0, deleteWhen: '', cleanResourceInterval: 500, flushConsumeQueueThoroughInterval: 1000 },
  recreating: {},
  popping: {},
  changing: changingConfig,
  ordering: orderingConfig,
  aging: agingConfig,
  owing: agingConfig,
  // Without this checksum, a changed bit outside the body cannot always be noticed.
  ailing: { ...deferringConfig, enabledAppendPropCRC: true, flushConsumerOffsetInterval: 1000 },
} as const;

export type Profile = keyof typeof profiles;

/** Sends to all machines that take themselves for the master, and reads from all. */
export class Workload {
  isSending = true;
  isReading = true;
  /** Whether messages may wait for a time of the wall clock. */
  defers = false;
  /** False if the faults include steps of a wall clock. */
  hasSteadyClocks = true;
  /** Whether a master has asked its operator to check the number of queues. Stays set: a later master may have the wrong number. */
  isTopicRestored = false;
  /** Hosts that have reported a disk error of their index, which may then lack keys until the next start. */
  readonly failedIndexes = new Set<string>();
  readonly quiet: QuietLoad | undefined;
  readonly orderly: OrderlyLoad | undefined;
  readonly deferred: DeferredLoad | undefined;
  readonly keeping: KeepingLoad | undefined;
  private readonly sender: Sender;
  private readonly recreated: RecreatedLoad | undefined;
  private readonly popped: PopLoad | undefined;
  private readonly queues: readonly Queue[];
  private readonly positions = new Map<string, number>();

  constructor(
    private readonly network: MemoryNetwork,
    private readonly machines: readonly Machine[],
    private readonly auditor: Auditor,
    private readonly profile: Profile,
  ) {
    this.sender = new Sender(network, auditor, 'm');
    const ages = profile === 'aging' || profile === 'owing';
    this.deferred = profile === 'deferring' || profile === 'ailing' || ages ? new DeferredLoad(network, machines, auditor) : undefined;
    this.recreated = profile === 'recreating' ? new RecreatedLoad(network, machines, auditor, this) : undefined;
    this.orderly = profile === 'ordering' ? new OrderlyLoad(network, machines, auditor) : undefined;
    this.quiet = ages ? new QuietLoad(network, machines, auditor, this) : undefined;
    this.popped = profile === 'popping' ? new PopLoad(network, machines, auditor, this) : undefined;
    this.keeping = profile === 'keeping' ? new KeepingLoad(network, machines, auditor, this) : undefined;
    this.queues = [...queuesOf(TOPIC), ...(this.deferred?.queues ?? [])];
  }

  start(): void {
    this.recreated?.start();
    this.popped?.start(this.sender.stored);
    this.quiet?.start();
    this.orderly?.start();
    this.keeping?.start();
    if (this.profile === 'changing') new ChangeLoad(this.network, this.machines, this.auditor, this).start();
    this.step();
  }

  private step(): void {
    const { machines, sender } = this;
    const { scheduler, random } = this.network;
    scheduler.after(random.below(PAUSE_MAX_MS), () => this.step());
    // Each change of a topic appends a marker, so it waits too while the logs come to rest.
    if (!this.isReading) return;
    if (this.isTopicRestored) for (const one of machines) if (one.isLeading) void sender.call(one, UpdateAndCreateTopic, TOPIC_CONFIG);
    this.deferred?.greetMasters();
    if (this.isSending) this.sendToMasters();
    const machine = pick(random, machines);
    const hasSent = sender.count > 0 || this.auditor.awaited.size > 0;
    if (hasSent && machine.running !== undefined) void this.readOn(machine, pick(random, this.queues));
    if (this.profile === 'expiring' && random.below(20) === 0) void sender.call(machine, DeleteExpiredCommitlog, {});
  }

  /** Makes the consumers start over, so that they meet old records. */
  rewind(): void {
    this.positions.clear();
  }

  sendToMasters(): void {
    for (const machine of this.machines) if (machine.isLeading) void this.send(machine);
  }

  /** Only in the profile `owing`, because these messages keep the timer's queue from falling quiet. */
  sendLongDelays(master: Machine): void {
    if (this.profile === 'owing') this.deferred?.sendLongDelays(master);
  }

  /** @returns the names of all messages that the machine serves */
  async readAll(machine: Machine): Promise<Set<string>> {
    const names = new Set(await this.recreated?.readAll(machine));
    await this.sender.readToEnd(machine, this.queues, async (queue, offset) => {
      const { messages, nextOffset } = await this.pull(machine, queue, offset);
      for (const message of messages) names.add(nameOf(message));
      return nextOffset;
    });
    return names;
  }

  async checkIndex(machine: Machine): Promise<void> {
    const { sender, auditor } = this;
    if (this.failedIndexes.has(machine.host)) return;
    for (const message of sender.stored)
      if (!(await sender.finds(machine, message)) && !auditor.hasExpired(machine, message))
        auditor.fail(`not indexed: ${machine.host} does not find ${nameOf(message)} by its key`);
  }

  private get fillsSegments(): boolean {
    return this.profile === 'expiring' || this.profile === 'keeping' || (this.quiet !== undefined && !this.defers);
  }

  private async send(machine: Machine): Promise<void> {
    const { sender, deferred, defers } = this;
    const { random } = this.network;
    if (defers && deferred !== undefined && random.below(2) === 0) return deferred.send(machine, this.hasSteadyClocks);
    const isLarge = random.below(this.fillsSegments ? 2 : 10) === 0;
    const isDelayed = defers && !this.fillsSegments && random.below(4) === 0;
    const draft = { body: sender.nextBody(), ...(isLarge && { size: LARGE_SIZE }), ...(isDelayed && { deferral: { DELAY: '1' } }) };
    if ((await sender.send(machine, draft)) !== undefined && isDelayed) this.auditor.due.add(nameOf({ topic: TOPIC, body: draft.body }));
  }

  private async readOn(machine: Machine, queue: Queue): Promise<void> {
    const key = `${machine.host} ${queue.topic} ${queue.queueId}`;
    const { messages, nextOffset } = await this.pull(machine, queue, this.positions.get(key) ?? 0);
    this.positions.set(key, nextOffset);
    const [first] = messages;
    if (first?.topic === TOPIC && this.isSending && this.defers) await this.deferred?.sendBack(first);
  }

  private async pull(machine: Machine, queue: Queue, queueOffset: number): Promise<{ messages: Sighting[]; nextOffset: number }> {
    const { records, minOffset = 0 } = await this.sender.pull(machine, queue, queueOffset);
    if (records.length === 0) return { messages: [], nextOffset: Math.max(queueOffset, minOffset) };
    // A read passes over the messages that have just expired.
    const first = (this.auditor.expiredBelow > 0 ? records[0]?.queueOffset : undefined) ?? queueOffset;
    const messages = records.map(({ body, physicalOffset, storeTimestamp }, i) => {
      const message = { ...queue, queueOffset: first + i, physicalOffset, body: body.toString().trimEnd() };
      this.auditor.shown(machine, message, storeTimestamp);
      return message;
    });
    return { messages, nextOffset: first + records.length };
  }
}
