import {
  decodeLockBatchResponseBody,
  DeleteExpiredCommitlog,
  dlqTopic,
  encodeLockBatchRequestBody,
  LockBatchMq,
  type MessageExt,
  ResponseCode,
  SendMessageV2,
  StateHistory,
  stateMessage,
  stateTopicOf,
  TOOLS_GROUP,
  UnlockBatchMq,
  UpdateConsumerOffset,
} from '../../src/protocol/index.js';
import type { MemoryNetwork } from '../../testing/memory-network.js';
import type { Auditor } from './auditor.js';
import { pick } from './faults.js';
import { type Machine, SET_NAME } from './machine.js';
import { CONSUMER_GROUP, QUEUE_COUNT, type Queue, queuesOf, Sender, TOPIC } from './sender.js';

const FAILING = 'failing';
const LETTERS = dlqTopic(FAILING);
const SEND = { producerGroup: 'P', defaultTopic: 'TBW102', defaultTopicQueueNums: 1, queueId: 0, bornTimestamp: 0 };

const bodyOf = ({ body }: MessageExt) => body.toString().trimEnd();

/**
 * While files expire at once, a slow group reads the main topic, dead letters arrive, and an operator resends some of them. The group must miss
 * nothing, and every other letter must stay pending in its order.
 */
export class KeepingLoad {
  /** Set once a disk has been full. Backlogs may then be lost, and letters may change their order. */
  hadFullDisk = false;
  /** Whether a broker has reported that it has deleted a backlog, or made dead letters of it. */
  private hasReportedLoss = false;
  private readonly sender: Sender;
  /** By queue id, in order: the acknowledged letters that nobody has tried to resend. */
  private readonly undecided = Array.from({ length: QUEUE_COUNT }, () => new Set<string>());
  private readonly resent = new Set<string>();
  /** By queue id. Missing until a master has stored the start of the group. */
  private readonly positions = new Map<number, number>();

  constructor(
    private readonly network: MemoryNetwork,
    private readonly machines: readonly Machine[],
    private readonly auditor: Auditor,
    private readonly phase: { readonly isSending: boolean },
  ) {
    this.sender = new Sender(network, auditor, 'k');
  }

  start(): void {
    const { random } = this.network;
    this.repeat(600, (master) => this.addLetter(master));
    this.repeat(3000, (master) => this.resendOne(master, pick(random, queuesOf(LETTERS))));
    this.repeat(3000, (master) => this.consume(master, pick(random, queuesOf(TOPIC))));
    this.repeat(1500, () => this.sender.call(pick(random, this.machines), DeleteExpiredCommitlog, {}));
  }

  noteLoss(host: string): void {
    if (!this.hadFullDisk) this.auditor.fail(`${host} has deleted a backlog although no disk was full`);
    this.hasReportedLoss = true;
  }

  /** Call it when the logs have come to rest. */
  async check(machine: Machine): Promise<void> {
    // The first request after a power cut only finds out that its connection is gone.
    await this.sender.pull(machine, { topic: TOPIC, queueId: 0 }, 0);
    for (const queue of queuesOf(LETTERS)) {
      const expected = [...(this.undecided[queue.queueId] ?? [])];
      const pending = (await this.pendingAt(machine, queue))?.map(bodyOf) ?? [];
      const lost = expected.find((body) => !pending.includes(body));
      if (lost !== undefined)
        this.auditor.fail(`lost: the dead letter ${lost} is not pending at ${machine.host}, which has ${pending.join()}`);
      const found = [...new Set(pending)].filter((body) => expected.includes(body));
      if (!this.hadFullDisk && found.join() !== expected.join()) this.auditor.fail(`out of order: ${machine.host} has ${found.join()}`);
    }
  }

  private repeat(pauseMaxMs: number, step: (master: Machine) => Promise<unknown>): void {
    const { scheduler, random } = this.network;
    scheduler.after(random.below(pauseMaxMs), () => {
      const masters = this.machines.filter(({ isLeading }) => isLeading);
      if (masters.length === 0 || !this.phase.isSending) return this.repeat(pauseMaxMs, step);
      void step(pick(random, masters)).then(() => this.repeat(pauseMaxMs, step));
    });
  }

  private async addLetter(master: Machine): Promise<void> {
    const letter = await this.sender.send(master, { topic: LETTERS, body: this.sender.nextBody() });
    if (letter !== undefined && !this.resent.has(letter.body)) this.undecided[letter.queueId]?.add(letter.body);
  }

  private async resendOne(master: Machine, queue: Queue): Promise<void> {
    const { sender } = this;
    const mqSet = [{ ...queue, brokerName: SET_NAME }];
    const lock = encodeLockBatchRequestBody({ consumerGroup: TOOLS_GROUP, clientId: 'operator', onlyThisBroker: false, mqSet });
    const { code, body } = (await sender.call(master, LockBatchMq, {}, lock)) ?? {};
    const isLocked = code === ResponseCode.SUCCESS && body !== undefined && decodeLockBatchResponseBody(body).lockOKMQSet.length > 0;
    const pending = isLocked ? await this.pendingAt(master, queue) : undefined;
    if (pending !== undefined && pending.length > 0) {
      const letter = pick(this.network.random, pending);
      this.resent.add(bodyOf(letter));
      this.undecided[queue.queueId]?.delete(bodyOf(letter));
      const marks = [{ from: letter.queueOffset, to: letter.queueOffset + 1, state: 'resent' } as const];
      const { body: record, ...header } = stateMessage(FAILING, { queueId: queue.queueId, isSnapshot: false, marks });
      await sender.call(master, SendMessageV2, { ...SEND, ...header }, record);
    }
    await sender.call(master, UnlockBatchMq, {}, lock);
  }

  /** @returns undefined if a read has failed */
  private async pendingAt(machine: Machine, queue: Queue): Promise<MessageExt[] | undefined> {
    const letters = await this.readAll(machine, queue);
    const records = await this.readAll(machine, { topic: stateTopicOf(FAILING), queueId: 0 });
    // Letters that expire during these reads may have lost their states.
    const { minOffset } = await this.sender.pull(machine, queue, 0, TOOLS_GROUP);
    if (letters?.[0] === undefined || records === undefined || minOffset === undefined) return undefined;
    const [{ queueOffset: from, physicalOffset: physicalStart }] = letters;
    const history = new StateHistory({ ...queue, from, to: from + letters.length, physicalStart });
    history.addPage(records);
    const states = history.statesWith(0);
    return letters.filter(({ queueOffset }) => queueOffset >= minOffset && states.statusAt(queueOffset).state === 'pending');
  }

  private async readAll(machine: Machine, queue: Queue): Promise<MessageExt[] | undefined> {
    const messages: MessageExt[] = [];
    for (let offset = 0; ;) {
      const { records, nextOffset, minOffset = 0, code } = await this.sender.pull(machine, queue, offset, TOOLS_GROUP);
      if (code === ResponseCode.TOPIC_NOT_EXIST) return [];
      if (nextOffset === undefined) return undefined;
      messages.push(...records);
      // A slave does not redirect a pull from before the start of its queue.
      if (Math.max(nextOffset, minOffset) <= offset) return messages;
      offset = Math.max(nextOffset, minOffset);
    }
  }

  private async consume(master: Machine, queue: Queue): Promise<void> {
    const position = this.positions.get(queue.queueId);
    const { records, minOffset, maxOffset } = await this.sender.pull(master, queue, position ?? 0);
    if (minOffset === undefined || maxOffset === undefined) return;
    if (position !== undefined && position < minOffset && !this.hasReportedLoss)
      this.auditor.fail(`lost in silence: ${master.host} begins at offset ${minOffset} of queue ${queue.queueId}, after ${position}`);
    const commitOffset = position === undefined ? maxOffset : Math.max(minOffset, position + records.length);
    if (position !== undefined) this.positions.set(queue.queueId, commitOffset);
    const answer = await this.sender.call(master, UpdateConsumerOffset, { ...queue, consumerGroup: CONSUMER_GROUP, commitOffset });
    if (answer?.code === ResponseCode.SUCCESS) this.positions.set(queue.queueId, commitOffset);
  }
}
