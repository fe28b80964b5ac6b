import {
  decodeLockBatchRequestBody,
  decodeUnlockBatchRequestBody,
  encodeLockBatchResponseBody,
  LockBatchMq,
  ResponseCode,
  UnlockBatchMq,
  type LockBatchRequestBody,
} from '../../protocol/index.js';
import type { Reply } from '../../remoting/index.js';
import { isMaster } from '../config/broker-config.js';
import type { LockCopies } from '../roles/assignment.js';
import { checkQueues } from './addressee.js';
import { decodeRequestBody } from './request-body.js';
import { serve, type RequestParts, type Requests } from './serve.js';
import { anyBroker, unavailable } from './served-by.js';

/** In a set with fail-over only the present master decides about locks. Clients and a replaced master may not know yet which one that is. */
function refusalOf(request: LockBatchRequestBody, { assignment, config }: Pick<RequestParts, 'assignment' | 'config'>): Reply | undefined {
  const { onlyThisBroker, masterEpoch } = request;
  if (assignment === undefined) return undefined;
  if (!onlyThisBroker && !isMaster(config)) return unavailable('this broker is a slave: send queue lock requests to the master');
  const isOver = masterEpoch !== undefined && assignment.inherited?.isOver(masterEpoch) === true;
  return isOver ? unavailable(`the master of epoch ${masterEpoch} has been replaced`) : undefined;
}

/** A copy without queues is the master's assurance that this slave has all locks. */
function takeCopy(copy: LockBatchRequestBody, { assignment, clock, locks }: Pick<RequestParts, 'assignment' | 'clock' | 'locks'>): void {
  const { consumerGroup: group, clientId, mqSet, masterEpoch } = copy;
  locks.adopt({ group, clientId }, mqSet, clock.monotonic());
  if (mqSet.length === 0 && masterEpoch !== undefined) assignment?.inherited?.assured(masterEpoch, clock.monotonic());
}

/** A master grants and renews nothing while a queue may have a holder that it does not know. */
function doubtOf(copies: LockCopies | undefined): Reply | undefined {
  if (copies === undefined) return undefined;
  const { waitMs, mayBeReplaced } = copies;
  if (waitMs > 0)
    return unavailable(
      `this master did not inherit all queue locks from the previous master, so it will not grant locks for another ${Math.ceil(waitMs / 1000)} s, until the old ones have expired`,
    );
  return mayBeReplaced === true ? unavailable('this master cannot reach its controllers and slaves, so it cannot grant locks') : undefined;
}

/** The locks of orderly consumers. A master copies them to its slaves with `onlyThisBroker`. */
export const queueLockRequests = {
  /** Answers with the queues that the client may consume in order now. */
  LockBatchMq: serve(LockBatchMq, 'admin', anyBroker, async ({ body, peer }, { assignment, config, clock, locks, role, savedLocks }) => {
    const request = decodeRequestBody(decodeLockBatchRequestBody, body);
    const { consumerGroup: group, clientId, mqSet, onlyThisBroker } = request;
    checkQueues(mqSet, config.brokerName);
    const copies = onlyThisBroker ? undefined : role.lockCopies;
    const refusal = refusalOf(request, { assignment, config }) ?? doubtOf(copies);
    if (refusal !== undefined) return refusal;
    const owner = { group, clientId };
    if (assignment !== undefined && !isMaster(config)) takeCopy(request, { assignment, clock, locks });
    const granted = locks.lock(owner, mqSet, clock.monotonic());
    if (config.unlockQueuesOnDisconnect && !onlyThisBroker) locks.releaseOnClose(owner, granted, peer);
    if (savedLocks !== undefined) await savedLocks.locked(owner, granted);
    const lockOKMQSet = copies === undefined ? granted : await copies.locked(owner, granted);
    if (lockOKMQSet.length === 0 && granted.length > 0) return unavailable('an in-sync replica has not confirmed the lock');
    return { code: ResponseCode.SUCCESS, body: encodeLockBatchResponseBody({ lockOKMQSet, holder: locks.rivalOf(owner, mqSet) }) };
  }),

  UnlockBatchMq: serve(UnlockBatchMq, 'admin', anyBroker, ({ body }, { assignment, config, locks, role, savedLocks }) => {
    const request = decodeRequestBody(decodeUnlockBatchRequestBody, body);
    const { consumerGroup: group, clientId, mqSet, onlyThisBroker } = request;
    const refusal = refusalOf(request, { assignment, config });
    if (refusal !== undefined) return refusal;
    locks.unlock({ group, clientId }, mqSet);
    savedLocks?.unlocked();
    if (!onlyThisBroker) role.lockCopies?.unlocked({ group, clientId }, mqSet);
    return { code: ResponseCode.SUCCESS };
  }),
} satisfies Requests<'assignment' | 'clock' | 'config' | 'locks' | 'role' | 'savedLocks'>;
