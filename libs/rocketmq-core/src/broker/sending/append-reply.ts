import {
  encodeRecallHandle,
  isRetryTopic,
  KnownProperty,
  PropertyName,
  propertyOf,
  ResponseCode,
  SendAnswerHeader,
  type PropertyBytes,
  type SendMessage,
} from '../../protocol/index.js';
import type { Reply } from '../../remoting/index.js';
import type { AppendOutcome, AppendRefusal, MessageDraft } from '../../store/index.js';

export type Accepted = Exclude<AppendOutcome, AppendRefusal>;

export const isAccepted = (outcome: AppendOutcome): outcome is Accepted => !('reason' in outcome);

/** For a writer that gives up its source afterwards. Every outcome other than an explicit success becomes a refusal. */
export function confirmedOrRefused(outcome: AppendOutcome): AppendOutcome {
  if (outcome.kind === 'ok' || !isAccepted(outcome)) return outcome;
  return { kind: 'not-writable', reason: `the store did not confirm the message: ${outcome.kind}` };
}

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
  return { code: codes[outcome.kind], header: new SendAnswerHeader(outcome, sent, recallHandle), ext };
}

/**
 * The handle with which a producer can recall the message; undefined unless the message waits in the timer. As Java:
 * SendMessageProcessor.attachRecallHandle.
 */
export function recallHandleOf(placed: MessageDraft, { topic, properties }: Sent, brokerName: string): string | undefined {
  const outMs = propertyOf(placed.properties, PropertyName.TIMER_OUT_MS);
  if (outMs === undefined || isRetryTopic(topic)) return undefined;
  // One millisecond later, so that rounding down gives the same tick.
  return encodeRecallHandle({
    topic,
    brokerName,
    time: String(Number(outMs) + 1),
    messageId: properties.get(KnownProperty.UNIQ_KEY) ?? '',
  });
}
