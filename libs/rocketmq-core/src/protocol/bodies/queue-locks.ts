import { boolean, int, list, messageQueue, string } from './body-kinds.js';
import { always, defineBody, defineSmallBody, maybe, type BodyOf } from './define-body.js';

const lockFields = {
  clientId: always(string, ''),
  consumerGroup: always(string, ''),
  /** An extension that Apache ignores: the epoch of the elected master that copies a lock to its slave. */
  masterEpoch: maybe(int),
  mqSet: always(list(messageQueue), []),
  /** Whether the lock needs the answer of this broker only, also when it has replicas. */
  onlyThisBroker: always(boolean, false),
};

export const LockBatchRequestBody = defineSmallBody('LockBatchRequestBody', lockFields);
export type LockBatchRequestBody = BodyOf<typeof LockBatchRequestBody>;
export const { encode: encodeLockBatchRequestBody, decode: decodeLockBatchRequestBody } = LockBatchRequestBody;

export const UnlockBatchRequestBody = defineSmallBody('UnlockBatchRequestBody', lockFields);
export type UnlockBatchRequestBody = BodyOf<typeof UnlockBatchRequestBody>;
export const { encode: encodeUnlockBatchRequestBody, decode: decodeUnlockBatchRequestBody } = UnlockBatchRequestBody;

export const LockBatchResponseBody = defineBody('LockBatchResponseBody', {
  /** Not in Java: a client that has one of the queues that were not granted. */
  holder: maybe(string),
  lockOKMQSet: always(list(messageQueue), []),
});
export type LockBatchResponseBody = BodyOf<typeof LockBatchResponseBody>;
export const { encode: encodeLockBatchResponseBody, decode: decodeLockBatchResponseBody } = LockBatchResponseBody;
