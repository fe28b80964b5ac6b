import { isOperationFailed, OperationFailed, type OperationReason } from '../../base/index.js';
import { MAY_BE_STORED_REMARK, type MessageQueue, ResponseCode, WRONG_BROKER_REMARK } from '../../protocol/index.js';
import { refusalOf } from '../errors.js';
import type { SendAnswer } from '../instance/calls.js';
import type { SendStatus } from '../message-types.js';
import { statusByCode } from './confirmation.js';
import type { Payload } from './outgoing.js';
import { isThrottling } from './throttling.js';

/** The broker's answer to a stored request. */
export interface Stored {
  readonly status: SendStatus;
  readonly queue: MessageQueue;
  readonly queueOffset: number;
  /** The offset id. Of a batch: the ids of all messages, joined by commas. */
  readonly msgId: string;
  readonly transactionId: string | undefined;
  readonly recallHandle?: string | undefined;
  readonly regionId: string;
}

/** The result of one request of a send. */
export type Attempt =
  | { readonly kind: 'stored'; readonly stored: Stored }
  /** A one-way request, which gets no answer. */
  | { readonly kind: 'written' }
  | { readonly kind: 'refused'; readonly code: number; readonly remark: string | undefined }
  /** `sent`: the request was written to the socket, so the broker may have stored the message. */
  | { readonly kind: 'broken'; readonly error: OperationFailed; readonly sent: boolean };

/** The answers of a slave, and of a master that has too few replicas or is giving up its role. */
const failoverCodes: ReadonlySet<number> = new Set([ResponseCode.SYSTEM_BUSY, ResponseCode.SERVICE_NOT_AVAILABLE]);
const DEFAULT_REGION = 'DefaultRegion';

export function mayHaveStored(attempt: Attempt, { reply }: Payload): boolean {
  if (attempt.kind !== 'refused') return attempt.kind !== 'broken' || attempt.sent;
  // A broker also answers SYSTEM_ERROR when it has written the message and a later step failed. For a reply this code means that the requester did
  // not get it.
  if (attempt.code === ResponseCode.SYSTEM_ERROR) return reply !== true && !isQueueGone(attempt);
  // A master of this project that loses its role while the message waits for replicas.
  return attempt.remark?.includes(MAY_BE_STORED_REMARK) === true;
}

export const hasWrongRoute = (attempt: Attempt): boolean =>
  attempt.kind === 'refused' && attempt.remark?.startsWith(WRONG_BROKER_REMARK) === true;

/** As Java: AbstractSendMessageProcessor.msgCheck. The code is INVALID_PARAMETER or, in older versions of Apache, SYSTEM_ERROR, and both have other causes too. */
export const isQueueGone = (attempt: Attempt): boolean =>
  attempt.kind === 'refused' && /queueId\[\d+\] is illegal/.test(attempt.remark ?? '');

export function suggestsFailover(attempt: Attempt): boolean {
  if (attempt.kind === 'refused') return failoverCodes.has(attempt.code);
  return attempt.kind === 'broken' && attempt.error.retriable && attempt.error.reason !== 'overload';
}

/** Only our broker says so clearly. Apache has one remark for a full disk, a slave and a store that is shutting down. */
export const isDiskFull = (attempt: Attempt): boolean =>
  attempt.kind === 'refused' && attempt.remark?.startsWith('the disk that contains') === true;

/**
 * Whether a reply has not reached its requester, which the broker does not know or which is silent. The broker responds only when the requester
 * has. As Java: ReplyMessageProcessor.pushReplyMessage.
 */
export function missesRequester(attempt: Attempt): boolean {
  if (attempt.kind === 'broken') return attempt.sent && attempt.error.reason === 'timeout';
  return attempt.kind === 'refused' && attempt.remark?.startsWith('push reply message') === true;
}

/** Whether the attempt found its broker or the name servers stopped, starting or silent. */
export function suggestsAbsence(attempt: Attempt): boolean {
  if (attempt.kind !== 'refused') return suggestsFailover(attempt);
  if (isDiskFull(attempt)) return false;
  return attempt.code === ResponseCode.GO_AWAY || (suggestsFailover(attempt) && !isThrottling(attempt));
}

/** Apache's proxy passes on the failure of its own request as SYSTEM_ERROR. As Java: the exceptions of its remoting client, and ClusterMessageService. */
const proxyFailures = [
  { remark: /^(connect to \S+ failed|cannot find broker \S+)$/, reason: 'connection', sent: false },
  { remark: /^send request to <\S+> failed/, reason: 'connection', sent: true },
  { remark: /^wait response on the channel <\S+> timeout/, reason: 'timeout', sent: true },
] as const;

/** Apache's proxy also says this of a topic whose brokers are away, because it cannot read the topic's type then. */
export const lacksTopicType = (attempt: Attempt): boolean =>
  attempt.kind === 'refused' && attempt.remark?.startsWith('TopicMessageType validate failed, the expected type is UNSPECIFIED') === true;

/**
 * The proxy finds a broker through the route of the topic that has the broker's name. If that route lists only slaves, it sends the request to a
 * name server. As Java: ClusterTopicRouteService.getBrokerAddr and NettyRemotingClient.getAndCreateChannelAsync.
 */
function lacksMasterAtProxy({ topic, brokerName }: MessageQueue, { code, remark = '' }: SendAnswer): boolean {
  if (code === ResponseCode.REQUEST_CODE_NOT_SUPPORTED) return /^ request type (310|320) not supported$/.test(remark);
  const [firstLine] = remark.split('\n');
  const noRoute = `No topic route info in name server for the topic: ${brokerName}`;
  return code === ResponseCode.TOPIC_NOT_EXIST && topic !== brokerName && firstLine === noRoute;
}

function proxyFailureOf(queue: MessageQueue, answer: SendAnswer): { reason: OperationReason; sent: boolean } | undefined {
  if (lacksMasterAtProxy(queue, answer)) return { reason: 'connection', sent: false };
  if (answer.code !== ResponseCode.SYSTEM_ERROR) return undefined;
  return proxyFailures.find((failure) => failure.remark.test(answer.remark ?? ''));
}

/** Such an answer counts as if this client had lost the broker itself. */
function lostBehindProxy(queue: MessageQueue, answer: SendAnswer): Attempt | undefined {
  const found = proxyFailureOf(queue, answer);
  if (found === undefined) return undefined;
  const { reason, sent } = found;
  const { remark } = answer;
  return {
    kind: 'broken',
    error: new OperationFailed(reason, `the proxy has lost its broker: ${remark}`, { retriable: true, sent }),
    sent,
  };
}

export function attemptOf(queue: MessageQueue, answer: SendAnswer): Attempt {
  const status = statusByCode.get(answer.code);
  if (status === undefined) return lostBehindProxy(queue, answer) ?? { kind: 'refused', ...refusalOf(answer) };
  const { msgId, queueId, queueOffset, transactionId, recallHandle, MSG_REGION } = answer.header;
  if (msgId === undefined || queueId === undefined || queueOffset === undefined) {
    return { kind: 'broken', error: new OperationFailed('refused', "the broker's response is incomplete"), sent: true };
  }
  const regionId = MSG_REGION === undefined || MSG_REGION === '' ? DEFAULT_REGION : MSG_REGION;
  const { topic, brokerName } = queue;
  const stored = { status, queue: { topic, brokerName, queueId }, queueOffset, msgId, transactionId, recallHandle, regionId };
  return { kind: 'stored', stored };
}

/** Any other error is a defect, and is thrown again. */
export function asOperationFailed(error: unknown): OperationFailed {
  if (isOperationFailed(error)) return error;
  throw error;
}
