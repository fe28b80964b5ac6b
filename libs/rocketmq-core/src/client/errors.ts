import { isOperationFailed, OperationFailed, type OperationReason } from '../base/index.js';
import { NOT_READY_REMARK, ResponseCode } from '../protocol/index.js';
import type { LogLevel } from '../runtime/index.js';
import type { BatchItemResult, SendResult } from './message-types.js';

// A process may load two copies of this package, so errors are recognised by a symbol instead of their class.
const kind = Symbol.for('rocketmq-core.client-error');
type ClientErrorKind = 'invalid-input' | 'call-refused' | 'send-failed' | 'no-reply';

const isKind = (error: unknown, wanted: ClientErrorKind): boolean =>
  typeof error === 'object' && error !== null && (error as { readonly [kind]?: ClientErrorKind })[kind] === wanted;

/** An option, a name or a message is not valid. Nothing was sent, and the same call would fail again. */
export class InvalidInput extends OperationFailed {
  override readonly name = 'InvalidInput';
  readonly [kind] = 'invalid-input';
  /** @param field the option or the part of the message that is not valid, for example `topic` */
  constructor(
    readonly field: string,
    message: string,
  ) {
    super('refused', message, { retriable: false });
  }
}
export const isInvalidInput = (error: unknown): error is InvalidInput => isKind(error, 'invalid-input');

/** A server gives these answers while it starts, stops or has too much to do. */
const temporaryCodes: ReadonlySet<number> = new Set([ResponseCode.SYSTEM_BUSY, ResponseCode.SERVICE_NOT_AVAILABLE, ResponseCode.GO_AWAY]);

/** A name server that has just started answers SYSTEM_ERROR with this remark until the brokers have registered. */
const isTemporary = (code: number, remark: string | undefined): boolean =>
  temporaryCodes.has(code) || (code === ResponseCode.SYSTEM_ERROR && remark === NOT_READY_REMARK);

/** Code and text of an answer that refuses a request. */
export interface Refusal {
  readonly code: number;
  readonly remark: string | undefined;
}

/** What access control of Apache 4.9 answers, with the code SYSTEM_ERROR: class, message and first stack frame of an exception. */
const aclException = /^org\.apache\.rocketmq\.acl\.common\.AclException: (.*?)(?:, org\.apache\.rocketmq\.[^,]*\))?$/s;

/** What Apache's store throws for a batch above `maxMessageSize`, before it has written anything. As Java: MessageExtEncoder. */
const oversizedBatch = /^java\.lang\.RuntimeException: message (?:body )?size exceeded/;

/**
 * With access control, Apache 5.5.1 answers NO_PERMISSION with this remark if it finds no resource in a request, as in every request that it does not
 * know. No policy can change that. As Java: AuthorizationEvaluator.
 */
export const NO_RESOURCE_REMARK = 'authorization context is empty';

/** The refusal with the code that names its cause. Apache answers SYSTEM_ERROR for a batch that is too large, and in 4.9 for access control. */
export function refusalOf({ code, remark }: Refusal): Refusal {
  if (code === ResponseCode.NO_PERMISSION && remark?.includes(NO_RESOURCE_REMARK) === true)
    return { code: ResponseCode.REQUEST_CODE_NOT_SUPPORTED, remark };
  if (code !== ResponseCode.SYSTEM_ERROR || remark === undefined) return { code, remark };
  if (oversizedBatch.test(remark))
    return { code: ResponseCode.MESSAGE_ILLEGAL, remark: "the batch is larger than the broker's maxMessageSize" };
  const reason = aclException.exec(remark)?.[1];
  return reason === undefined ? { code, remark } : { code: ResponseCode.NO_PERMISSION, remark: reason };
}

const LONG_DELAY_REMEDY =
  "The delay exceeds the broker's timerMaxDelaySec (3 days by default): raise that setting, or use the nest-rocketmq outbox, " +
  'which holds a message until the broker can accept it';

/** Apache's remarks for requests that a setting forbids, none of which names the setting. */
const settingRemedies: readonly (readonly [remark: RegExp, remedy: string])[] = [
  [/to filter message by SQL92$/, "Set enablePropertyFilter=true in the broker's settings"],
  [/^recall failed, operation is forbidden$/, "Set recallMessageEnable=true in the broker's settings"],
  [/msg body length limit/, "The limit of a body is the broker's maxMessageSize"],
  [/^timer message illegal/, LONG_DELAY_REMEDY],
  [/the broker's disk is full/, "The disk counts as full above the broker's diskSpaceWarningLevelRatio (90 % by default)"],
];

/** The remark of a refusal, with its likely cause where the server names only a number. */
export function refusalText({ code, remark = 'no remark' }: Refusal): string {
  // Every name server and proxy answers this request, which asks for the route of a topic.
  if (code === ResponseCode.REQUEST_CODE_NOT_SUPPORTED && remark.includes('request type 105 not supported'))
    return `${remark.trim()}. This server is probably a broker: set namesrvAddr to the address of a name server, whose default port is 9876`;
  if (code === ResponseCode.REQUEST_CODE_NOT_SUPPORTED && /request type \d+ not supported/.test(remark)) {
    const remedy = 'connect to the name servers instead of a proxy, or upgrade the brokers to RocketMQ 5';
    return `${remark.trim()}. Apache's proxy supports only sending and consuming, and older brokers do not implement every request: ${remedy}`;
  }
  const [, remedy] = settingRemedies.find(([pattern]) => pattern.test(remark)) ?? [];
  if (remedy !== undefined) return `${remark.replace(/\.$/, '')}. ${remedy}`;
  // The whole remark of Apache's proxy. As Java: DefaultTopicMessageTypeValidator.
  const type = /^TopicMessageType validate failed, .* actual type is (\w+)$/.exec(remark)?.[1];
  if (type !== undefined) return `${remark}. Create a topic with message.type=${type} for such messages`;
  return code === ResponseCode.NOT_LEADER_FOR_QUEUE ? `${remark}. The topic is static, which this client does not support` : remark;
}

/** A server has refused a request. `retriable` is true when the server cannot answer yet or has too much to do. */
export class CallRefused extends OperationFailed {
  override readonly name = 'CallRefused';
  readonly [kind] = 'call-refused';
  /** Response code of the server, for example 17 TOPIC_NOT_EXIST. */
  readonly responseCode: number;
  readonly remark: string | undefined;
  /** `host:port` of the server. */
  readonly address: string;

  constructor(request: string, address: string, answer: Refusal) {
    const { code, remark } = refusalOf(answer);
    super('refused', `${request} was refused by ${address} with code ${code}: ${refusalText({ code, remark })}`, {
      retriable: isTemporary(code, remark),
    });
    this.responseCode = code;
    this.remark = remark;
    this.address = address;
  }
}
export const isCallRefused = (error: unknown): error is CallRefused => isKind(error, 'call-refused');

/** The routes lack a broker that was named by a queue or a handle. That passes with its restart or a fail-over. */
export const unknownBroker = (brokerName: string): OperationFailed =>
  new OperationFailed('unavailable', `unknown broker ${brokerName}`, { retriable: true });

export const missingMaster = (brokerName: string): OperationFailed =>
  new OperationFailed('unavailable', `broker ${brokerName} has no master`, { retriable: true });

export const absentBroker = (brokerName: string): OperationFailed =>
  new OperationFailed(
    'unavailable',
    `broker ${brokerName} has no master, and keeps its queues until it is back. If it will not return, run "rocketmq broker remove ${brokerName} --gone"`,
    { retriable: true },
  );

/** Describes a failed send. */
export interface SendFailure {
  readonly reason: OperationReason;
  /**
   * `failed`: no broker has stored the message. `unknown`: a broker may have stored it, because a request was written and its answer was missing or
   * SYSTEM_ERROR.
   */
  readonly outcome: 'failed' | 'unknown';
  /** Number of attempts. */
  readonly attempts: number;
  /** Code of the last answer, if there was one. */
  readonly responseCode?: number | undefined;
  /** Broker of the last attempt. */
  readonly brokerName?: string | undefined;
  readonly result?: SendResult | undefined;
  readonly results?: readonly BatchItemResult[] | undefined;
  readonly cause?: unknown;
}

/** No broker has confirmed a message. `outcome` says whether one may have stored it. */
export class SendFailed extends OperationFailed {
  override readonly name = 'SendFailed';
  readonly [kind] = 'send-failed';
  readonly outcome: 'failed' | 'unknown';
  readonly attempts: number;
  readonly responseCode: number | undefined;
  readonly brokerName: string | undefined;
  /** The response of a broker that has stored the message, but whose disk or replicas have not confirmed it. */
  readonly result: SendResult | undefined;
  /** For `sendBatch`, the result of each message, in the order of the batch. */
  readonly results: readonly BatchItemResult[] | undefined;

  constructor(message: string, failure: SendFailure) {
    const { reason, cause } = failure;
    super(reason, message, { cause, retriable: isOperationFailed(cause) ? cause.retriable : undefined });
    this.outcome = failure.outcome;
    this.attempts = failure.attempts;
    this.responseCode = failure.responseCode;
    this.brokerName = failure.brokerName;
    this.result = failure.result;
    this.results = failure.results;
  }

  /** The error of a batch, which describes its first failure. @returns undefined if every message was sent @internal */
  static ofBatch(results: readonly BatchItemResult[]): SendFailed | undefined {
    const errors = results.filter((item) => !item.sent).map(({ error }) => error);
    const [cause] = errors;
    if (cause === undefined) return undefined;
    const mayBeStored = errors.length < results.length || errors.some((error) => isSendFailed(error) && !error.retrySafe);
    const first = isSendFailed(cause) ? cause : undefined;
    return new SendFailed(`failed to send ${errors.length} of ${results.length} messages: ${cause.message}`, {
      reason: isOperationFailed(cause) ? cause.reason : 'refused',
      outcome: mayBeStored ? 'unknown' : 'failed',
      attempts: first?.attempts ?? 0,
      responseCode: first?.responseCode,
      brokerName: first?.brokerName,
      results,
      cause,
    });
  }

  /** Whether the message can be sent again without the risk of a duplicate. */
  get retrySafe(): boolean {
    return this.outcome === 'failed';
  }
}
export const isSendFailed = (error: unknown): error is SendFailed => isKind(error, 'send-failed');

/**
 * Whether a server refused a request or a message with the code 16 NO_PERMISSION: the credentials are missing or wrong, the user may not do this, or the
 * topic is not writable or readable at that broker. The remark of the server says which.
 */
export const isNoPermission = (error: unknown): error is CallRefused | SendFailed =>
  (isCallRefused(error) || isSendFailed(error)) && error.responseCode === ResponseCode.NO_PERMISSION;

/**
 * A request was sent, but its reply did not arrive: the time was over, the caller aborted, or the producer was shut down. The replier may have
 * handled the request, so that another attempt may have its effect twice.
 */
export class NoReply extends OperationFailed {
  override readonly name = 'NoReply';
  readonly [kind] = 'no-reply';
  readonly outcome = 'unknown';
  readonly retrySafe = false;
  readonly correlationId: string;

  constructor(
    message: string,
    failure: { readonly reason: 'timeout' | 'aborted' | 'closed'; readonly correlationId: string; readonly cause?: unknown },
  ) {
    super(failure.reason, message, { cause: failure.cause, sent: true });
    this.correlationId = failure.correlationId;
  }
}
export const isNoReply = (error: unknown): error is NoReply => isKind(error, 'no-reply');

/**
 * The log level for a failed request that is repeated. The client reports a broker that does not answer once; the failures that follow from it, for
 * each queue and every few seconds, are details.
 */
export const levelOfRepeated = (error: unknown): LogLevel =>
  isOperationFailed(error) && (error.reason === 'connection' || error.reason === 'timeout') ? 'debug' : 'warn';
