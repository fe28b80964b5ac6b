import { isOperationFailed, messageOf } from 'rocketmq-core/internal/base';
import { ResponseCode } from 'rocketmq-core/internal/protocol';
import { Code } from './enums.js';
import type { Decoded } from './schema.js';

export type Status = Decoded<'Status'>;

export const OK: Status = { code: Code.OK, message: 'OK' };

/** Values of the trailer `grpc-status`. A refusal of RocketMQ is a `Status` in the response, and leaves the trailer at OK. */
export const GrpcStatus = {
  OK: 0,
  INVALID_ARGUMENT: 3,
  NOT_FOUND: 5,
  RESOURCE_EXHAUSTED: 8,
  UNIMPLEMENTED: 12,
  INTERNAL: 13,
  UNAVAILABLE: 14,
} as const;

/** Refuses a call, or one entry of it. */
class Refusal extends Error {
  override readonly name = 'Refusal';

  constructor(
    readonly code: number,
    message: string,
  ) {
    super(message);
  }
}

/** A fault below the protocol of RocketMQ, for which gRPC's specification names a status. */
export class GrpcRefusal extends Refusal {
  constructor(
    readonly grpcStatus: number,
    message: string,
  ) {
    super(grpcStatus === GrpcStatus.UNIMPLEMENTED ? Code.UNSUPPORTED : Code.BAD_REQUEST, message);
  }
}

export function refuse(code: number, message: string): never {
  throw new Refusal(code, message);
}

const codes: ReadonlyMap<number, number> = new Map([
  [ResponseCode.SYSTEM_BUSY, Code.TOO_MANY_REQUESTS],
  [ResponseCode.REQUEST_CODE_NOT_SUPPORTED, Code.NOT_IMPLEMENTED],
  [ResponseCode.FLUSH_DISK_TIMEOUT, Code.MASTER_PERSISTENCE_TIMEOUT],
  [ResponseCode.SLAVE_NOT_AVAILABLE, Code.HA_NOT_AVAILABLE],
  [ResponseCode.FLUSH_SLAVE_TIMEOUT, Code.SLAVE_PERSISTENCE_TIMEOUT],
  [ResponseCode.TOPIC_NOT_EXIST, Code.TOPIC_NOT_FOUND],
  [ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST, Code.CONSUMER_GROUP_NOT_FOUND],
  [ResponseCode.POLLING_FULL, Code.TOO_MANY_REQUESTS],
  // For the following, Apache's proxy answers INTERNAL_SERVER_ERROR.
  [ResponseCode.MESSAGE_ILLEGAL, Code.BAD_REQUEST],
  [ResponseCode.INVALID_PARAMETER, Code.BAD_REQUEST],
  [ResponseCode.ILLEGAL_OPERATION, Code.BAD_REQUEST],
  [ResponseCode.NO_PERMISSION, Code.FORBIDDEN],
  [ResponseCode.SUBSCRIPTION_PARSE_FAILED, Code.ILLEGAL_FILTER_EXPRESSION],
]);

/** @throws Refusal unless the broker has answered SUCCESS */
export function succeeded<A extends { readonly code: number; readonly remark: string | undefined }>(answer: A): A {
  const { code, remark = `the broker responded with code ${code}` } = answer;
  return code === ResponseCode.SUCCESS ? answer : refuse(codes.get(code) ?? Code.INTERNAL_SERVER_ERROR, remark);
}

function codeOf(error: unknown): number {
  if (error instanceof Refusal) return error.code;
  const reason = isOperationFailed(error) ? error.reason : undefined;
  if (reason === 'timeout') return Code.PROXY_TIMEOUT;
  return reason === 'overload' ? Code.TOO_MANY_REQUESTS : Code.INTERNAL_SERVER_ERROR;
}

export const statusOf = (error: unknown): Status => ({ code: codeOf(error), message: messageOf(error).slice(0, 500) });

/** The status of a response that has one for each of its entries. */
export function overallStatus(entries: readonly { readonly status: Status }[]): Status {
  const first = entries[0]?.status ?? OK;
  const isUniform = entries.every(({ status }) => status.code === first.code);
  return isUniform
    ? first
    : {
        code: Code.MULTIPLE_RESULTS,
        message: 'some or all of the messages in the request failed: see the status of each message in the response',
      };
}
