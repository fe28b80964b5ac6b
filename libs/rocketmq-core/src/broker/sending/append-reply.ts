import {
  encodeRecallHandle,
  isRetryTopic,
  KnownProperty,
  offsetMessageId,
  PropertyName,
  propertyOf,
  ResponseCode,
  writeNumber,
  writePlainBytes,
  writePlainText,
  WrittenHeader,
  type HostAddress,
  type PropertyBytes,
  type SendMessage,
} from '../../protocol/index.js';
import type { Reply } from '../../remoting/index.js';
import type { AppendOutcome, AppendRefusal, Placement, MessageDraft } from '../../store/index.js';
import { writeOffsetIds } from './offset-ids.js';

const { UNIQ_KEY } = KnownProperty;

export type Accepted = Exclude<AppendOutcome, AppendRefusal>;

export const isAccepted = (outcome: AppendOutcome): outcome is Accepted => !('reason' in outcome);

const codes = {
  ok: ResponseCode.SUCCESS,
  'flush-disk-timeout': ResponseCode.FLUSH_DISK_TIMEOUT,
  'flush-slave-timeout': ResponseCode.FLUSH_SLAVE_TIMEOUT,
  'slave-not-available': ResponseCode.SLAVE_NOT_AVAILABLE,
  'message-illegal': ResponseCode.MESSAGE_ILLEGAL,
  'timer-refused': ResponseCode.SYSTEM_ERROR,
  'not-writable': ResponseCode.SERVICE_NOT_AVAILABLE,
  'sync-failed': ResponseCode.SYSTEM_ERROR,
} as const satisfies Record<AppendOutcome['kind'], number>;

/** As Java: SendMessageProcessor.handlePutMessageResult. */
export function refusal(outcome: AppendRefusal, ext: ReadonlyMap<string, string>): Reply<typeof SendMessage> {
  return { code: codes[outcome.kind], remark: outcome.reason, ext };
}

/** A message as it was sent, or the envelope of a batch. */
export type Sent = Pick<MessageDraft<PropertyBytes>, 'topic' | 'queueId' | 'storeHost' | 'properties'>;

export function acceptance(
  outcome: Accepted,
  sent: Sent,
  ext: ReadonlyMap<string, string>,
  recallHandle?: string,
): Reply<typeof SendMessage> {
  return { code: codes[outcome.kind], header: new SendAnswer(outcome, sent, recallHandle), ext };
}

/** The ids of all messages of a batch are joined by commas; its queue offset is that of the first. */
class SendAnswer extends WrittenHeader {
  readonly queueId: number;
  readonly queueOffset: number;
  private readonly physicalOffsets: readonly number[];
  private readonly storeHost: HostAddress;
  private readonly properties: PropertyBytes;

  constructor(
    placement: Placement,
    sent: Sent,
    readonly recallHandle: string | undefined,
  ) {
    super();
    this.queueId = sent.queueId;
    this.queueOffset = placement.queueOffset;
    this.physicalOffsets = placement.physicalOffsets ?? [placement.physicalOffset];
    this.storeHost = sent.storeHost;
    this.properties = sent.properties;
  }

  get msgId(): string {
    return this.physicalOffsets.map((physicalOffset) => offsetMessageId(this.storeHost, physicalOffset)).join();
  }

  get transactionId(): string | undefined {
    return this.properties.get(UNIQ_KEY);
  }

  write(name: string, target: Buffer, at: number): number | undefined {
    const { properties, recallHandle } = this;
    switch (name) {
      case 'msgId':
        return writeOffsetIds(target, at, this.storeHost, this.physicalOffsets);
      case 'queueId':
        return writeNumber(target, at, this.queueId);
      case 'queueOffset':
        return writeNumber(target, at, this.queueOffset);
      case 'transactionId':
        return writePlainBytes(target, at, properties.memory.bytes, { from: properties.startOf(UNIQ_KEY), to: properties.endOf(UNIQ_KEY) });
      case 'recallHandle':
        return recallHandle === undefined ? undefined : writePlainText(target, at, recallHandle);
      default:
        return undefined;
    }
  }
}

/**
 * The handle with which a producer can recall the message; undefined unless the message waits in the timer. As Java:
 * SendMessageProcessor.attachRecallHandle.
 */
export function recallHandleOf(placed: MessageDraft, { topic, properties }: Sent, brokerName: string): string | undefined {
  const outMs = propertyOf(placed.properties, PropertyName.TIMER_OUT_MS);
  if (outMs === undefined || isRetryTopic(topic)) return undefined;
  // One millisecond later, so that rounding down gives the same tick.
  return encodeRecallHandle({ topic, brokerName, time: String(Number(outMs) + 1), messageId: properties.get(UNIQ_KEY) ?? '' });
}
