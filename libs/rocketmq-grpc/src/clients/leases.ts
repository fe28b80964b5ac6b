import type { Clock } from 'rocketmq-core/internal/runtime';
import {
  AckMessage,
  ChangeMessageInvisibletime,
  ConsumerSendMsgBack,
  encodePopHandle,
  ORDERED_REVIVE_QUEUE,
  ResponseCode,
  storedPopTopic,
} from 'rocketmq-core/internal/protocol';
import { type BrokerLink, oneAttempt, type Patience } from '../cluster/broker-link.js';
import type { Receipt } from '../messages/handles.js';
import { succeeded } from '../wire/status.js';
import type { BulkRequests } from './bulk-requests.js';

/** The invisible time of a push consumer's message, and of each renewal. Apache's grows to an hour, for which a dead proxy then hides the message. */
export const RENEWAL_MS = 60_000;
/** As Java: ProxyConfig.renewMaxTimeMillis. */
const RENEWING_MS_MAX = 3 * 3_600_000;
/** The acknowledgements that are kept for a repetition. A broker saves them every 5 s, and a fail-over takes some more. */
const RECENT_ACKS = { countMax: 4096, ageMsMax: 20_000 };
const PATIENTLY: Patience = { leftMs: () => Infinity, isOver: false };
export const IN_BACKGROUND = oneAttempt(3000);

/** The broker has no such lease, queue or retry topic. */
const staleCodes: ReadonlySet<number> = new Set([ResponseCode.NO_MESSAGE, ResponseCode.MESSAGE_ILLEGAL, ResponseCode.TOPIC_NOT_EXIST]);

interface Renewed {
  /** The newest one, which is the only one that Apache's brokers accept. */
  receipt: Receipt;
  readonly attempt: number;
  untilMs: number;
  dueAtMs: number;
  renewing: Promise<void> | undefined;
}

/** Two groups or topics can have equal handles. `join` gives a flat string, while V8 keeps a concatenation as a far larger tree of its parts. */
const keyOf = ({ group, topic, handle }: Receipt): string => [group, topic, encodePopHandle(handle)].join(' ');

function headerOf({ group, topic, handle }: Receipt) {
  const { retryFlag, queueId, queueOffset: offset } = handle;
  return { consumerGroup: group, topic: storedPopTopic(group, topic, retryFlag), queueId, offset, extraInfo: encodePopHandle(handle) };
}

/** The messages that one client has in flight. The SDKs leave it to the gateway to keep those of a push consumer invisible. */
export class Leases {
  private readonly renewed = new Map<string, Renewed>();
  private isRenewing = false;
  /** Of ordered messages, oldest first. */
  private recentAcks: { readonly receipt: Receipt; readonly atMs: number }[] = [];

  constructor(
    private readonly link: BrokerLink,
    private readonly clock: Clock,
    private readonly bulk: BulkRequests,
  ) {
    link.remoting.onClose(() => this.repeatRecentAcks());
  }

  /** @returns false when the broker cannot have given the handle. @throws Refusal, OperationFailed */
  async ack(receipt: Receipt, patience: Patience): Promise<boolean> {
    const request = { brokerName: receipt.handle.brokerName, header: headerOf(receipt) };
    const answer = await this.link.forward(receipt.topic, AckMessage, patience, () => request);
    if (staleCodes.has(answer.code)) return false;
    succeeded(answer);
    if (receipt.handle.reviveQid === ORDERED_REVIVE_QUEUE) this.recentAcks.push({ receipt, atMs: this.clock.monotonic() });
    return true;
  }

  /**
   * @param suspend the next delivery does not count as a further attempt
   * @returns undefined when the message is no longer in flight. @throws Refusal, OperationFailed
   */
  async change(receipt: Receipt, terms: { invisibleTime: number; suspend?: boolean }, patience: Patience): Promise<Receipt | undefined> {
    const { topic, handle } = receipt;
    const request = { brokerName: handle.brokerName, header: { ...headerOf(receipt), ...terms } };
    const answer = await this.link.forward(topic, ChangeMessageInvisibletime, patience, () => request);
    if (staleCodes.has(answer.code)) return undefined;
    const { popTime = handle.popTime, invisibleTime = terms.invisibleTime, reviveQid = handle.reviveQid } = succeeded(answer).header;
    return { ...receipt, handle: { ...handle, startOffset: handle.queueOffset, popTime, invisibleTime, reviveQid } };
  }

  /** Makes the message a dead letter. @throws Refusal, OperationFailed */
  async giveUp(receipt: Receipt, patience: Patience): Promise<void> {
    const { group, topic, handle, physicalOffset: offset } = receipt;
    const header = { group, offset, originTopic: topic, delayLevel: -1, maxReconsumeTimes: 0 };
    succeeded(await this.link.forward(topic, ConsumerSendMsgBack, patience, () => ({ brokerName: handle.brokerName, header })));
    await this.ack(receipt, patience);
  }

  /** Lets other consumers have the messages at once. Where that fails, they get them at the end of the invisible time. */
  handBack(receipts: readonly Receipt[], suspend = true): Promise<void> {
    return this.bulk.run(receipts, async (given) =>
      this.change((await this.stopRenewing(given)).receipt, { invisibleTime: 0, suspend }, IN_BACKGROUND),
    );
  }

  /** @param suspend false counts an attempt, so that a message which kills its consumers becomes a dead letter */
  handBackRenewed(suspend: boolean): Promise<void> {
    const all = [...this.renewed.values()];
    this.renewed.clear();
    return this.bulk.run(all, async (lease) => {
      await lease.renewing;
      await this.change(lease.receipt, { invisibleTime: 0, suspend }, IN_BACKGROUND);
    });
  }

  startRenewing(receipt: Receipt, attempt: number): void {
    const nowMs = this.clock.monotonic();
    this.renewed.set(keyOf(receipt), {
      receipt,
      attempt,
      untilMs: nowMs + RENEWING_MS_MAX,
      dueAtMs: nowMs + RENEWAL_MS / 2,
      renewing: undefined,
    });
  }

  /** A response can vanish with its connection while the client lives on. Its messages would then be renewed for hours. */
  async expireUnless(isReceived: Promise<boolean>, receipts: readonly Receipt[]): Promise<void> {
    if (await isReceived) return;
    for (const receipt of receipts) {
      const lease = this.renewed.get(keyOf(receipt));
      if (lease !== undefined) lease.untilMs = lease.dueAtMs;
    }
  }

  /** @param given as the client has it @returns the newest receipt; with the number of its attempt if it was being renewed */
  async stopRenewing(given: Receipt): Promise<{ readonly receipt: Receipt; readonly attempt?: number }> {
    if (this.renewed.size === 0) return { receipt: given };
    const key = keyOf(given);
    const lease = this.renewed.get(key);
    if (lease === undefined) return { receipt: given };
    this.renewed.delete(key);
    await lease.renewing;
    return lease;
  }

  forgetOldAcks(nowMs: number): void {
    this.recentAcks = this.recentAcks.slice(-RECENT_ACKS.countMax).filter(({ atMs }) => nowMs - atMs < RECENT_ACKS.ageMsMax);
  }

  /** Never rejects. A failed renewal stays due. */
  async renewDue(nowMs: number): Promise<void> {
    if (this.isRenewing || this.renewed.size === 0) return;
    const due: string[] = [];
    for (const [key, { untilMs, dueAtMs }] of this.renewed) {
      if (nowMs >= untilMs) this.renewed.delete(key);
      else if (nowMs >= dueAtMs) due.push(key);
    }
    this.isRenewing = true;
    await this.bulk.run(due, async (key) => {
      const lease = this.renewed.get(key);
      if (lease !== undefined) await (lease.renewing = this.renew(key, lease).catch(() => undefined));
    });
    this.isRenewing = false;
  }

  /** A lost master takes its last acknowledgements along, and their leases would block ordered queues at the next one. A stale handle has no effect. */
  private repeatRecentAcks(): void {
    if (!this.link.isClosing) void this.bulk.run(this.recentAcks.splice(0), ({ receipt }) => this.ack(receipt, PATIENTLY));
  }

  private async renew(key: string, lease: Renewed): Promise<void> {
    const receipt = await this.change(lease.receipt, { invisibleTime: RENEWAL_MS }, IN_BACKGROUND);
    if (receipt === undefined) return void this.renewed.delete(key);
    lease.receipt = receipt;
    lease.renewing = undefined;
    lease.dueAtMs = this.clock.monotonic() + RENEWAL_MS / 2;
  }
}
