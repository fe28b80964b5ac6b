import { ProtocolViolation } from '../../base/index.js';
import {
  decodeRecords,
  type MessageExt,
  type MessageQueue,
  PropertyName,
  PullMessage,
  readRecords,
  ResponseCode,
} from '../../protocol/index.js';
import { CallRefused, type Refusal, refusalOf } from '../errors.js';
import type { PullAnswer, PullHeader } from '../instance/calls.js';
import { withoutNamespace } from '../namespace/record-names.js';
import { propertyIn } from '../received-message.js';
import { unwrapped } from './inner-batch.js';
import { matches, type Subscription } from './subscription-table.js';

/** Bits of the sysFlag of a pull. As Java: PullSysFlag. */
const COMMIT_OFFSET = 1;
export const SUSPEND = 2;
export const SUBSCRIPTION = 4;

/** The most messages that a broker with default settings returns, unless the pull is marked as large. */
const USUAL_COUNT_MAX = 32;

/** How long the broker may hold a pull for which it has no message, ms. */
const SUSPEND_MS = 15_000;
/** How long the client waits for the answer, ms. */
export const PULL_TIMEOUT_MS = 30_000;

/** First offset and end of a queue, as the broker reported them with a pull. */
export interface QueueBounds {
  readonly minOffset: number;
  readonly maxOffset: number;
  /** Whether a member that has vanished had pulled the same messages. */
  readonly interrupted?: boolean | undefined;
}

export interface PullPlan {
  readonly group: string;
  readonly queue: MessageQueue;
  readonly queueOffset: number;
  readonly subscription: Subscription;
  readonly maxMsgNums: number;
  readonly maxMsgBytes: number;
  /** Offset of the group that the broker stores with this pull. */
  readonly commitOffset: number | undefined;
  /** Whether the broker holds the pull until a message arrives. */
  readonly isHeld: boolean;
  /** Whether the pull carries its expression. Otherwise the broker knows it from the heartbeats. As Java: postSubscriptionWhenPull. */
  readonly isPosted?: boolean;
  /** See `GroupOffsets.markOf`. */
  readonly storeMark?: string;
}

export function largePullOf(maxMsgNums: number): true | undefined {
  return maxMsgNums > USUAL_COUNT_MAX ? true : undefined;
}

export function pullHeader(plan: PullPlan): PullHeader {
  const { group, queue, queueOffset, subscription, maxMsgNums, maxMsgBytes, commitOffset, isHeld, isPosted = false } = plan;
  return {
    consumerGroup: group,
    topic: queue.topic,
    queueId: queue.queueId,
    queueOffset,
    maxMsgNums,
    sysFlag: (isHeld ? SUSPEND : 0) | (commitOffset === undefined ? 0 : COMMIT_OFFSET) | (isPosted ? SUBSCRIPTION : 0),
    subscription: isPosted ? subscription.expression : undefined,
    commitOffset: commitOffset ?? 0,
    suspendTimeoutMillis: SUSPEND_MS,
    subVersion: subscription.version,
    expressionType: subscription.type,
    maxMsgBytes,
    bname: queue.brokerName,
    storeMark: plan.storeMark,
    largePull: largePullOf(maxMsgNums),
  };
}

export type PullOutcome =
  /** `messages` is empty when all pulled messages have other tags. */
  | {
      readonly kind: 'found';
      readonly messages: readonly MessageExt[];
      readonly bounds: QueueBounds;
      readonly nextOffset: number;
      readonly nextBrokerId: number;
    }
  | { readonly kind: 'nothing'; readonly nextOffset: number; readonly nextBrokerId: number }
  /** The broker does not have the pull offset. `nextOffset`: where to continue. */
  | { readonly kind: 'moved'; readonly nextOffset: number }
  | { readonly kind: 'refused'; readonly code: number; readonly remark: string | undefined };

/** @param queueOffset the offset that was pulled @throws ProtocolViolation when the answer violates the protocol */
export function pullOutcome(answer: PullAnswer, subscription: Subscription, queueOffset: number): PullOutcome {
  const { code, remark, header } = answer;
  const { nextBeginOffset, minOffset = 0, maxOffset = 0, suggestWhichBrokerId = 0 } = header;
  switch (code) {
    case ResponseCode.SUCCESS:
    case ResponseCode.PULL_NOT_FOUND:
    case ResponseCode.PULL_RETRY_IMMEDIATELY:
    case ResponseCode.PULL_OFFSET_MOVED:
      break;
    default:
      return { kind: 'refused', ...refusalOf({ code, remark }) };
  }
  if (nextBeginOffset === undefined) throw new ProtocolViolation('the pull response has no next offset');
  if (code === ResponseCode.PULL_OFFSET_MOVED) return { kind: 'moved', nextOffset: nextBeginOffset };
  const place = { nextOffset: nextBeginOffset, nextBrokerId: suggestWhichBrokerId };
  if (code !== ResponseCode.SUCCESS) return { kind: 'nothing', ...place };
  const messages = chosen(unwrapped(messagesOf(answer), queueOffset), subscription);
  return { kind: 'found', messages, bounds: { minOffset, maxOffset, interrupted: answer.header.interrupted }, ...place };
}

export const refusedPull = (address: string, refusal: Refusal): CallRefused => new CallRefused(PullMessage.name, address, refusal);

function messagesOf(answer: PullAnswer): readonly MessageExt[] {
  const messages = recordsOf(answer);
  const { namespace } = answer;
  if (namespace !== undefined) for (const message of messages) withoutNamespace(message, namespace);
  return messages;
}

function recordsOf({ body, header }: PullAnswer): readonly MessageExt[] {
  if (body === undefined) return [];
  const { offsetDelta = 0 } = header;
  // The messages may reference the frame, which no longer changes. They are copied when their offsets have to be corrected.
  if (offsetDelta === 0) return readRecords(body);
  return decodeRecords(body).map((message) => ({ ...message, queueOffset: message.queueOffset + offsetDelta }));
}

function chosen(messages: readonly MessageExt[], subscription: Subscription): readonly MessageExt[] {
  if (subscription.tags.size === 0) return messages;
  return messages.filter((message) => matches(subscription, propertyIn(message, PropertyName.TAGS)));
}
