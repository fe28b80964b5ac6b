import {
  ACCEPTS_CHECKS,
  isRetryTopic,
  type MessageQueue,
  PropertyName,
  REPLY_CHECK,
  REPLY_GROUP,
  RESENT_REQUEST,
} from '../../../../protocol/index.js';
import type { Clock } from '../../../../runtime/index.js';
import { isSendFailed } from '../../../errors.js';
import type { QueueSelector, ReceivedMessage, RequestCaller, SendReply } from '../../../message-types.js';
import { REGISTRATION_MS } from '../../../producer/absent-requesters.js';
import { createReply } from '../../../producer/reply-properties.js';
import { ABSTAINED, printCheck, type RequestCheck, type RequestClaim } from '../../../producer/request-check.js';
import type { GroupPeers } from '../../members/group-peers.js';
import type { BrokerClocks } from './broker-clocks.js';
import type { OtherGroups } from './other-groups.js';
import type { CachedMessage } from './process-queue.js';

/** How far the clock of a responder may be ahead of the clocks that have stamped a request. */
const CLOCK_ALLOWANCE_MS = 10_000;
/** A popped request that is younger than this has not been delivered before, if its group is settled. */
const FRESH_MS = 1000;
/** For this long after a change of its members, a group may be switching between pulling and popping. */
const UNSETTLED_MS = 60_000;
/** Replaces that time for a group that is known only to pop. A fresh request has then been stored after the change, with a second to spare. */
const UNSETTLED_POPPING_MS = 2 * FRESH_MS;
/** Shorter than the 10 s after which a broker reports a silent requester in the same words as a rejection. */
const CHECK_TIMEOUT_MS = 3000;
const WATCH_PERIOD_MS = 1000;
/** The remark for a requester that is connected, but has not accepted a reply. As Java: ReplyMessageProcessor.pushReplyMessage. */
const REJECTED = /push reply message to .*fail\./;
/** A message does not name its client library, but the ids of Apache's Go client have zeros where Java puts the hash of its class loader. */
const GO_MESSAGE_ID = /^[\dA-F]{12}0{8}[\da-f]{12}$/;

interface CallersParts {
  readonly settings: { readonly group: string; readonly messageModel: string };
  readonly clientId: string;
  readonly clock: Clock;
}

interface CallerParts {
  readonly request: ReceivedMessage;
  readonly cached: CachedMessage;
  readonly send: SendReply;
  readonly group: string;
  readonly responder: string;
  readonly claim: RequestClaim;
  readonly isGroupSettled: boolean;
  /** When the consumer was created, on the monotonic clock. */
  readonly createdMs: number;
  readonly brokerClocks: Pick<BrokerClocks, 'now'>;
  readonly otherGroups: Pick<OtherGroups, 'of'>;
  readonly watchers: Set<() => void>;
  readonly clock: Clock;
}

/** Gives the listeners of a consumer access to the senders of their requests. */
export class Callers {
  private readonly createdMs: number;
  private changedMs: number;
  private count = 0;
  private readonly watchers = new Set<() => void>();

  constructor(
    private readonly parts: CallersParts,
    private readonly brokerClocks: CallerParts['brokerClocks'],
    private readonly otherGroups: CallerParts['otherGroups'],
    private readonly peers: Pick<GroupPeers, 'hasOnlyPopped'>,
  ) {
    this.createdMs = this.changedMs = parts.clock.monotonic();
  }

  groupChanged(): void {
    this.changedMs = this.parts.clock.monotonic();
  }

  /** Ends the watches that have outlasted the shutdown. */
  close(): void {
    for (const onLeft of [...this.watchers]) onLeft();
    this.watchers.clear();
  }

  of(request: ReceivedMessage, cached: CachedMessage, send: SendReply): RequestCaller {
    const { settings, clientId, clock } = this.parts;
    const responder = settings.messageModel === 'BROADCASTING' ? `${settings.group} ${clientId}` : settings.group;
    // A message that is put back keeps its id, so that it is not locked out by its own claim.
    cached.deliveryId ??= `${clientId} ${clock.now()} ${(this.count += 1)}`;
    // The crash of a member does not raise the attempt number of a pulled message.
    const claim = { deliveryId: cached.deliveryId, rank: 2 * request.reconsumeTimes + Number(cached.isInterrupted === true) };
    const quietMs = clock.monotonic() - this.changedMs;
    const isGroupSettled = quietMs > UNSETTLED_MS || (quietMs > UNSETTLED_POPPING_MS && this.peers.hasOnlyPopped);
    const { watchers, createdMs, brokerClocks, otherGroups } = this;
    return new Caller({
      request,
      cached,
      send,
      group: settings.group,
      responder,
      claim,
      isGroupSettled,
      watchers,
      createdMs,
      brokerClocks,
      otherGroups,
      clock,
    });
  }
}

/** Only the requester knows whether it is still waiting and who has responded, so clocks decide only if it cannot be asked. */
class Caller implements RequestCaller {
  readonly replyProperties: Readonly<Record<string, string>>;
  private readonly acceptsChecks: boolean;
  private readonly timeoutMs: number;
  private admission: ReturnType<RequestCaller['admit']> | undefined;
  private repliedMs: number;

  constructor(private readonly parts: CallerParts) {
    const { properties } = parts.request;
    this.acceptsChecks = properties.get(ACCEPTS_CHECKS) === properties.get(PropertyName.CORRELATION_ID);
    this.replyProperties = this.acceptsChecks ? { [REPLY_GROUP]: parts.responder } : {};
    const ttl = Number(properties.get(PropertyName.TTL));
    // The Go client rounds its timeout down to seconds, whereas Java sends milliseconds.
    const isFromGo = !this.acceptsChecks && GO_MESSAGE_ID.test(properties.get(PropertyName.UNIQ_KEY) ?? '');
    const ttlMs = isFromGo ? (ttl + 1) * 1000 : ttl;
    this.timeoutMs = ttlMs > 0 ? ttlMs : Infinity;
    this.repliedMs = parts.clock.monotonic();
  }

  admit(isResponder = false): ReturnType<RequestCaller['admit']> {
    return (this.admission ??= this.decide(isResponder));
  }

  async hasOtherGroups(): Promise<boolean | undefined> {
    const others = await this.parts.otherGroups.of(this.parts.request);
    return others === undefined ? undefined : others.length > 0;
  }

  /**
   * An abstention is recorded as a claim, so that it needs no separate message type. A release under another id changes nothing, and is rejected
   * if that claim exists. Each group writes before it reads, so at least one of the groups that finish together finds all the abstentions.
   */
  async abstain(): Promise<boolean> {
    const { group, otherGroups, request } = this.parts;
    if ((await this.ask({ kind: 'claim', rank: 0, deliveryId: 'writer' }, group + ABSTAINED)) === 'no') return false;
    for (const other of (await otherGroups.of(request)) ?? [])
      if ((await this.ask({ kind: 'release', rank: 0, deliveryId: 'reader' }, other + ABSTAINED)) !== 'no') return false;
    return true;
  }

  async release(): Promise<void> {
    this.parts.cached.isClaimed = false;
    await this.ask({ kind: 'release', ...this.parts.claim });
  }

  replied(): void {
    this.repliedMs = this.parts.clock.monotonic();
  }

  watch(onLeft: () => void): () => void {
    const { clock, watchers } = this.parts;
    watchers.add(onLeft);
    let confirmedMs = this.repliedMs;
    let outageMs = -Infinity;
    const check = async () => {
      const answer = await this.ask({ kind: 'wait' });
      if (!watchers.has(onLeft)) return;
      const nowMs = clock.monotonic();
      if (answer === 'yes') confirmedMs = nowMs;
      if (answer === 'outage') outageMs = nowMs;
      const heardMs = Math.max(confirmedMs, this.repliedMs);
      // A requester can register only at a broker that runs.
      const isGone = this.acceptsChecks && nowMs - Math.max(heardMs, outageMs) > REGISTRATION_MS;
      if (answer === 'no' || isGone || nowMs - heardMs > this.timeoutMs) onLeft();
      else timer = clock.after(WATCH_PERIOD_MS, () => void check());
    };
    let timer = clock.after(WATCH_PERIOD_MS, () => void check());
    return () => {
      watchers.delete(onLeft);
      timer.cancel();
    };
  }

  private async decide(isResponder: boolean): ReturnType<RequestCaller['admit']> {
    if (this.isFirstAndFresh()) return 'admitted';
    const { cached, claim } = this.parts;
    const ageMs = this.apparentAgeMs();
    // Set in advance, so that a rebalance does not abort the call that is about to win the claim.
    cached.isClaimed = this.acceptsChecks;
    const answer = await this.ask({ kind: 'claim', ...claim });
    cached.isClaimed = answer === 'yes';
    if (answer === 'no') return ageMs >= this.timeoutMs ? 'expired' : 'unwanted';
    if (answer === 'yes') return this.decideClaimed(isResponder);
    return (await this.ageMs()) > this.timeoutMs + CLOCK_ALLOWANCE_MS ? 'expired' : 'admitted';
  }

  /**
   * Whether this is the first delivery of a request that cannot be too old. A pulled one never qualifies, because only its claim keeps the next owner of its
   * queue from running it again. Three measures of its age must agree: the first compares no clocks, and the others include the time for which
   * it has waited in the socket of a frozen consumer or a frozen broker.
   */
  private isFirstAndFresh(): boolean {
    const { request, cached, claim, isGroupSettled, clock } = this.parts;
    const { lease } = cached;
    if (lease === undefined || !isGroupSettled || claim.rank > 0 || request.properties.has(RESENT_REQUEST)) return false;
    const elapsedMs = lease.handle.popTime - (this.storedMs ?? -Infinity) + (clock.monotonic() - lease.receivedMs);
    return Math.max(elapsedMs, Math.abs(this.apparentAgeMs()), clock.now() - request.bornTimestamp) < Math.min(FRESH_MS, this.timeoutMs);
  }

  /**
   * A caller lets slower groups claim a request that one group has answered. If the request is older than this consumer, however, the answer may
   * have come from the same service under an earlier group name. A responder therefore skips it. Any other listener may be an observer
   * that is catching up after a restart, so it skips only an expired request that no other group can have answered.
   */
  private async decideClaimed(isResponder: boolean): ReturnType<RequestCaller['admit']> {
    const { clock, createdMs } = this.parts;
    const predatesConsumer = (ageMs: number) => ageMs > clock.monotonic() - createdMs;
    if (this.looksFresh() && !predatesConsumer(this.apparentAgeMs())) return 'admitted';
    if ((await this.ask({ kind: 'wait' })) !== 'no') return 'admitted';
    const ageMs = await this.ageMs();
    if (!predatesConsumer(ageMs)) return 'admitted';
    if (isResponder) return 'unwanted';
    return ageMs > this.timeoutMs + CLOCK_ALLOWANCE_MS && (await this.hasOtherGroups()) === false ? 'expired' : 'admitted';
  }

  /**
   * Measures the age on the broker's clock alone, so that it does not matter which clock is wrong. If the broker does not tell its time, the later
   * of the two timestamps counts, because it is better to run a late request than to drop one whose caller is waiting.
   */
  private async ageMs(): Promise<number> {
    const { request, clock, brokerClocks } = this.parts;
    if (this.looksFresh()) return this.apparentAgeMs();
    const { storedMs } = this;
    const brokerMs = await brokerClocks.now(request.queue.brokerName);
    if (storedMs === undefined) return Math.min(clock.now(), brokerMs ?? Infinity) - request.bornTimestamp;
    return brokerMs === undefined ? clock.now() - Math.max(storedMs, request.bornTimestamp) : brokerMs - storedMs;
  }

  private looksFresh(): boolean {
    const { request, clock } = this.parts;
    return [this.apparentAgeMs(), clock.now() - request.bornTimestamp].every((ageMs) => ageMs > -FRESH_MS && ageMs < this.timeoutMs);
  }

  /** The age of the request if all clocks agree. */
  private apparentAgeMs(): number {
    const { request, clock } = this.parts;
    return clock.now() - (this.storedMs ?? request.bornTimestamp);
  }

  /** The broker stores a retry as a new message, and notes an earlier time only in the retry of a popped one. */
  private get storedMs(): number | undefined {
    const { queue, storeTimestamp, properties } = this.parts.request;
    return isRetryTopic(queue.topic) ? Number(properties.get(PropertyName.FIRST_POP_TIME)) || undefined : storeTimestamp;
  }

  private async ask(check: RequestCheck, responder = this.parts.responder): Promise<'yes' | 'no' | 'unknown' | 'outage'> {
    if (!this.acceptsChecks) return 'unknown';
    const { request, send } = this.parts;
    // The requester is connected to the broker of its request. A retry at a broker that does not know it would hide a rejection.
    const selector: QueueSelector = (queues) =>
      queues.find(({ brokerName }) => brokerName === request.queue.brokerName) ?? (queues[0] as MessageQueue);
    try {
      await send(createReply(request, '?', { properties: { [REPLY_GROUP]: responder, [REPLY_CHECK]: printCheck(check) } }), {
        selector,
        timeoutMs: CHECK_TIMEOUT_MS,
      });
      return 'yes';
    } catch (error) {
      if (!isSendFailed(error)) return 'unknown';
      if (REJECTED.test(error.message)) return 'no';
      return error.reason === 'connection' || error.reason === 'unavailable' ? 'outage' : 'unknown';
    }
  }
}
