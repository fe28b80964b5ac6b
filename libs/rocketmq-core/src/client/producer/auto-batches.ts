import { isRetryTopic, ResponseCode } from '../../protocol/index.js';
import { type Clock, countdown } from '../../runtime/index.js';
import type { ProducerSettings } from '../config/producer-options.js';
import { isSendFailed } from '../errors.js';
import type { Patience, SendOptions } from '../message-types.js';
import { batchPayload, type CheckedMessage, singlePayload } from './outgoing.js';
import type { Sender, Stored } from './sender.js';

/** A batch is complete at either limit. */
const COUNT_MAX = 32;
const SIZE_MAX = 32 * 1024;
/** Characters. Near the limit for properties, a message would pass in a batch and fail alone, where the broker adds some. */
const PROPERTIES_LENGTH_MAX = 8 * 1024;

// A class for the same reason as CheckedMessage.
class JoinedSend {
  constructor(
    readonly message: CheckedMessage,
    readonly patience: Patience | undefined,
    readonly resolve: (stored: Stored | Promise<Stored>) => void,
    readonly reject: (error: unknown) => void,
  ) {}
}

interface Batch {
  readonly sends: JoinedSend[];
  size: number;
}

/** Sends are dealt to one batch for each queue of the topic, so that a burst reaches as many consumers as it does without batches. */
interface Deal {
  readonly batches: Batch[];
  readonly queueCount: number;
  dealt: number;
}

interface AutoBatchParts {
  readonly settings: ProducerSettings;
  readonly sender: Pick<Sender, 'send' | 'brokersOf'>;
  readonly clock: Clock;
}

/** Brokers do not tell their size limit, and have one code for every message that they cannot store. */
export const isRefusedContent = (error: unknown): boolean =>
  isSendFailed(error) && error.retrySafe && error.responseCode === ResponseCode.MESSAGE_ILLEGAL;

const isSpecial = ({ delayed, hasPriority, reply, fifoKey }: CheckedMessage): boolean =>
  delayed || hasPriority || reply || fifoKey !== undefined;

/** A batch waits for as long as the failure of any of its messages would go unnoticed. */
function sharedPatience(sends: readonly JoinedSend[]): Patience | undefined {
  const first = sends[0]?.patience;
  return first && { waitMs: first.waitMs, isObserved: () => sends.every(({ patience }) => patience?.isObserved() !== false) };
}

/** The option `autoBatch`: joins the sends to a topic that begin in one turn of the event loop. No message waits for a timer. */
export class AutoBatches {
  private open = new Map<string, Deal>();

  constructor(private readonly parts: AutoBatchParts) {}

  /** Whether a batch can do all that the send asks for. Apache's proxy takes the type of a batch from its envelope, which has no sharding key. */
  accepts(message: CheckedMessage, { queue, selector, shardingKey, timeoutMs, signal }: SendOptions): boolean {
    if ((queue ?? selector ?? shardingKey ?? timeoutMs ?? signal) !== undefined) return false;
    if (isSpecial(message) || !message.waitStoreMsgOK || isRetryTopic(message.topic)) return false;
    const isSmall = message.body.length < Math.min(SIZE_MAX, this.parts.settings.compressMsgBodyOverHowmuch);
    return isSmall && message.properties.length <= PROPERTIES_LENGTH_MAX;
  }

  /** @returns the answer as if the message had been sent alone @throws SendFailed */
  send(message: CheckedMessage, patience?: Patience): Promise<Stored> {
    const key = patience === undefined ? message.topic : `${message.topic} ${patience.waitMs}`;
    return new Promise((resolve, reject) => {
      if (this.open.size === 0) this.parts.clock.nextTurn(() => this.endTurn());
      const batch = this.nextBatch(key, message.topic);
      batch.size += message.body.length + message.properties.length;
      if (batch.sends.push(new JoinedSend(message, patience, resolve, reject)) < COUNT_MAX && batch.size < SIZE_MAX) return;
      batch.size = 0;
      void this.sendTogether(batch.sends.splice(0));
    });
  }

  private nextBatch(key: string, topic: string): Batch {
    let deal = this.open.get(key);
    // While the route is unknown, each send leaves alone.
    if (deal === undefined)
      this.open.set(key, (deal = { batches: [], queueCount: this.parts.sender.brokersOf(topic, undefined).length || Infinity, dealt: 0 }));
    return (deal.batches[deal.dealt++ % deal.queueCount] ??= { sends: [], size: 0 });
  }

  private endTurn(): void {
    const { open } = this;
    this.open = new Map();
    for (const { batches } of open.values()) for (const { sends } of batches) void this.sendTogether(sends);
  }

  /** Settles each send, and never rejects. */
  private async sendTogether(sends: readonly JoinedSend[]): Promise<void> {
    const { sender, settings, clock } = this.parts;
    const { sendMsgTimeoutMs: timeoutMs, waitForBrokerMs } = settings;
    if (sends.length < 2) return this.sendEach(sends, timeoutMs);
    const leftMs = countdown(clock, timeoutMs);
    const patience = sharedPatience(sends);
    try {
      const messages = sends.map(({ message }) => message);
      const room = { count: messages.length, bytes: messages.reduce((bytes, { body }) => bytes + body.length, 0) };
      const stored = await sender.send(batchPayload(messages), 'any', { timeoutMs, waitForBrokerMs, patience, room });
      const offsetIds = stored.msgId.split(',');
      sends.forEach(({ message, resolve }, at) => {
        resolve({ ...stored, queueOffset: stored.queueOffset + at, msgId: offsetIds[at] ?? '', transactionId: message.messageId });
      });
    } catch (error) {
      // A batch that has waited for its broker has no time left.
      if (isRefusedContent(error)) this.sendEach(sends, (patience?.waitMs ?? waitForBrokerMs) > 0 ? timeoutMs : leftMs());
      else for (const { reject } of sends) reject(error);
    }
  }

  private sendEach(sends: readonly JoinedSend[], timeoutMs: number): void {
    const { sender, settings } = this.parts;
    const limits = { timeoutMs, waitForBrokerMs: settings.waitForBrokerMs };
    for (const { message, patience, resolve } of sends)
      resolve(sender.send(singlePayload(message, settings), 'any', { ...limits, patience }));
  }
}
