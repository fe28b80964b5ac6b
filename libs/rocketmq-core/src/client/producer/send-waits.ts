import { OperationFailed, type OperationReason } from '../../base/index.js';
import { HANDOVER_REMARK, ResponseCode } from '../../protocol/index.js';
import { type Clock, type Random, sleep, within } from '../../runtime/index.js';
import type { ProducerSettings } from '../config/producer-options.js';
import type { FailoverLoop } from '../instance/failover-loop.js';
import type { KeyQueues } from '../instance/key-queues.js';
import { OutageTable } from '../instance/outage-table.js';
import type { RouteTable } from '../instance/route-table.js';
import { AbsentRequesters } from './absent-requesters.js';
import {
  asOperationFailed,
  type Attempt,
  hasWrongRoute,
  isDiskFull,
  isQueueGone,
  lacksTopicType,
  missesRequester,
  suggestsAbsence,
  suggestsFailover,
} from './attempt.js';
import type { BrokerSearch } from './broker-search.js';
import { KeyOrder } from './key-order.js';
import type { WaitingRequester } from './reply-properties.js';
import type { SendProgress, Target } from './send-progress.js';
import type { Room, SendQueue } from './send-queue.js';
import { SharedSignals } from './shared-signals.js';
import { isThrottling, throttlePauseMs } from './throttling.js';

/** Failures for which another attempt is useless, unless the error is marked as retriable. */
const finalReasons: ReadonlySet<OperationReason> = new Set(['aborted', 'closed', 'unavailable']);
/** The send that probes a destination makes an attempt at least this often. */
const PROBE_MS = 250;
/** The other sends try this rarely, in case the probing send fails for a reason of its own. */
const FOLLOW_MS = 10_000;
const TURN = 'waiting for an earlier send with the same sharding key';

interface WaitParts {
  readonly settings: ProducerSettings;
  readonly table: Pick<RouteTable, 'masterAddress'>;
  readonly keyQueues?: KeyQueues;
  readonly search?: Pick<BrokerSearch, 'request'>;
  readonly failover: Pick<FailoverLoop, 'suspect' | 'handsOver' | 'awaitsMaster'>;
  readonly keepsOrder?: (address: string) => boolean;
  readonly heartbeats?: { readonly outages: OutageTable };
  readonly sendQueue?: Pick<SendQueue, 'park' | 'unpark'> | undefined;
  readonly clock: Clock;
  readonly random: Random;
}

/**
 * Owns all waiting between the attempts of a producer's sends: for a broker that is throttling, failing over or away, for the requester of a
 * reply, and for the earlier sends of a key.
 *
 * Of the sends that wait for one destination, one probes it and wakes the others when it has succeeded. Thousands of sends that each tried for
 * themselves would keep the process busy for as long as the broker is away.
 */
export class SendWaits {
  private readonly keyOrder = new KeyOrder();
  private readonly signals = new SharedSignals();
  private readonly outages: OutageTable;
  private readonly requesters: AbsentRequesters;
  /** What each waiting send has parked in the send queue. */
  private readonly parked = new Map<SendProgress, Room>();
  /** The destination of each probing send. */
  private readonly probes = new Map<SendProgress, string>();
  private readonly probed = new Set<string>();
  /** The function that wakes each pausing send, in the order of their pauses, with the destination whose probe it follows. */
  private readonly pausing = new Map<() => void, { readonly send: SendProgress; readonly follows: string | undefined }>();
  private endsAtMs = Infinity;

  constructor(private readonly parts: WaitParts) {
    this.outages = parts.heartbeats?.outages ?? new OutageTable(parts.clock);
    this.requesters = new AbsentRequesters(parts.clock, this.outages);
  }

  /** Gives a send its place among those of its key. `end` must follow. @returns whether it has to await its turn */
  begin(send: SendProgress): boolean {
    const { payload, hints } = send;
    const key = payload.shardingKey ?? hints.orderKey;
    if (key === undefined) return false;
    send.keyed = this.keyOrder.begin(`${payload.topic} ${key}`);
    // A new master would store this send ahead of the earlier ones that its predecessor has left unanswered.
    const { lastBroker } = send.keyed;
    return (
      send.keyed.isHeldBack || (lastBroker !== undefined && this.parts.table.masterAddress(lastBroker.brokerName) !== lastBroker.address)
    );
  }

  end(send: SendProgress): void {
    const { table, keepsOrder, clock } = this.parts;
    const { keyed, hasSucceeded, hints } = send;
    if (hasSucceeded && keyed?.isInLine === true)
      keyed.noteSuccess(keepsOrder?.(table.masterAddress(send.brokerName ?? '') ?? '') === true, clock);
    keyed?.end(send.possibleCopies > 0);
    if (hasSucceeded && hints.requester !== undefined) this.requesters.noteReached(hints.requester.clientId);
    this.leave(send);
  }

  /** Ends all waits, including future ones, when this time has passed. */
  endIn(timeoutMs: number): void {
    this.endsAtMs = Math.min(this.endsAtMs, this.parts.clock.monotonic() + timeoutMs);
    for (const wake of this.pausing.keys()) wake();
  }

  /** Decides what follows a failed attempt, and waits until another one may begin. */
  async triesAgain(send: SendProgress, attempt: Attempt, attemptsMax: number): Promise<boolean> {
    const othersLeft = send.countedAttempts < attemptsMax;
    const { requester } = send.hints;
    if (requester !== undefined && missesRequester(attempt)) return this.waitsForRequester(send, requester, othersLeft);
    if ((!othersLeft || lacksTopicType(attempt)) && this.mayWait(send, attempt)) return this.waitsForBroker(send, attempt);
    if (this.needsPause(attempt, send.target, othersLeft)) return this.backsOff(send, attempt);
    return (await this.continues(send, attempt, attemptsMax)) || (this.awaitsBroker(send, attempt) && this.backsOff(send, attempt));
  }

  /** The same for a one-way send, which is repeated only if it waits for a broker. */
  async writesAgain(send: SendProgress, attempt: Attempt): Promise<boolean> {
    return this.mayWait(send, attempt) && this.waitsForBroker(send, attempt);
  }

  /** Waits until the earlier sends of the key let this one go. @returns whether the send continues */
  async awaitsTurn(send: SendProgress): Promise<boolean> {
    const { clock } = this.parts;
    const { keyed, signal } = send;
    if (keyed === undefined) return true;
    if (!keyed.isOldest && !this.parks(send)) return false;
    const turn = Promise.withResolvers<void>();
    const wake = () => turn.resolve();
    keyed.awaitTurn(wake);
    this.signals.add(signal, wake);
    try {
      if (signal?.aborted !== true) await within(turn.promise, { clock, timeoutMs: send.lastStartMs - clock.monotonic(), what: TURN });
      if (signal?.aborted === true) throw new OperationFailed('aborted', `${TURN}: aborted`, { cause: signal.reason });
      return this.resumes(send);
    } catch (error) {
      send.noteMissedTurn(asOperationFailed(error));
      return false;
    } finally {
      this.signals.delete(signal, wake);
    }
  }

  /**
   * The load of one broker says nothing about the others, which are tried at once. A quota holds for the whole cluster. A send with an outdated
   * route waits for the new one, unless its topic has lost the queue that the caller has chosen.
   */
  private needsPause(attempt: Attempt, target: Target, othersLeft: boolean): boolean {
    if (hasWrongRoute(attempt)) return !othersLeft;
    if (isQueueGone(attempt)) return target === 'any' && this.parts.settings.retryTimesWhenSendFailed > 0;
    if (attempt.kind !== 'refused' || !isThrottling(attempt) || this.parts.settings.retryTimesWhenSendFailed === 0) return false;
    return attempt.code === ResponseCode.FLOW_CONTROL || (!othersLeft && this.mayRetry(attempt));
  }

  /** Whether a send with a sharding key is repeated until its broker is back. Only one that has certainly not been stored is. */
  private awaitsBroker({ payload, possibleCopies, hints }: SendProgress, attempt: Attempt): boolean {
    const { keyQueues, search, settings } = this.parts;
    if (keyQueues === undefined || !suggestsFailover(attempt) || isDiskFull(attempt)) return false;
    search?.request(payload.topic);
    return (
      payload.shardingKey !== undefined &&
      possibleCopies === 0 &&
      hints.failsFast !== true &&
      settings.retryTimesWhenSendFailed > 0 &&
      this.mayRetry(attempt)
    );
  }

  /** Whether the send outlasts the failure that the attempt has met. A producer without retries never risks a second copy of a message. */
  private mayWait(send: SendProgress, attempt: Attempt): boolean {
    if (!this.hasWaitLeft(send)) return false;
    if (send.possibleCopies > 0 && this.parts.settings.retryTimesWhenSendFailed === 0) return false;
    if (lacksTopicType(attempt)) return (send.hints.patience?.waitMs ?? send.hints.waitForBrokerMs ?? 0) > 0;
    return attempt.kind === 'broken' ? attempt.error.retriable : suggestsAbsence(attempt) && this.mayRetry(attempt);
  }

  private hasWaitLeft({ waitEndMs }: SendProgress): boolean {
    return waitEndMs !== undefined && this.parts.clock.monotonic() < waitEndMs;
  }

  private waitsForBroker(send: SendProgress, attempt: Attempt): Promise<boolean> {
    const { payload, target, brokerName } = send;
    if (brokerName !== undefined) this.suspect(brokerName, attempt);
    if (send.hints.requester !== undefined) this.outages.note(brokerName);
    this.parts.search?.request(payload.topic);
    return this.backsOff(send, attempt, target === 'any' ? payload.topic : `${payload.topic} ${brokerName}`);
  }

  /** Another broker may know the requester, so the ordinary attempts come first. */
  private async waitsForRequester(send: SendProgress, requester: WaitingRequester, othersLeft: boolean): Promise<boolean> {
    const { clock, random } = this.parts;
    this.requesters.noteMissed(requester, send.brokerName, send.startedMs);
    if (othersLeft && clock.monotonic() < send.deadlineMs) return true;
    if (!this.hasWaitLeft(send) || !this.requesters.mayReturn(requester.clientId) || !this.parks(send)) return false;
    // The replies that follow this one as their probe may be for other requesters, and its broker has responded.
    this.endProbe(send, true);
    await this.pause(send, Math.min(throttlePauseMs(send.pauses, random), PROBE_MS));
    send.notePause(false);
    return this.resumes(send);
  }

  /** Whether another attempt follows. When the attempts are used up, a send still waits for the new master of a set that fails over. */
  private async continues(send: SendProgress, attempt: Attempt, attemptsMax: number): Promise<boolean> {
    const { settings, failover, clock } = this.parts;
    const { brokerName, signal, deadlineMs } = send;
    const isSuspect = brokerName !== undefined && suggestsFailover(attempt);
    if (isSuspect) this.suspect(brokerName, attempt);
    if (!this.mayRetry(attempt)) return false;
    if (send.countedAttempts < attemptsMax) return true;
    if (!isSuspect || send.possibleCopies >= attemptsMax || settings.retryTimesWhenSendFailed === 0) return false;
    const limits = {
      clock,
      timeoutMs: deadlineMs - clock.monotonic(),
      signal,
      what: `waiting for a master of ${brokerName} to become available`,
    };
    return within(failover.awaitsMaster(brokerName), limits).catch((error: unknown) => {
      // After a timeout the last attempt names the cause better.
      if (signal?.aborted === true) send.interrupt(asOperationFailed(error));
      return false;
    });
  }

  private suspect(brokerName: string, attempt: Attempt): void {
    const { failover } = this.parts;
    if (attempt.kind === 'refused' && attempt.remark?.includes(HANDOVER_REMARK) === true) failover.handsOver(brokerName);
    failover.suspect(brokerName, attempt.kind === 'broken' && !attempt.sent);
  }

  private mayRetry(attempt: Attempt): boolean {
    if (attempt.kind === 'refused') return this.parts.settings.retryResponseCodes.has(attempt.code);
    return attempt.kind !== 'broken' || attempt.error.retriable || !finalReasons.has(attempt.error.reason);
  }

  /**
   * Pauses after an attempt that was throttled or found its broker away, and that does not count.
   * @param destination the topic, and the broker if the send needs that one, for a send that outlasts an outage
   * @returns whether another attempt follows
   */
  private async backsOff(send: SendProgress, attempt: Attempt, destination?: string): Promise<boolean> {
    const { keyed } = send;
    if (destination !== undefined && !this.parks(send)) return false;
    keyed?.setBack(attempt.kind === 'refused' && isThrottling(attempt));
    if (!(await this.pausesInOrder(send, destination))) return false;
    // A later send that got through before the connection was lost has shared it with this one. Our broker has then stored this one first, and
    // Apache's keeps no order among the requests that it handles together.
    const sharedConnection = destination !== undefined && send.wasCutOff;
    const isOvertaken = keyed?.isOvertaken === true && !sharedConnection;
    send.notePause(isOvertaken);
    return !isOvertaken;
  }

  private async pausesInOrder(send: SendProgress, destination: string | undefined): Promise<boolean> {
    const { keyed } = send;
    if (keyed === undefined) return this.pauses(send, destination);
    // The earlier sends of the key do the waiting for the broker. A pause for each of thousands would outlast the time limit.
    const needsPause = destination === undefined || keyed.isOldest;
    let goesOn = (await this.awaitsTurn(send)) && (!needsPause || (await this.pauses(send, destination)));
    while (goesOn && send.waitEndMs !== undefined && keyed.isContested) goesOn = await this.pauses(send);
    return goesOn;
  }

  private async pauses(send: SendProgress, destination?: string): Promise<boolean> {
    const { clock, random } = this.parts;
    const { waitEndMs, lastStartMs, signal } = send;
    const pauseMs = Math.min(throttlePauseMs(send.pauses, random), Math.floor(lastStartMs - clock.monotonic()));
    if (pauseMs <= 0) return false;
    try {
      if (waitEndMs === undefined) await sleep(clock, pauseMs, signal);
      else if (destination === undefined) await this.pause(send, pauseMs);
      else await this.awaitProbe(send, destination, pauseMs, waitEndMs - clock.monotonic());
    } catch (error) {
      send.interrupt(asOperationFailed(error));
      return false;
    }
    return this.resumes(send);
  }

  /** Lets other sends use the room of one that may wait for as long as `waitForBrokerMs`. @returns whether the send continues */
  private parks(send: SendProgress): boolean {
    if (send.waitEndMs === undefined || this.parked.has(send)) return true;
    const room = send.hints.room ?? { count: 1, bytes: send.payload.body.length };
    const refusal = this.parts.sendQueue?.park(room);
    if (refusal === undefined) this.parked.set(send, room);
    else send.interrupt(refusal);
    return refusal === undefined;
  }

  /** Resolves when the next attempt is due, or early after an interruption. */
  private awaitProbe(send: SendProgress, destination: string, backoffMs: number, leftMs: number): Promise<void> {
    if (this.probes.get(send) !== destination) {
      this.endProbe(send, false);
      if (this.probed.has(destination)) return this.pause(send, Math.min(FOLLOW_MS, leftMs), destination);
      this.probes.set(send, destination);
      this.probed.add(destination);
    }
    return this.pause(send, Math.min(backoffMs, PROBE_MS, leftMs));
  }

  /** Resolves after the delay, or early after an interruption. */
  private pause(send: SendProgress, delayMs: number, follows?: string): Promise<void> {
    const { clock } = this.parts;
    if (this.interruption(send) !== undefined) return Promise.resolve();
    return new Promise((resolve) => {
      const wake = () => {
        timer.cancel();
        this.signals.delete(send.signal, wake);
        this.pausing.delete(wake);
        resolve();
      };
      const timer = clock.after(Math.ceil(Math.min(delayMs, this.endsAtMs - clock.monotonic())), wake);
      this.signals.add(send.signal, wake);
      this.pausing.set(wake, { send, follows });
    });
  }

  /** Whether a send continues after a wait. */
  private resumes(send: SendProgress): boolean {
    if (send.waitEndMs === undefined) return true;
    const { clock, settings } = this.parts;
    send.noteWait(clock.monotonic(), settings.sendMsgTimeoutMs);
    const interruption = this.interruption(send);
    if (interruption !== undefined) send.interrupt(interruption);
    return interruption === undefined;
  }

  private leave(send: SendProgress): void {
    // A send parks before it probes, and nearly every send ends while none is waiting.
    const room = this.parked.size === 0 ? undefined : this.parked.get(send);
    if (room === undefined) return;
    this.parked.delete(send);
    this.endProbe(send, send.hasSucceeded);
    this.parts.sendQueue?.unpark(room);
  }

  /** A probe that has failed wakes only its successor, which takes its place. */
  private endProbe(send: SendProgress, hasSucceeded: boolean): void {
    const destination = this.probes.get(send);
    if (destination === undefined) return;
    this.probes.delete(send);
    for (const [wake, pause] of this.pausing) {
      if (pause.follows !== destination) continue;
      wake();
      if (!hasSucceeded) return void this.probes.set(pause.send, destination);
    }
    this.probed.delete(destination);
  }

  /** @returns why the send must not wait any longer, if its caller has aborted it or its producer is shutting down */
  private interruption({ signal }: SendProgress): OperationFailed | undefined {
    if (signal?.aborted === true) return new OperationFailed('aborted', 'waiting for a broker: aborted', { cause: signal.reason });
    if (this.parts.clock.monotonic() < this.endsAtMs) return undefined;
    return new OperationFailed('closed', 'the producer was shut down while the message was waiting for a broker');
  }
}
