import { isOperationFailed, messageOf } from '../../../../base/index.js';
import {
  COPIED_FORWARD,
  DefaultReason,
  FIRST_RETRY_LEVEL,
  formatHost,
  isDlqTopic,
  isRetryTopic,
  type MessageExt,
  type MessageQueue,
  printProperties,
  PropertyName,
  reasonText,
  ResponseCode,
  RETRY_REASON,
  retryTopic,
  shardingKeyOf,
  SysFlag,
  VersionGate,
} from '../../../../protocol/index.js';
import type { Logger } from '../../../../runtime/index.js';
import { isSendFailed } from '../../../errors.js';
import type { BrokerCalls } from '../../../instance/calls.js';
import type { RouteTable } from '../../../instance/route-table.js';
import type { SendStatusTable } from '../../../producer/confirmation.js';
import type { Payload } from '../../../producer/outgoing.js';
import type { Sender, Target } from '../../../producer/sender.js';
import { failuresOf, messageIdOf, originalTopic } from '../../../received-message.js';
import { isOfInnerBatch } from '../../inner-batch.js';
import { DEAD_LETTER_ORIGIN, DEAD_LETTER_ORIGIN_QUEUE, DEAD_LETTER_REASON, originQueueText } from '../../../reserved-names.js';
import type { GroupLimits } from './group-limits.js';
import { brokerDelay } from './next-delivery.js';
import { retryDelay, type RetryDelay } from './retry-delay.js';
import type { Failure } from './verdicts.js';

export interface RedeliveryParts {
  readonly group: string;
  /** Undefined: the group's setting on the broker decides. */
  readonly maxReconsumeTimes: number | undefined;
  /** The delay levels of the brokers, ms: index 0 is level 1. */
  readonly levelsMs: readonly number[];
  readonly calls: Pick<BrokerCalls, 'sendBack' | 'ignoresReasons'>;
  readonly table: Pick<RouteTable, 'masterAddress'>;
  /** Release of each broker as an ordinal, by address. */
  readonly versions: Pick<ReadonlyMap<string, number>, 'get'>;
  readonly groupLimits: Pick<GroupLimits, 'at' | 'recent' | 'expire' | 'hasRetries'>;
  readonly sender: Pick<Sender, 'send'>;
  /** @internal */
  readonly statuses?: Pick<SendStatusTable, 'isTimingOut'>;
  readonly logger: Logger;
}

export interface FailedMessage {
  readonly message: MessageExt;
  readonly queue: MessageQueue;
  /** Earlier failures in this process that the broker does not know of, without the current one. */
  readonly localFailures: number;
  readonly reason?: string | undefined;
  /** Replaces the limit of this consumer, for a message that has failed at another member. */
  readonly maxReconsumeTimes?: number;
  /** Whether a retry must be sent back by its offset. While a group has queue locks, Apache makes a dead letter of every copy that is sent. */
  readonly avoidsResend?: boolean;
  /** Whether the message was consumed in the order of its queue. @internal */
  readonly isOrdered?: boolean;
}

/** Where a message goes: to a delay level of the retry topic, where 0 lets the broker choose, or to the dead-letter topic. */
type Destination = number | 'dead-letter';

/**
 * The timeout is Java's, in DefaultMQPushConsumerImpl.sendMessageBack. A broker with a stalled disk stores every copy, so a broker that is alive gets
 * much longer to confirm the first one.
 */
const CALL_LIMITS = { timeoutMs: 5000, aliveTimeoutMs: 120_000 } as const;
/** Bits that describe how the body is compressed. A resent message keeps them, because its body is not unpacked. */
export const COMPRESSION_FLAGS =
  SysFlag.COMPRESSED | SysFlag.COMPRESSION_ZLIB | SysFlag.COMPRESSION_LZ4 | SysFlag.COMPRESSION_ZSTD | (0x4 << 8);
/**
 * Properties that controlled the last delivery of a message. A resent message must not have them: its delay would apply again, and a broker treats a
 * message with TIMER_OUT_MS as one whose delay is over.
 */
export const deliveryProperties: readonly string[] = [
  PropertyName.DELAY,
  PropertyName.REAL_TOPIC,
  PropertyName.REAL_QID,
  PropertyName.TRAN_MSG,
  PropertyName.TIMER_DELAY_SEC,
  PropertyName.TIMER_DELAY_MS,
  PropertyName.TIMER_DELIVER_MS,
  PropertyName.TIMER_OUT_MS,
  PropertyName.TIMER_ENQUEUE_MS,
  PropertyName.TIMER_DEQUEUE_MS,
  PropertyName.TIMER_ROLL_TIMES,
  COPIED_FORWARD,
  // Brokers set it to false in messages that were handed back. The offset moves after the answer, so the answer has to wait for the disk.
  PropertyName.WAIT,
  // Brokers accept it only with a batch.
  PropertyName.INNER_NUM,
  // Java's client would take this handle for that of the next delivery.
  PropertyName.POP_CK,
  RETRY_REASON,
];

/** Hands failed messages back to the brokers, which deliver them again later. */
export class Redelivery {
  private hasWarnedAboutTimers = false;
  private nextIndex = 0;

  constructor(private readonly parts: RedeliveryParts) {}

  /** @returns whether a broker has confirmed that it stored the message: only then may the offset pass it */
  async handBack(failed: FailedMessage & Failure): Promise<boolean> {
    if (failed.reason === undefined && (await this.endsWithoutReason(failed)))
      return this.handBack({ ...failed, reason: DefaultReason.FAILED });
    // With CONSUMER_SEND_MSG_BACK the broker makes the dead letter of the message as it is stored. A reason needs the whole message to be sent.
    if (failed.kind === 'dead-letter') return failed.reason === undefined ? this.handBackTo(failed, 'dead-letter') : this.giveUp(failed);
    // A broker that takes a message back by its offset knows only the failures in its record, and would retry it.
    if (failed.localFailures > 0 && (await this.isLast(failed))) return this.handBack({ ...failed, kind: 'dead-letter' });
    const delay = retryDelay(failed, this.parts.levelsMs);
    if (delay.kind === 'level') return this.handBackTo(failed, delay.level);
    // Apache would keep a dead letter in its timer for the whole delay.
    const usesTimer = failed.avoidsResend !== true && !(await this.isLast(failed));
    return (usesTimer && (await this.sendWithTimer(failed, delay))) || this.handBackTo(failed, delay.orLevel);
  }

  /** The time until the message is due again, which is infinite for a dead letter. Does not throw. */
  async delayOf(failed: FailedMessage & Failure): Promise<number> {
    if (failed.kind === 'dead-letter' || (await this.isLast(failed))) return Infinity;
    return brokerDelay(failuresOf(failed) + 1, failed, this.parts.levelsMs);
  }

  /**
   * Makes a dead letter of a message that has a reason, or that was consumed in order: the broker does not know of its failures. As Java:
   * ConsumeMessageOrderlyService.
   * @returns whether a broker has confirmed that it stored the message
   */
  async giveUp(failed: FailedMessage): Promise<boolean> {
    const letter = { ...failed, reason: failed.reason ?? DefaultReason.FAILED };
    const form = this.retryForm(failed, 'dead-letter');
    // The letters of a queue keep their order only on one broker. It has the retry topic even if the route does not show that yet.
    const home = { topic: retryTopic(this.parts.group), brokerName: failed.queue.brokerName, queueId: 0 };
    try {
      await this.sendToRetryTopic(letter, form, () => home).catch(() => this.sendToRetryTopic(letter, form, 'any'));
      return true;
    } catch (error) {
      const fields = { ...about(failed), error: messageOf(error) };
      this.parts.logger.log(
        'warn',
        'failed to send a message to the dead-letter queue; asking the broker to move it there instead',
        fields,
      );
      return this.handBackTo(failed, 'dead-letter');
    }
  }

  /** Whether the broker of a message stores copies without confirming them. */
  isUnconfirmed(failed: FailedMessage): boolean {
    return this.parts.statuses?.isTimingOut(failed.queue.brokerName, this.addressOf(failed)) === true;
  }

  /** The limit of the group as it was read last. Does not wait: a value that is out of date is read again from the broker of one of the queues. */
  recentGroupLimit(queues: readonly MessageQueue[]): number | undefined {
    const { table, groupLimits } = this.parts;
    return groupLimits.recent(queues.map(({ brokerName }) => table.masterAddress(brokerName)).find((address) => address !== undefined));
  }

  /** See `GroupLimits.expire`. @internal */
  expireGroupLimit(): boolean {
    return this.parts.groupLimits.expire();
  }

  /** Failures after which the message becomes a dead letter. Does not throw. */
  async limitOf(failed: FailedMessage): Promise<number> {
    return failed.maxReconsumeTimes ?? this.parts.maxReconsumeTimes ?? this.parts.groupLimits.at(this.addressOf(failed));
  }

  /**
   * Hands back a dead letter that failed in the group that consumes the dead-letter topic. CONSUMER_SEND_MSG_BACK does not work here: the broker
   * would keep the failure count of the first group, so that the next failure is the last, and the first topic, to which this group does not
   * subscribe.
   */
  private async handDeadLetterBack(failed: FailedMessage, destination: Destination): Promise<boolean> {
    try {
      await this.sendToRetryTopic(failed, this.retryForm(failed, destination), 'any');
      return true;
    } catch (error) {
      this.parts.logger.log('warn', 'failed to send a dead letter to the retry topic', { ...about(failed), error: messageOf(error) });
      // The message has no room for the properties of a retry, and never will. The broker stores it as a dead letter without them.
      if (!isSendFailed(error) || error.responseCode !== ResponseCode.MESSAGE_ILLEGAL) return false;
    }
    return this.sendBack(failed, 'dead-letter').then(
      () => true,
      () => false,
    );
  }

  private async isLast(failed: FailedMessage): Promise<boolean> {
    return failuresOf(failed) >= (await this.limitOf(failed));
  }

  /** Whether the message becomes a dead letter to which no broker adds a reason, or which would show the reason of an earlier letter. */
  private async endsWithoutReason(failed: FailedMessage & Failure): Promise<boolean> {
    if (!this.parts.calls.ignoresReasons(this.addressOf(failed)) && !failed.message.properties.has(DEAD_LETTER_REASON)) return false;
    return failed.kind === 'dead-letter' || this.isLast(failed);
  }

  private async handBackTo(failed: FailedMessage, destination: Destination): Promise<boolean> {
    if (isDlqTopic(failed.message.topic)) return this.handDeadLetterBack(failed, destination);
    if (failed.avoidsResend !== true && (await this.trySendCopy(failed, destination))) return true;
    // The broker can only take back a whole record, and this one has several messages.
    if (!isOfInnerBatch(failed.message) && (await this.trySendBack(failed, destination))) return true;
    try {
      await this.sendToRetryTopic(failed, this.retryForm(failed, destination), 'any');
      return true;
    } catch (error) {
      this.parts.logger.log('error', 'no broker accepted a failed message for redelivery', { ...about(failed), error: messageOf(error) });
      return false;
    }
  }

  /**
   * Apache makes the retry of the message as it is stored, so a reason that the message does not have yet needs a copy. Brokers before 5.0 get no
   * copy, because they differ in how they count its failures.
   */
  private losesReason(failed: FailedMessage, destination: Destination): boolean {
    const { reason, message } = failed;
    if (reason === undefined || destination === 'dead-letter' || reasonText(reason) === message.properties.get(RETRY_REASON)) return false;
    return this.parts.calls.ignoresReasons(this.addressOf(failed)) && !this.isBefore(VersionGate.TIMERS, failed);
  }

  /** Sends a copy if the one that the broker would make is wrong or incomplete. */
  private async trySendCopy(failed: FailedMessage, destination: Destination): Promise<boolean> {
    if (!namesOtherTopic(failed.message) && !this.losesReason(failed, destination)) return false;
    if (!(await this.parts.groupLimits.hasRetries(this.addressOf(failed)))) return false;
    try {
      await this.sendToRetryTopic(failed, this.retryForm(failed, destination), this.sameBroker(failed.queue));
      return true;
    } catch (error) {
      this.parts.logger.log('debug', 'a failed message is being returned to the broker by its offset, because sending a copy has failed', {
        ...about(failed),
        error: messageOf(error),
      });
      return false;
    }
  }

  private async trySendBack(failed: FailedMessage, destination: Destination): Promise<boolean> {
    // Apache acknowledges this request without waiting for its disk or its replicas, and our broker would store one more duplicate.
    if (failed.avoidsResend !== true && this.isUnconfirmed(failed)) return false;
    try {
      await this.sendBack(failed, destination);
      return true;
    } catch (error) {
      const fields = { ...about(failed), error: messageOf(error) };
      this.parts.logger.log(
        'warn',
        'the broker did not accept a failed message for redelivery; sending it to the retry topic instead',
        fields,
      );
      return false;
    }
  }

  private async sendBack(failed: FailedMessage, destination: Destination): Promise<void> {
    const { message, queue } = failed;
    const { group, calls } = this.parts;
    const maxReconsumeTimes = await this.limitFor(failed);
    const header = {
      offset: message.physicalOffset,
      group,
      delayLevel: destination === 'dead-letter' ? -1 : destination,
      originMsgId: messageIdOf(message),
      originTopic: originalTopic(message),
      ...(failed.reason !== undefined && { reason: reasonText(failed.reason) }),
      unitMode: false,
      ...(maxReconsumeTimes !== undefined && { maxReconsumeTimes }),
      bname: queue.brokerName,
    };
    await calls.sendBack(this.addressOf(failed), header, CALL_LIMITS);
  }

  private async sendWithTimer(failed: FailedMessage, { delayMs }: RetryDelay & { kind: 'timer' }): Promise<boolean> {
    // A broker without timers stores the property and delivers the message at once, again and again until it becomes a dead letter.
    if (this.isBefore(VersionGate.TIMERS, failed)) {
      this.warnAboutTimers(failed, 'the broker is older than 5.0');
      return false;
    }
    try {
      // A single attempt, at a broker that has the retry topic: where timers are disabled, another attempt would not help.
      await this.sendToRetryTopic(failed, { property: [PropertyName.TIMER_DELAY_MS, delayMs] }, this.sameBroker(failed.queue));
      return true;
    } catch (error) {
      if (!isOperationFailed(error)) throw error;
      if (isSendFailed(error) && error.responseCode !== undefined) this.warnAboutTimers(failed, error.message);
      else this.parts.logger.log('warn', 'failed to send a message to the retry topic', { ...about(failed), error: error.message });
      return false;
    }
  }

  private addressOf({ message, queue }: FailedMessage): string {
    return this.parts.table.masterAddress(queue.brokerName) ?? formatHost(message.storeHost);
  }

  /** Whether the broker of the message is known to be older than a release. */
  private isBefore(version: number, failed: FailedMessage): boolean {
    return (this.parts.versions.get(this.addressOf(failed)) ?? version) < version;
  }

  /** @returns undefined when the broker applies the limit of the group */
  private async limitFor(failed: FailedMessage): Promise<number | undefined> {
    const { groupLimits } = this.parts;
    const { maxReconsumeTimes = this.parts.maxReconsumeTimes } = failed;
    if (maxReconsumeTimes !== undefined || !this.isBefore(VersionGate.OPTIONAL_RECONSUME_LIMIT, failed)) return maxReconsumeTimes;
    return groupLimits.at(this.addressOf(failed));
  }

  private warnAboutTimers(failed: FailedMessage, reason: string): void {
    if (this.hasWarnedAboutTimers) return;
    this.hasWarnedAboutTimers = true;
    const text = 'the broker cannot schedule retries with exact delays, so each delay is rounded up to the next delay level';
    this.parts.logger.log('warn', text, { group: this.parts.group, ...about(failed), reason });
  }

  /** The queues of the retry topic on one broker, in turn; any queue when it has none. */
  private sameBroker({ brokerName }: MessageQueue): Target {
    return (queues) => {
      const near = queues.filter((queue) => queue.brokerName === brokerName);
      const candidates = near.length > 0 ? near : queues;
      return candidates[this.nextIndex++ % candidates.length];
    };
  }

  private retryForm(failed: FailedMessage, destination: Destination): RetryForm {
    // With a limit of 0 failures the broker makes a dead letter of the message.
    if (destination === 'dead-letter') return { property: [PropertyName.DELAY, 0], maxReconsumeTimes: 0 };
    return { property: [PropertyName.DELAY, destination > 0 ? destination : FIRST_RETRY_LEVEL + failuresOf(failed)] };
  }

  // As Java: sendMessageBackAsNormalMessage, but with the origin id, which 5.3.3 loses, and without unpacking the body.
  private async sendToRetryTopic(failed: FailedMessage, form: RetryForm, target: Target): Promise<void> {
    const { message, reason } = failed;
    const { group, sender } = this.parts;
    const { maxReconsumeTimes = await this.limitFor(failed), property } = form;
    const messageId = messageIdOf(message);
    const properties = new Map(message.properties);
    for (const name of deliveryProperties) properties.delete(name);
    properties.set(PropertyName.UNIQ_KEY, messageId);
    properties.set(PropertyName.ORIGIN_MESSAGE_ID, message.properties.get(PropertyName.ORIGIN_MESSAGE_ID) ?? messageId);
    const origin = properties.get(PropertyName.RETRY_TOPIC);
    if (origin !== undefined && isDlqTopic(message.topic) && !isDlqTopic(origin)) properties.set(DEAD_LETTER_ORIGIN, origin);
    properties.set(PropertyName.RETRY_TOPIC, originalTopic(message));
    if (needsOriginQueue(failed)) properties.set(DEAD_LETTER_ORIGIN_QUEUE, originQueueText(failed.queue));
    properties.set(property[0], String(property[1]));
    if (reason !== undefined) properties.set(form.maxReconsumeTimes === 0 ? DEAD_LETTER_REASON : RETRY_REASON, reasonText(reason));
    const payload: Payload = {
      topic: retryTopic(group),
      flag: message.flag,
      sysFlag: message.sysFlag & COMPRESSION_FLAGS,
      properties: printProperties(properties),
      body: message.body,
      batch: false,
      bornTimestamp: message.bornTimestamp,
      reconsumeTimes: failuresOf(failed) + 1,
      maxReconsumeTimes,
    };
    await sender.send(payload, target, { ...CALL_LIMITS, needsConfirmation: true });
  }
}

interface RetryForm {
  /** The property that delays the message. */
  readonly property: readonly [name: string, value: number];
  readonly maxReconsumeTimes?: number;
}

/** A Java or Go application that sends a retried message on to another topic leaves RETRY_TOPIC in it, and brokers never replace that property. */
const namesOtherTopic = (message: MessageExt): boolean =>
  (message.properties.get(PropertyName.RETRY_TOPIC) ?? message.topic) !== originalTopic(message);

/** Without a key, only its queue says which messages an ordered one must not overtake when it is resent. */
const needsOriginQueue = ({ isOrdered, message, queue }: FailedMessage): boolean =>
  isOrdered === true && shardingKeyOf(message.properties) === undefined && !isRetryTopic(queue.topic) && !isDlqTopic(queue.topic);

const about = ({ message }: FailedMessage) => ({ messageId: messageIdOf(message), topic: message.topic });
