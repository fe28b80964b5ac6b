import { messageOf } from '../../../../base/index.js';
import { isRetryTopic } from '../../../../protocol/index.js';
import { type Clock, countdown, sleep } from '../../../../runtime/index.js';
import { Deque } from '../../../deque.js';
import { waitsForMember } from '../../../problems/obstacles.js';
import type { Attempts } from '../../../problems/problem-table.js';
import { failuresOf, orderKeyOf } from '../../../received-message.js';
import { isOfInnerBatch } from '../../inner-batch.js';
import type { BrokerPeers } from '../../members/broker-peers.js';
import { type GroupView, routeOf } from '../../members/message-route.js';
import { LISTENER_WAIT_MS } from '../delivery/delivery.js';
import { RECONSUME_TIMES } from '../../retry-limit.js';
import type { CachedMessage, ProcessQueue } from '../delivery/process-queue.js';
import type { FailedMessage, Redelivery } from '../delivery/redelivery.js';
import { repeatHandBack } from '../delivery/repeat-hand-back.js';
import type { Failure } from '../delivery/verdicts.js';
import { ABANDONED_MS } from './forwarded-messages.js';
import type { ForwardRequest, ForwardResponse, Takers } from './takers.js';

export interface ForwarderParts {
  readonly group: string;
  /** Which messages keep their order: none, all of the queue, or those with the same key. */
  readonly order: 'none' | 'queue' | 'key';
  readonly peers: GroupView & Pick<BrokerPeers, 'whenKnown' | 'isStopped'>;
  readonly takers: Pick<Takers, 'deliver' | 'cancel'>;
  /** Passes messages to the listeners of this member. */
  readonly submit: (messages: readonly CachedMessage[]) => void;
  readonly progress: () => void;
  readonly redelivery: Pick<Redelivery, 'handBack' | 'giveUp' | 'delayOf'>;
  readonly attempts: Attempts;
  readonly clock: Clock;
}

/** Messages of one queue that are forwarded at once. A failing key keeps its slot during all of its retries, so keys get more slots. */
const OPEN_MAX = { none: 4, queue: 1, key: 64 } as const;
/** The pause between two requests for a message is half of the time that it has been pending, within these limits. */
const [POLL_MIN_MS, POLL_MAX_MS] = [5, 1000];
const CANCEL_POLL_MS = 100;
const WHEN_FAILED_MS = 1000;
/** A taker that has not responded for this long has aborted its listener call, even if it has received one further request. */
const SILENCE_MS = ABANDONED_MS + 2 * POLL_MAX_MS;

/** Messages that may have to wait for each other. */
class Lane {
  /** The messages that have been submitted or forwarded, and may not be done. */
  readonly begun = new Deque<CachedMessage>();
  readonly waiting = new Deque<CachedMessage>();
  openCount = 0;
}

/** The state of one message that is being forwarded. */
interface Forwarding {
  readonly cached: CachedMessage;
  readonly signal: AbortSignal;
  /** The member that is working on the message, with the monotonic times of its first and last response. */
  holder: { readonly clientId: string; readonly sinceMs: number; heardMs: number } | undefined;
  /** Moves the choice on to the next taker. */
  failures: number;
}

/** A number is the pause before the next step, in milliseconds. */
type Step = 'done' | 'submitted' | number;

/**
 * Forwards the messages of a queue that only other members subscribe to. Such a message stays cached here, and holds the offset back until the other
 * member is done with it. With order it runs alone in its lane, which is its queue or its key: after all earlier messages, and before all later ones.
 *
 * Invariant: while an ordered queue has lanes, each of its unfinished messages is in one of them.
 */
export class Forwarder {
  private readonly lanes = new Map<string, Lane>();
  private readonly open = new Map<Promise<void>, AbortController>();
  /** Keeps a call from before a reset from counting, even at a member that has missed the reset. An ordered queue waits for such calls instead. */
  private readonly assignmentId: string | undefined;
  private waitingCount = 0;
  private isStopped = false;

  constructor(
    private readonly processQueue: ProcessQueue,
    private readonly parts: ForwarderParts,
  ) {
    this.assignmentId = parts.order === 'none' ? String(parts.clock.now()) : undefined;
  }

  deliver(messages: readonly CachedMessage[]): void {
    const { peers, order, submit } = this.parts;
    const isOwn = ({ message }: CachedMessage) => peers.own.selects(message);
    if (this.lanes.size === 0 && (peers.differing.size === 0 || messages.every(isOwn))) return submit(messages);
    if (this.lanes.size === 0 && order !== 'none') {
      const added = new Set(messages);
      for (const cached of this.processQueue.unfinished()) if (!added.has(cached)) this.laneOf(cached).begun.push(cached);
    }
    const own: CachedMessage[] = [];
    for (const cached of messages) (order === 'none' && isOwn(cached) ? own : this.laneOf(cached).waiting).push(cached);
    this.waitingCount += messages.length - own.length;
    if (own.length > 0) submit(own);
    this.proceed();
  }

  /** Messages of the queue are done. */
  proceed(): void {
    if (this.lanes.size === 0 || !this.isActive()) return;
    const own: CachedMessage[] = [];
    for (const [key, lane] of this.lanes) {
      this.advance(lane, own);
      if (lane.begun.length + lane.waiting.length + lane.openCount === 0) this.lanes.delete(key);
    }
    if (this.waitingCount + this.open.size === 0) this.lanes.clear();
    if (own.length > 0) this.parts.submit(own);
  }

  /**
   * Waits for the open requests, so that their results are committed and the next owner of an ordered queue does not begin beside them. An unordered
   * queue that has been dropped has neither reason, and must not delay the rebalance.
   */
  async stop(): Promise<void> {
    this.isStopped = true;
    for (const ending of this.open.values()) ending.abort();
    this.parts.attempts.passed();
    if (this.parts.order !== 'none' || !this.processQueue.dropped) await Promise.all(this.open.keys());
  }

  private isActive(): boolean {
    return !this.isStopped && !this.processQueue.dropped && !this.parts.peers.isStopped;
  }

  private laneOf({ message }: CachedMessage): Lane {
    const key = this.parts.order === 'key' ? orderKeyOf(message) : '';
    const lane = this.lanes.get(key) ?? new Lane();
    this.lanes.set(key, lane);
    return lane;
  }

  /** @param own collects the messages that this member may now deliver itself */
  private advance(lane: Lane, own: CachedMessage[]): void {
    const { order, peers } = this.parts;
    const { begun, waiting } = lane;
    const isOrdered = order !== 'none';
    while (begun.first?.done === true) begun.removeFirst();
    for (let next = waiting.first; next !== undefined && !(isOrdered && lane.openCount > 0); next = waiting.first) {
      if (peers.own.selects(next.message)) own.push(next);
      else if (begun.length > 0 || this.open.size >= OPEN_MAX[order]) return;
      else this.begin(next, lane);
      if (isOrdered) begun.push(next);
      waiting.removeFirst();
      this.waitingCount -= 1;
    }
  }

  private begin(cached: CachedMessage, lane: Lane): void {
    const ending = new AbortController();
    const forwarding = this.forward({ cached, signal: ending.signal, holder: undefined, failures: 0 }).then((isDone) => {
      this.open.delete(forwarding);
      lane.openCount -= 1;
      this.parts.attempts.passed();
      if (this.processQueue.dropped) return;
      if (isDone) this.processQueue.complete([cached]);
      this.parts.progress();
    });
    lane.openCount += 1;
    this.open.set(forwarding, ending);
  }

  /** Never rejects. @returns whether the offset may pass the message */
  private async forward(forwarding: Forwarding): Promise<boolean> {
    while (this.isActive()) {
      const step = await this.step(forwarding).catch((error: unknown) => this.blocked(forwarding, messageOf(error)));
      if (typeof step !== 'number') return step === 'done';
      await sleep(this.parts.clock, step, forwarding.signal).catch(() => undefined);
    }
    return this.cancel(forwarding);
  }

  private async step(forwarding: Forwarding): Promise<Step> {
    const { peers, submit } = this.parts;
    const { cached, signal } = forwarding;
    const { message } = cached;
    await peers.whenKnown(signal);
    if (!this.isActive()) return 0;
    if (forwarding.holder !== undefined && this.mustAwait(forwarding.holder)) return this.ask(forwarding, forwarding.holder.clientId);
    const route = routeOf({ message, isRedelivery: isRetryTopic(message.topic) }, peers);
    if (route.kind === 'deliver') {
      submit([cached]);
      return 'submitted';
    }
    // The message had a subscriber when it was fetched, and may have been in a call, so it must not vanish.
    if (route.kind === 'skip')
      return this.giveUp(forwarding, `the last member of ${this.parts.group} whose subscription matched this message has left`);
    if (route.kind !== 'forward')
      return this.blocked(forwarding, 'no group member whose subscription matches the message is connected to the broker that stores it');
    if (isOfInnerBatch(message))
      return this.blocked(forwarding, 'a message that is stored as part of a batch cannot be forwarded to another member');
    const holder = route.takers.find((id) => id === forwarding.holder?.clientId);
    const clientId = holder ?? route.takers[(message.queueOffset + forwarding.failures) % route.takers.length] ?? '';
    return this.ask(forwarding, clientId);
  }

  /** A member that has lost its connection, as at a restart of the broker, continues its call. No other call of an ordered lane may begin beside it. */
  private mustAwait({ heardMs }: NonNullable<Forwarding['holder']>): boolean {
    return this.parts.order !== 'none' && this.parts.clock.monotonic() - heardMs < SILENCE_MS;
  }

  private requestTo(clientId: string, { message }: CachedMessage): ForwardRequest {
    return { clientId, queue: this.processQueue.queue, message, assignmentId: this.assignmentId };
  }

  private async ask(forwarding: Forwarding, clientId: string): Promise<Step> {
    const response = await this.parts.takers.deliver(this.requestTo(clientId, forwarding.cached), forwarding.signal);
    if (response.kind === 'unanswered') return this.unanswered(forwarding, clientId, response.reason);
    const nowMs = this.parts.clock.monotonic();
    const sinceMs = forwarding.holder?.clientId === clientId ? forwarding.holder.sinceMs : nowMs;
    forwarding.holder = response.kind === 'pending' ? { clientId, sinceMs, heardMs: nowMs } : undefined;
    switch (response.kind) {
      case 'done':
        return 'done';
      case 'pending':
        return Math.min(Math.max(Math.round((nowMs - sinceMs) / 2), POLL_MIN_MS), POLL_MAX_MS);
      case 'refused':
        return this.blocked(forwarding, response.reason);
      case 'failed':
      case 'timed-out':
        return this.useAttempt(forwarding, clientId, response);
    }
  }

  /** The member may have begun its call, so an ordered message stays with it as if it had said so. */
  private unanswered(forwarding: Forwarding, clientId: string, reason: string): number {
    const { order, clock } = this.parts;
    const nowMs = clock.monotonic();
    if (order !== 'none' && forwarding.holder?.clientId !== clientId) forwarding.holder = { clientId, sinceMs: nowMs, heardMs: nowMs };
    return this.blocked(forwarding, reason);
  }

  /** Counts the attempt for a member that does not, with the limits of that member. A call that has timed out may still be running there. */
  private async useAttempt(
    forwarding: Forwarding,
    clientId: string,
    { kind, report }: Extract<ForwardResponse, { kind: 'failed' | 'timed-out' }>,
  ): Promise<Step> {
    const { order, attempts } = this.parts;
    const { cached } = forwarding;
    const { message, localFailures } = cached;
    const maxReconsumeTimes = report?.maxReconsumeTimes ?? RECONSUME_TIMES;
    const delayMs = kind === 'timed-out' ? report?.consumeTimeoutMs : undefined;
    const reason = `the listener on ${clientId} ${kind === 'failed' ? 'failed' : "did not finish within the broker's 10 s timeout"}`;
    if (failuresOf(cached) >= maxReconsumeTimes) return this.giveUp(forwarding, reason);
    const failed = { message, localFailures, queue: this.processQueue.queue, reason, maxReconsumeTimes, avoidsResend: true };
    if (order === 'none') return this.handBack(forwarding, { ...failed, kind: 'retry', delayMs });
    cached.localFailures += 1;
    if (kind === 'failed') return WHEN_FAILED_MS;
    attempts.failed(waitsForMember(message.topic, reason, 'certain'));
    return delayMs ?? WHEN_FAILED_MS;
  }

  private async handBack(forwarding: Forwarding, failed: FailedMessage & Failure): Promise<Step> {
    const { redelivery } = this.parts;
    const handBack = () => redelivery.handBack(failed);
    return (await handBack()) ? 'done' : this.repeat(forwarding, handBack, await redelivery.delayOf(failed));
  }

  private async giveUp(forwarding: Forwarding, reason: string): Promise<Step> {
    const { redelivery, order } = this.parts;
    const { message, localFailures } = forwarding.cached;
    const giveUp = () => redelivery.giveUp({ message, localFailures, queue: this.processQueue.queue, reason, isOrdered: order !== 'none' });
    return (await giveUp()) ? 'done' : this.repeat(forwarding, giveUp, Infinity);
  }

  private async repeat(forwarding: Forwarding, handBack: () => Promise<boolean>, delayMs: number): Promise<Step> {
    const reported = () => {
      this.blocked(forwarding, 'the message has failed, and no broker has accepted its retry or its dead letter');
      return handBack();
    };
    return (await repeatHandBack(reported, { clock: this.parts.clock, delayMs, signal: forwarding.signal })) ? 'done' : 0;
  }

  private blocked(forwarding: Forwarding, reason: string): number {
    forwarding.failures += 1;
    if (this.isActive()) this.parts.attempts.failed(waitsForMember(forwarding.cached.message.topic, reason));
    return WHEN_FAILED_MS;
  }

  /** Waits for a call that has begun. @returns whether it has consumed the message */
  private async cancel({ holder, cached }: Forwarding): Promise<boolean> {
    const { takers, peers, clock } = this.parts;
    const leftMs = countdown(clock, LISTENER_WAIT_MS);
    while (holder !== undefined && leftMs() > 0) {
      const response = await takers.cancel(this.requestTo(holder.clientId, cached)).catch(() => undefined);
      if (response?.kind === 'pending') holder.heardMs = clock.monotonic();
      else if (response !== undefined || peers.isStopped || !this.mustAwait(holder)) return response?.kind === 'done';
      await sleep(clock, CANCEL_POLL_MS);
    }
    return false;
  }
}
