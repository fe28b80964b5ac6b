import { messageOf } from '../../../base/index.js';
import { MASTER_ID } from '../../../protocol/index.js';
import { Loop, type Timer } from '../../../runtime/index.js';
import { unknownBroker } from '../../errors.js';
import type { RouteTable } from '../../instance/route-table.js';
import type { Subscription } from '../subscription-table.js';
import type { MemberSubscriptions } from './member-subscriptions.js';
import { type Listing, MemberSurvey, type SurveyParts } from './member-survey.js';
import { absentId, type GroupView, isAbsent } from './message-route.js';

export interface BrokerPeersParts extends SurveyParts {
  readonly own: () => MemberSubscriptions;
  /** Called after each survey, whether or not it has succeeded. */
  readonly surveyed: () => void;
  readonly table: Pick<RouteTable, 'readAddress'>;
}

/** Covers lost notifications. */
const PERIOD_MS = 20_000;
const RETRY_MS = 500;
/** Members that have lost a broker, or that wait for a topic, try again every second. A broker that has just appeared knows them after this time. */
const SETTLE_MS = 2500;
/** How long members may take to find a broker again: Java's send a heartbeat every 30 s, after a route poll that is just as rare. */
const RETURN_MS = 60_000;

type Condition = 'isListed' | 'isKnown';

/** Resolves, at the latest, when the signal fires. */
function untilAborted(work: Promise<void>, signal: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    const abort = () => resolve();
    if (signal.aborted) abort();
    signal.addEventListener('abort', abort);
    void work.then(resolve, reject).finally(() => signal.removeEventListener('abort', abort));
  });
}

/**
 * The members of a group that subscribe differently from this one, for the messages of one broker.
 *
 * A broker's list proves that a member exists, but not that it has left. A member therefore also counts, as absent, while another broker lists it, and
 * for a while after the broker has lost its connections.
 *
 * Invariant: `isKnown` holds only while the connection of the last survey is open. The broker announces a new member on that connection, which also
 * carries its responses, so the announcement comes before the member's first message.
 */
export class BrokerPeers implements GroupView {
  differing: ReadonlyMap<string, MemberSubscriptions> = new Map();
  /** Whether `differing` has members of which the broker itself does not know. */
  isAheadOfBroker = false;
  readonly survey: MemberSurvey;
  listing: Listing | undefined;
  /** The members of `listing` that differ. */
  private listed: ReadonlyMap<string, MemberSubscriptions> = new Map();
  /** Subscriptions that the broker no longer lists, although their members may not have left. By their text. */
  private readonly expected = new Map<string, { readonly subscriptions: MemberSubscriptions; untilMs: number }>();
  private pulled: readonly string[] = [];
  /** All five are monotonic. */
  private readonly foundAtMs: number;
  private listedAtMs = -Infinity;
  private orderedAtMs = -Infinity;
  private pulledAtMs = -Infinity;
  private settledAtMs = -Infinity;
  private state: 'idle' | 'running' | 'stopped' = 'idle';
  private isOutdated = true;
  private isAsking = false;
  /** Whether a survey has ended, with any result. */
  private wasAsked = false;
  private areOthersSurveyed = false;
  private notifications = 0;
  private failures = 0;
  private readonly waits = new Map<Condition, PromiseWithResolvers<void>>();
  private retry: Timer | undefined;
  private readonly loop: Loop;

  /** @param isLate whether the broker has appeared after this member started, so that the other members may still be looking for it */
  constructor(
    private readonly brokerName: string,
    private readonly parts: BrokerPeersParts,
    private readonly isLate: boolean,
  ) {
    const { clock, logger } = parts;
    this.foundAtMs = clock.monotonic();
    this.survey = new MemberSurvey(parts);
    this.loop = new Loop({ name: 'group subscription check', clock, logger, periodMs: PERIOD_MS, run: () => this.update() });
  }

  get own(): MemberSubscriptions {
    return this.parts.own();
  }

  /** A consumer that shares no progress with other members is never started, and has nothing to find out. */
  get isKnown(): boolean {
    return this.isListed && (this.areOthersSurveyed || this.state === 'idle');
  }

  /** Whether the list of this broker is current, whatever is known of the other brokers. */
  get isListed(): boolean {
    if (this.state !== 'running') return this.state === 'idle';
    const { address } = this;
    const isConnected = address !== undefined && this.listing?.session === this.parts.membership.sessionAt(address);
    return !this.isOutdated && isConnected;
  }

  /** A broker that does not respond may have members that no other broker lists, until they have had the time to find the others. */
  get isSurveyed(): boolean {
    return this.listing !== undefined || !this.isRecent(this.foundAtMs);
  }

  get isStopped(): boolean {
    return this.state === 'stopped';
  }

  /** The last list of a broker that is down, or has left the routes, counts only for a limited time. */
  get isListingRecent(): boolean {
    return this.isRecent(this.listedAtMs);
  }

  /** The differing subscriptions that the members at other brokers have to reckon with. */
  get sighted(): MemberSubscriptions[] {
    return this.isListingRecent ? this.remembered : [];
  }

  get pulledTopics(): readonly string[] {
    return this.isListingRecent ? this.pulled : [];
  }

  /** Whether the broker confirms that no member has pulled for a minute. After it has lost its connections, it may not know all of them. */
  get hasOnlyPopped(): boolean {
    const isConfirmed = this.survey.isBrokerAware && this.isListed && !this.isRecent(this.settledAtMs);
    return isConfirmed && this.pulled.length === 0 && !this.isRecent(this.pulledAtMs);
  }

  /** Whether another member may hold queue locks at Apache's broker. The locks of a crashed member outlast it by a minute. */
  get mayHaveLocks(): boolean {
    return this.listing?.hasOrderedMember === true || this.isRecent(this.orderedAtMs);
  }

  /** @returns undefined when there is no need to wait. The promise also resolves on `stop` and when the signal fires, and rejects when a survey fails */
  whenKnown(signal?: AbortSignal): Promise<void> | undefined {
    const known = this.when('isKnown');
    return known === undefined || signal === undefined ? known : untilAborted(known, signal);
  }

  /** Like `whenKnown`, but does not wait for other brokers. */
  whenListed(): Promise<void> | undefined {
    return this.when('isListed');
  }

  refresh(): void {
    if (this.isStopped) return;
    this.state = 'running';
    this.notifications += 1;
    this.isOutdated = true;
    this.loop.start();
    this.loop.kick();
  }

  stop(): void {
    if (this.state === 'running') this.state = 'stopped';
    this.retry?.cancel();
    void this.loop.stop();
    for (const wait of this.takeWaits()) wait.resolve();
  }

  /** Adds what all brokers of the group have reported. @returns whether `differing` has changed */
  merge(sighted: readonly MemberSubscriptions[], areAllSurveyed: boolean): boolean {
    const { differing: before, listed } = this;
    const texts = new Set([this.own.text, ...Array.from(listed.values(), ({ text }) => text)]);
    const absent = [...this.remembered, ...sighted].filter(({ text }) => !texts.has(text));
    const all = [...listed, ...absent.map((other) => [absentId(other), other] as const)];
    this.differing = new Map(all.sort(([a], [b]) => (a < b ? -1 : 1)));
    this.isAheadOfBroker = absent.length > 0;
    this.areOthersSurveyed ||= areAllSurveyed;
    for (const wait of this.takeWaits((condition) => this[condition])) wait.resolve();
    return before.size !== this.differing.size || all.some(([id, { text }]) => before.get(id)?.text !== text);
  }

  /** The filter that passes the messages of all members. It is `subscription` itself when that does. */
  filterFor(subscription: Subscription): Subscription {
    let filter = subscription;
    for (const other of this.differing.values()) if (!this.own.covers(other, subscription.topic)) filter = other.widen(filter);
    return filter;
  }

  /** Whether the member lacks messages of the topic, while another one subscribes to those of all members. */
  isSuperseded(topic: string, clientId = this.parts.clientId): boolean {
    if (this.differing.size === 0) return false;
    const { own } = this;
    const all = [own, ...new Set([...this.differing].flatMap(([id, other]) => (isAbsent(id) ? [] : [other])))];
    const coversAll = (one: MemberSubscriptions) => all.every((other) => one.covers(other, topic));
    return !coversAll(this.differing.get(clientId) ?? own) && all.some(coversAll);
  }

  private get address(): string | undefined {
    return this.parts.table.readAddress(this.brokerName, MASTER_ID)?.address;
  }

  private get remembered(): MemberSubscriptions[] {
    return [...this.listed.values(), ...Array.from(this.expected.values(), ({ subscriptions }) => subscriptions)];
  }

  private isRecent(timeMs: number): boolean {
    return this.parts.clock.monotonic() - timeMs < RETURN_MS;
  }

  private async update(): Promise<void> {
    const { clock, group, logger, surveyed } = this.parts;
    this.retry?.cancel();
    this.isAsking = true;
    const failure = await this.ask().catch((error: unknown) => error);
    this.isAsking = false;
    if (this.isStopped) return;
    this.wasAsked = true;
    this.failures = failure === undefined ? 0 : this.failures + 1;
    if (failure !== undefined) {
      const about = { group, brokerName: this.brokerName, error: messageOf(failure) };
      logger.log('debug', 'failed to query the subscriptions of the other group members', about);
      for (const wait of this.takeWaits()) wait.reject(failure);
    }
    surveyed();
    const pauseMs = this.pauseMs();
    if (pauseMs < PERIOD_MS) this.retry = clock.after(pauseMs, () => this.loop.kick());
  }

  /** @returns why the list is incomplete, if it is */
  private async ask(): Promise<Error | undefined> {
    const { address, notifications } = this;
    if (address === undefined) throw unknownBroker(this.brokerName);
    const listing = await this.survey.run(address, { isNotified: this.isOutdated, differ: this.differing.size > 0 });
    const nowMs = this.parts.clock.monotonic();
    this.adopt(listing, nowMs);
    this.isOutdated = listing.gap !== undefined || notifications !== this.notifications || nowMs < this.settledAtMs;
    return listing.gap;
  }

  private adopt(listing: Listing, nowMs: number): void {
    const isNewSession = listing.session !== this.listing?.session;
    if (isNewSession && (this.wasAsked || this.isLate)) this.settledAtMs = nowMs + SETTLE_MS;
    this.relist(listing, isNewSession, nowMs);
    if (this.pulled.length > 0 || listing.pulledTopics.length > 0) this.pulledAtMs = nowMs;
    this.pulled = [...new Set([...listing.pulledTopics, ...(nowMs < this.settledAtMs ? this.pulled : [])])];
    if (this.listing?.hasOrderedMember === true) this.orderedAtMs = nowMs;
    this.listing = listing;
    this.listedAtMs = nowMs;
  }

  /** Replaces `listed`, and keeps the subscriptions whose members may only be reconnecting. */
  private relist({ members }: Listing, isNewSession: boolean, nowMs: number): void {
    const { expected } = this;
    // Our broker keeps a disconnected member in its list. Apache's does not, and so cannot show whether a member has left or is reconnecting.
    const untilMs = nowMs + (isNewSession ? RETURN_MS : this.survey.isBrokerAware ? 0 : SETTLE_MS);
    for (const subscriptions of isNewSession ? this.remembered : this.listed.values())
      expected.set(subscriptions.text, { subscriptions, untilMs });
    this.listed = new Map([...members].flatMap(([id, other]) => (other && other.text !== this.own.text ? [[id, other]] : [])));
    for (const { text } of this.listed.values()) expected.delete(text);
    for (const [text, one] of expected) if (one.untilMs <= nowMs) expected.delete(text);
  }

  /** The time until something that this view depends on runs out. */
  private pauseMs(): number {
    if (this.failures > 0) return RETRY_MS * 2 ** (this.failures - 1);
    const nowMs = this.parts.clock.monotonic();
    const endsMs = Array.from(this.expected.values(), ({ untilMs }) => untilMs);
    if (this.isOutdated) endsMs.push(this.settledAtMs);
    else if (this.waits.size > 0) endsMs.push(nowMs + RETRY_MS);
    return Math.max(1, Math.ceil(Math.min(...endsMs) - nowMs));
  }

  private when(condition: Condition): Promise<void> | undefined {
    if (this[condition] || this.isStopped) return undefined;
    const waiting = this.waits.get(condition) ?? Promise.withResolvers<void>();
    this.waits.set(condition, waiting);
    if (!this.isAsking && this.parts.clock.monotonic() >= this.settledAtMs) this.loop.kick();
    return waiting.promise;
  }

  private takeWaits(isOver: (condition: Condition) => boolean = () => true): PromiseWithResolvers<void>[] {
    const ended = [...this.waits].filter(([condition]) => isOver(condition));
    for (const [condition] of ended) this.waits.delete(condition);
    return ended.map(([, waiting]) => waiting);
  }
}
