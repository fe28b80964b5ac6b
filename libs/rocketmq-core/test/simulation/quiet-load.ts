import { DeleteTopicInBroker, encodeHeartbeatData, HeartBeat, PullMessage, readRecords, ResponseCode } from '../../src/protocol/index.js';
import { PullFlag } from '../../src/broker/pulling/pull-admission.js';
import type { MemoryNetwork } from '../../testing/memory-network.js';
import { PLAIN_PULL } from '../../testing/pull-fields.js';
import { nameOf, type Auditor } from './auditor.js';
import { pick } from './faults.js';
import type { Machine } from './machine.js';
import { QUEUE_COUNT, Sender } from './sender.js';

const TOPIC = 'Q';
const GROUP = 'running';
const PAUSE_MAX_MS = 150;
const HEARTBEAT = encodeHeartbeatData({
  clientID: GROUP,
  producerDataSet: [],
  consumerDataSet: [
    { groupName: GROUP, consumeType: 'CONSUME_PASSIVELY', messageModel: 'CLUSTERING', subscriptionDataSet: [], unitMode: false },
  ],
  heartbeatFingerprint: 0,
  withoutSub: false,
});

/**
 * A topic that falls quiet, and a consumer that runs all the time. As the real ones, the consumer keeps its offsets in memory and goes
 * wherever a master tells it to. It must get every acknowledged message, and the offsets of a queue must rise.
 */
export class QuietLoad {
  isSending = true;
  isConsuming = true;
  private readonly sender: Sender;
  private readonly lastOffsets = new Map<number, number>();
  private readonly positions = new Map<number, number>();
  private running: Promise<unknown> = Promise.resolve();

  constructor(
    private readonly network: MemoryNetwork,
    private readonly machines: readonly Machine[],
    private readonly auditor: Auditor,
    private readonly phase: { readonly isSending: boolean },
  ) {
    this.sender = new Sender(network, auditor, 'q');
  }

  start(): void {
    const { scheduler, random } = this.network;
    scheduler.after(random.below(PAUSE_MAX_MS), () => void (this.running = this.step().then(() => this.start())));
  }

  /** The next message makes the topic again. Sending and consuming must have been switched off. */
  async deleteTopic(master: Machine): Promise<void> {
    await this.running;
    const answer = await this.sender.call(master, DeleteTopicInBroker, { topic: TOPIC });
    if (answer?.code !== ResponseCode.SUCCESS) this.auditor.fail(`the topic ${TOPIC} is not deleted: ${answer?.remark}`);
    this.lastOffsets.clear();
  }

  private async step(): Promise<void> {
    const { random } = this.network;
    const masters = this.machines.filter(({ isLeading }) => isLeading);
    if (masters.length === 0) return;
    const master = pick(random, masters);
    if (this.isSending && this.phase.isSending) await this.send(master);
    if (this.isConsuming) await this.consume(master, random.below(QUEUE_COUNT));
  }

  private async send(master: Machine): Promise<void> {
    const { auditor, sender } = this;
    const sent = await sender.send(master, { body: sender.nextBody(), topic: TOPIC });
    if (sent === undefined) return;
    const { queueId, queueOffset } = sent;
    const last = this.lastOffsets.get(queueId) ?? -1;
    if (queueOffset <= last) auditor.fail(`offsets go back: ${master.host} continues queue ${queueId} at ${queueOffset}, after ${last}`);
    this.lastOffsets.set(queueId, queueOffset);
    auditor.awaited.add(nameOf(sent));
  }

  private async consume(master: Machine, queueId: number): Promise<void> {
    const { auditor, sender } = this;
    const queueOffset = this.positions.get(queueId) ?? 0;
    const commit = { sysFlag: PLAIN_PULL.sysFlag | PullFlag.COMMIT_OFFSET, commitOffset: queueOffset };
    await sender.call(master, HeartBeat, {}, HEARTBEAT);
    const answer = await sender.call(master, PullMessage, {
      ...PLAIN_PULL,
      ...commit,
      consumerGroup: GROUP,
      topic: TOPIC,
      queueId,
      queueOffset,
    });
    this.positions.set(queueId, answer?.header.nextBeginOffset ?? queueOffset);
    if (answer?.code !== ResponseCode.SUCCESS) return;
    for (const { body } of readRecords(answer.body ?? Buffer.alloc(0)))
      auditor.awaited.delete(nameOf({ topic: TOPIC, body: body.toString().trimEnd() }));
  }
}
