import type { RequestCheck } from '../../auth/index.js';
import { CheckTransactionState, PropertyName, type MessageExt } from '../../protocol/index.js';
import type { Peer } from '../../remoting/index.js';
import type { ProducerTable } from '../clients/producer-table.js';
import type { BrokerIdentity } from '../config/listen-address.js';
import { CheckWindow } from './check-window.js';
import { askedRecord, checkTimesOf, halfTargetOf, type HalfTarget } from './half-message.js';

/** As Java: ProducerManager.getAvailableChannel. */
const TRIES_MAX = 3;

/** Asks a producer for the state of its transaction. As Java: AbstractTransactionalMessageCheckListener.sendCheckMessage. */
export class CheckBack {
  private readonly window = new CheckWindow();

  constructor(
    private readonly producers: Pick<ProducerTable, 'members'>,
    private readonly identity: () => BrokerIdentity,
    private readonly access: Pick<RequestCheck, 'mayEndTransaction'> | undefined,
    private readonly halfAt: (physicalOffset: number) => Promise<MessageExt | undefined>,
  ) {}

  /** Whether a producer of the group is connected. */
  canAsk(target: HalfTarget): boolean {
    return this.peersOf(target).length > 0;
  }

  /** @returns whether the request was written to a connection, or waits until the group has answered earlier ones */
  ask(half: MessageExt, target: HalfTarget): boolean {
    return !this.window.admit(target.group, half) || this.send(half, target);
  }

  /** Never rejects. */
  async answered(group: string, queueOffset: number): Promise<void> {
    const next = this.window.answered(group, queueOffset);
    if (next !== undefined) await this.sendAt(next);
  }

  async beginRound(): Promise<void> {
    for (const physicalOffset of this.window.reset()) await this.sendAt(physicalOffset);
  }

  /** A half message that cannot be read is left to the next round, which reports the failure. */
  private async sendAt(physicalOffset: number): Promise<void> {
    const half = await this.halfAt(physicalOffset).catch(() => undefined);
    const target = half && halfTargetOf(half);
    if (half !== undefined && target !== undefined) this.send(half, target);
  }

  /** Asks the producers of the group in turn. */
  private send(half: MessageExt, target: HalfTarget): boolean {
    const peers = this.peersOf(target);
    const { brokerName, messageId } = this.identity();
    const transactionId = half.properties.get(PropertyName.UNIQ_KEY);
    // Java has one counter for all messages, so a message can reach the same producer in every round, even one that cannot decide it.
    const first = Buffer.from(transactionId ?? '').reduce((sum, byte) => sum + byte, checkTimesOf(half));
    const header = {
      // Java names the topic of half messages. Its clients repeat the name in their answer, which access control then refuses.
      topic: target.topic,
      tranStateTableOffset: half.queueOffset,
      commitLogOffset: half.physicalOffset,
      msgId: transactionId,
      transactionId,
      offsetMsgId: messageId(half.physicalOffset),
      bname: brokerName,
    };
    const body = askedRecord(half, target);
    for (let tries = 0; tries < Math.min(TRIES_MAX, peers.length); tries += 1) {
      const peer = peers[(first + tries) % peers.length];
      if (peer?.oneway(CheckTransactionState, header, { body }) === true) return true;
    }
    return false;
  }

  /** A check contains the message, so it goes only to users of its topic. Java asks every member of the group. */
  private peersOf({ group, topic }: HalfTarget): Peer[] {
    return (this.producers.members(group) ?? [])
      .filter((member) => !member.peer.closed && (this.access?.mayEndTransaction(member, topic) ?? true))
      .map(({ peer }) => peer);
  }
}
